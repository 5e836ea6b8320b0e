// The file of `chaos run --commands`: its forms, its errors, and the examples in deploy/chaos.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parse } from 'yaml';
import { readCommandsFile } from '../../../../cmd/chaos/targets/commands-file.ts';
import { externalControls } from '../../../../cmd/chaos/targets/external-target.ts';
import type { NodeCommands } from '../../../../cmd/chaos/targets/node-commands.ts';
import { CommandError, EXIT } from '../../../../cmd/shared/exit.ts';
import { blockIn } from '../../../support/page.ts';

const directory = mkdtempSync(join(tmpdir(), 'ledgerline-test-'));
const file = join(directory, 'commands.yaml');
after(() => rmSync(directory, { recursive: true }));

const NODES = 'nodes: [n1, n2]\n';
const MINIMAL = `${NODES}commands:\n  stop: down {node}\n  start: up {node}\n`;

function read(content: string | Buffer): Promise<NodeCommands> {
  writeFileSync(file, content);
  return readCommandsFile(file);
}

test('a node uses its own command or variable instead of the shared one', async () => {
  const commands = await read(`
variables: { user: root }
nodes:
  n1:
  n2: { variables: { user: ops }, commands: { start: true } }
commands:
  stop: ssh {user}@{node} down
  start: up {node}
`);
  const lines = commands.nodes.flatMap((node) => [commands.manual(node, 'stop'), commands.manual(node, 'start')]);
  const expected = ['ssh root@n1 down', 'up n1', 'ssh ops@n2 down', 'true'].map((line) => `(cd ${directory} && ${line})`);
  assert.deepEqual(lines, expected);
  assert.deepEqual(externalControls(commands), ['processes']);
});

test('the braces of the shell, of Go templates and of JSONPath are not placeholders', async () => {
  const others = `$\{HOME} '{{json}}' '{.status}' '{ print }'`;
  const commands = await read(MINIMAL.replace('down', `down ${others}`));
  assert.equal(commands.manual('n1', 'stop'), `(cd ${directory} && down ${others} n1)`);
});

test('a file that was saved on Windows has the same commands', async () => {
  const text = `\ufeff${NODES}commands:\n  stop: |\n    a {node}\n    b\n  start: up {node}\n`.replaceAll('\n', '\r\n');
  assert.equal((await read(Buffer.from(text))).manual('n2', 'stop'), `(set -e; cd ${directory}\na n2\nb\n)`);
  await assert.rejects(read(Buffer.from(text, 'utf16le')), /save the file as UTF-8/);
});

const INVALID: Readonly<Record<string, readonly [content: string, message: RegExp]>> = {
  'no content': ['', /expected the keys nodes and commands/],
  'no nodes': [MINIMAL.replace(NODES, ''), /nodes: expected the ids of all members/],
  'an empty list of nodes': [MINIMAL.replace('n1, n2', ''), /nodes: is empty/],
  'an invalid node id': [MINIMAL.replace('n2', 'N 2'), /nodes: 'N 2' is not a node id/],
  'no commands': [NODES, /commands: is missing/],
  'an empty command': [MINIMAL.replace('up {node}', ''), /commands\.start: is empty/],
  'a fault without its inverse': [`${MINIMAL}  isolate: cut {node}\n`, /commands\.isolate: n1 has no rejoin command, so the run could not/],
  'an inverse without its fault': [MINIMAL.replace('  stop: down {node}\n', ''), /commands\.start: n1 has no kill or stop command/],
  'a misspelled command': [MINIMAL.replace('start', 'statt'), /commands\.statt: unknown key; .*did you mean start\?/],
  'a command at the top level': [MINIMAL.replace('  start', 'start'), /start: unknown key; .*start belongs in commands/],
  'a variable outside its section': [
    MINIMAL.replace(NODES, 'nodes: { n1: { host: a } }\n'),
    /nodes\.n1\.host: unknown key; expected variables/,
  ],
  'an unknown placeholder': [
    MINIMAL.replace('up {node}', 'up {host}'),
    /commands\.start: \{host\} has no value for n1; set nodes\.n1\.var/,
  ],
  'a command that ignores the node': [MINIMAL.replace('down {node}', 'down $NODE'), /commands\.stop: is the same for n1 and n2/],
  'a command for only one node': [
    MINIMAL.replace(NODES, 'nodes: { n1: { commands: { kill: k } }, n2: {} }\n'),
    /nodes\.n2\.commands\.kill: is missing/,
  ],
  'a timeout without a unit': [`${MINIMAL}timeout: 30\n`, /timeout: expected a duration with a unit/],
  'a typographic dash': [MINIMAL.replace('up', 'up \u2013all'), /commands\.yaml:4: a typographic dash/],
  'an unquoted colon': [MINIMAL.replace('up', 'echo a: b'), /commands\.yaml:4: not YAML or JSON: .*quote a command/],
  'a repeated key': [`${MINIMAL}  stop: again {node}\n`, /the key stop appears twice/],
};

for (const [name, [content, message]] of Object.entries(INVALID)) {
  test(`a file with ${name} is a usage error that names the cause`, async () => {
    await assert.rejects(read(content), (error) => {
      assert.ok(error instanceof CommandError);
      assert.equal(error.exit, EXIT.usage);
      assert.match(error.message, message);
      return true;
    });
  });
}

test('the examples name the nodes of the deployments that they control', async () => {
  const configOf = (path: string) => parse(readFileSync(path, 'utf8')).cluster;
  const members = configOf('deploy/node.yaml').initialMembers.map(({ id }: { id: string }) => id);
  const summaryOf = async (name: string) => {
    const commands = await readCommandsFile(`deploy/chaos/${name}.yaml`);
    return [commands.nodes, externalControls(commands)];
  };
  assert.deepEqual(await summaryOf('systemd'), [members, ['processes', 'pauses', 'isolation']]);
  assert.deepEqual(await summaryOf('compose'), [members, ['processes', 'pauses', 'isolation']]);
  assert.deepEqual(await summaryOf('chart'), [['ledger-0', 'ledger-1', 'ledger-2'], ['processes']]);
});

test('the example in the manual is valid', async () => {
  assert.deepEqual((await read(blockIn('docs/reference/chaos.md', 'yaml'))).nodes, ['n1', 'n2', 'n3']);
});
