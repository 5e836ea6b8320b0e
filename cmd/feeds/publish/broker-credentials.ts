// Reads `--credentials-file`, `--broker-ca` and the client certificate. No message quotes the content of a file.

import { readFile } from 'node:fs/promises';
import { certificatesIn, parseIdentity } from '@ledgerline/client/internal';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { decodeText } from '../../../log/disk/text-file.ts';
import { usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { type Credentials, MECHANISMS } from './broker.ts';
import { BROKER_NAMES, type Broker } from './broker-target.ts';

const PASSWORD = 'write {"username": "...", "password": "..."}';
const FORMS: Readonly<Record<Broker, { readonly keys: readonly string[]; readonly hint: string }>> = {
  kafka: { keys: ['username', 'password', 'mechanism'], hint: `${PASSWORD}, and optionally "mechanism": ${MECHANISMS.join(', ')}` },
  nats: { keys: ['username', 'password', 'token'], hint: `${PASSWORD} or {"token": "..."}, or give a .creds file` },
  rabbitmq: { keys: ['username', 'password'], hint: PASSWORD },
};
/** The two blocks of a `.creds` file. */
const NATS_USER = /BEGIN NATS USER JWT-+\s+([\w.=-]+)\s+-+END.*BEGIN USER NKEY SEED-+\s+(SU[A-Z2-7]{56})\s+-+END/s;

/** Throws a usage error. */
export async function readCredentials(file: string, broker: Broker): Promise<Credentials> {
  const { keys, hint } = FORMS[broker];
  const path = pathOf(file);
  const invalid = (problem: string): Error => usageError(`the credentials file ${path} ${problem}`, hint);
  const bytes = await readBytes(path, '--credentials-file');
  let text: string;
  try {
    text = decodeText(bytes);
  } catch (cause) {
    throw invalid(`cannot be read: ${messageOf(cause)}`);
  }
  const [, jwt, seed] = (broker === 'nats' && NATS_USER.exec(text)) || [];
  if (jwt !== undefined && seed !== undefined) return { kind: 'jwt', jwt, seed };
  const fields = maybeObject(text);
  if (fields === undefined) throw invalid('is not a JSON object');
  if (Object.keys(fields).some((key) => !keys.includes(key))) throw invalid(`has a key that ${BROKER_NAMES[broker]} does not take`);
  const { username, password, token, mechanism: written = MECHANISMS[0] } = fields;
  if (token !== undefined) {
    if (!isText(token) || Object.keys(fields).length > 1) throw invalid('needs either a token or a password, as a string');
    return { kind: 'token', token };
  }
  if (!isText(username) || !isText(password)) throw invalid('needs a username and a password, as strings');
  const mechanism = MECHANISMS.find((one) => one === written);
  if (mechanism === undefined) throw invalid('has an unknown mechanism');
  return { kind: 'password', username, password, mechanism };
}

function maybeObject(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed) ? { ...parsed } : undefined;
  } catch {
    // The parser's message would quote the file.
    return undefined;
  }
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

/** Returns the certificates of a file, as PEM. Throws a usage error. */
export async function readAuthorities(file: string): Promise<string> {
  const path = pathOf(file);
  const bytes = await readBytes(path, '--broker-ca');
  const hint = "give --broker-ca the PEM certificate of the authority that signed the broker's certificate";
  let certificates: string[];
  try {
    certificates = certificatesIn(bytes).map(String);
  } catch (cause) {
    throw usageError(cause instanceof RangeError ? `${path}: ${cause.message}` : `${path} has a damaged certificate`, hint);
  }
  if (certificates.length === 0) throw usageError(`${path} has no PEM certificate`, hint);
  return certificates.join('');
}

export interface IdentityFiles {
  readonly certificate: string;
  readonly key: string;
}

/** Returns the client certificate with its chain, and its key, as PEM. Throws a usage error. */
export async function readIdentity(files: IdentityFiles): Promise<{ readonly cert: string; readonly key: string }> {
  const source = async (file: string, flag: string) => ({ where: pathOf(file), bytes: await readBytes(pathOf(file), flag) });
  const chain = await source(files.certificate, '--broker-certificate');
  const key = await source(files.key, '--broker-key');
  try {
    return parseIdentity({ chain, key, passphrase: undefined, ifEncrypted: 'is encrypted: decrypt it with `openssl pkey`' });
  } catch (cause) {
    throw usageError(
      messageOf(cause),
      'give --broker-certificate the PEM file of the client certificate, and --broker-key that of its key',
    );
  }
}

/** The message omits the path, because the secret itself may have been given in its place. */
function readBytes(path: string, flag: string): Promise<Buffer> {
  return readFile(path).catch((cause: unknown) => {
    throw usageError(`cannot read the file of ${flag} (${messageOf(cause).split(',')[0]})`, `give ${flag} the path of a readable file`);
  });
}
