// `node build/test/support/write-release-fixture.js COMMIT` writes test/fixtures/release-COMMIT with the server, the
// command and the client of that release: a data directory, a backup, an archive, and the messages of the client.
import assert from 'node:assert/strict';
import { appendFile, cp, writeFile } from 'node:fs/promises';
import http2 from 'node:http2';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { untilArchived } from '../processes/archive/progress.ts';
import { checkFormat3History, writeFormat3History } from './format-3-history.ts';
import { Cleanups, READY_MS, ready, startCluster, temporaryDirectory } from './processes.ts';
import { ALL_RELEASES, releasedVersion } from './released.ts';
import { runProgram } from './released-programs.ts';

/** LevelDB creates these files when it opens a store. The key index of a backup is only its lock. */
const isContent = (path: string): boolean => !/\/(LOCK|LOG|LOG\.old|data-0001\/key-index)$/.test(path);
const GRPC_HEADER_BYTES = 5;

/** Collects the distinct gRPC messages of this process, as lines of the method, the direction and base64. */
function recordMessages(): Set<string> {
  const lines = new Set<string>();
  const recorder = (label: string) => {
    let rest = Buffer.alloc(0);
    return (chunk: Buffer): void => {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length >= GRPC_HEADER_BYTES) {
        const end = GRPC_HEADER_BYTES + rest.readUInt32BE(1);
        if (rest.length < end) return;
        lines.add(`${label} ${rest.toString('base64', GRPC_HEADER_BYTES, end)}`);
        rest = rest.subarray(end);
      }
    };
  };
  http2.connect = observed(http2.connect, (_, session: http2.ClientHttp2Session) => {
    session.request = observed(session.request, (headers: { ':path': string }, stream: http2.ClientHttp2Stream) => {
      const method = basename(headers[':path']);
      stream.write = observed(stream.write, recorder(`${method} request`));
      stream.on('data', recorder(`${method} response`));
    });
  });
  return lines;
}

/** Wraps a function, so that `onCall` receives the first argument and the result of each call. */
function observed<F extends CallableFunction, Argument, Result>(target: F, onCall: (first: Argument, result: Result) => void): F {
  return new Proxy(target, {
    apply(_, receiver, args) {
      const result = Reflect.apply(target, receiver, args);
      onCall(args[0], result);
      return result;
    },
  });
}

const commit = ALL_RELEASES.find((release) => release === process.argv[2]) ?? assert.fail(`name one of ${ALL_RELEASES.join(', ')}`);
const fixture = `test/fixtures/release-${commit}`;
const { main, Ledgerline } = await releasedVersion(commit);
const keep = (name: string, source: string) =>
  cp(source, join(fixture, name), { recursive: true, filter: isContent, force: false, errorOnExist: true });
const cleanups = new Cleanups();
try {
  const scratch = await temporaryDirectory(cleanups);
  const [backup, archive] = [join(scratch, 'backup'), join(scratch, 'archive')];
  const cluster = await startCluster(cleanups, { nodes: 1, program: () => main });
  const messages = recordMessages();
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await writeFormat3History(ledger, cluster.url, Ledgerline);
  assert.equal((await runProgram(main, 'backup', 'save', backup, '--url', cluster.url)).code, 0);
  await cluster.stop();
  await keep('data', cluster.dataDirectory('n1'));
  await keep('backup', backup);
  const writes = [...messages].filter((line) => line.startsWith('Submit '));
  // The archive is enabled only now, because the data directory records its temporary path.
  await appendFile(cluster.configFile('n1'), `archive:\n  url: ${pathToFileURL(archive)}\n`);
  cluster.startNode('n1');
  await ready(cluster);
  await untilArchived(ledger);
  await keep('archive', archive);
  messages.clear();
  await checkFormat3History(ledger);
  const reads = [...messages].filter((line) => !line.startsWith('Submit '));
  await writeFile(join(fixture, 'messages.txt'), `${[...writes, ...reads].join('\n')}\n`);
} finally {
  await cleanups.run();
}
