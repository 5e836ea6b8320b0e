// The declarations of `ledgerline publish run`, `status` and `move`.
import { PUBLISHER } from '../../feeds/delivery/delivery-kind.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { FEED_LISTEN, SHARED, text, toggle } from '../common/flags.ts';
import { moveCommand, nameFlag, selectionFlags, statusCommand } from '../delivery/delivery-flags.ts';

export const RUN = command('run <name>', 'Publish each transaction to a broker, at least once, until stopped', {
  name: nameFlag(PUBLISHER),
  ...SHARED,
  to: { ...text('kafka://HOSTS, nats://HOSTS or amqps://HOSTS/VHOST, with commas between the hosts'), demandOption: true },
  topic: text('Kafka: the topic'),
  'key-tag': text("Kafka: the tag whose value is the key of a message (default: the ledger's partition)"),
  stream: text('NATS: the JetStream stream'),
  exchange: text('RabbitMQ: the exchange'),
  subject: text('NATS and RabbitMQ: the subject or routing key is SUBJECT.PARTITION (default: ledgerline)'),
  ...selectionFlags(PUBLISHER),
  oversize: { ...text('At an event that is too large for the broker: stop, or send a reference'), default: 'stop' },
  'credentials-file': text("JSON file with the broker's username and password, or a .creds file of NATS"),
  'broker-ca': text("PEM file with the authority of the broker's certificate; turns on TLS on loopback too"),
  'broker-certificate': text('PEM file with a client certificate for the broker, and its chain; turns on TLS on loopback too'),
  'broker-key': text('PEM file with the unencrypted key of --broker-certificate'),
  'tls-first': toggle("NATS: start TLS before the server's greeting, as handshake_first requires"),
  'allow-plaintext': toggle('Connect without TLS to a broker on a host other than loopback'),
  listen: FEED_LISTEN,
})
  .example('$0 publish run events --from beginning --to kafka://a:9092,b:9092 --topic ledger', '')
  .example('$0 publish run events --from beginning --to nats://a:4222 --stream LEDGER', '')
  .example('$0 publish run events --from beginning --to amqps://mq/vhost --exchange ledger', '');
export type RunArguments = ArgumentsOf<typeof RUN>;

export const STATUS = statusCommand(PUBLISHER);
export const MOVE = moveCommand(PUBLISHER);
