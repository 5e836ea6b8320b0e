// `make compose-test`: follows deploy/README.md on the Docker engine of test/rigs/compose.sh. It then recovers a node's
// data in containers that have a read-only root, as pods do.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { VERSION } from '../../../rpc/version.ts';
import { commandsUnder } from '../../support/deployment.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, MAIN, temporaryDirectory } from '../../support/processes.ts';

const RIG = resolve('test/rigs/compose.sh');
const STEP_MS = 600_000;
/** Retries, because nodes miss deadlines on a loaded machine. Every command in this file can be repeated. */
const LEDGERLINE = `ledgerline() { for _ in $(seq 10); do node '${MAIN}' "$@" && return; sleep 2; done; return 1; }`;

const readOnly = (flags: string, command: string) =>
  `docker run --rm --pull never --read-only --network none -v ledgerline_n1:/var/lib/ledgerline:ro ${flags} ledgerline:${VERSION} ${command}`;
const save = (target: string) => `backup save ${target} --from-data /var/lib/ledgerline`;
const SCRATCH = '-v ledgerline_scratch:/tmp';

/** Lays out the build as a global installation, whose image needs no network. */
function copyPackage(target: string): void {
  const { files } = JSON.parse(readFileSync('package.json', 'utf8'));
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  const isRuntime = (path: string) =>
    path.startsWith('node_modules/') && !['dev', 'devOptional', 'link'].some((key) => packages[path][key]);
  for (const path of [...files, 'package.json', 'LICENSE', ...Object.keys(packages).filter(isRuntime)])
    if (existsSync(path)) cpSync(path, join(target, path), { recursive: true, dereference: true });
  // On a loaded machine, a health check needs longer than its timeout just to start.
  const slow = { healthcheck: { timeout: '2m', start_period: '10m' } };
  const services = Object.fromEntries(['n1', 'n2', 'n3', 'gateway', 'mirror', 'postgres'].map((name) => [name, slow]));
  writeFileSync(join(target, 'deploy/compose.override.yaml'), JSON.stringify({ services }));
}

const cleanups = new Cleanups();
const installation = commandsUnder('Docker Compose');
let home: string;

function rig(...args: string[]): string {
  const env = { PATH: process.env.PATH, HOME: home, RIG_DIR: join(home, 'rig') };
  const { status, stdout, stderr } = spawnSync('bash', [RIG, ...args], {
    cwd: join(home, 'package'),
    env,
    encoding: 'utf8',
    timeout: STEP_MS,
  });
  assert.equal(status, 0, `${args.join(' ')}\n${stdout}${stderr}`);
  return stdout + stderr;
}

const script = (commands: readonly string[]) => rig('run', 'sh', '-ec', [LEDGERLINE, ...commands].join('\n'));
/** Runs the commands with the directory and the variables of the installation. */
const shell = (...commands: string[]) => script([...installation.filter((line) => /^(cd |export |\w+=)/.test(line)), ...commands]);

describe('Compose', { skip: needs('root', 'cgroup v1', 'Bash', 'Docker Compose', 'PostgreSQL', 'curl') }, () => {
  before(async () => {
    home = await temporaryDirectory(cleanups);
    copyPackage(join(home, 'package'));
    rig('up');
    script(installation);
    shell('ledgerline accounts open bank shop:1 --asset EUR/2 --min none');
  });
  after(async () => {
    rig('down');
    await cleanups.run();
  });

  test('the gateway accepts a new token', () => {
    assert.match(shell(...commandsUnder('Gateway with Compose')), /"role": ?"scoped"/);
  });

  test('the mirror copies the accounts', () => {
    assert.match(shell(...commandsUnder('Feeds with Compose').slice(0, 3), 'docker compose stop mirror postgres'), /shop:1/);
  });

  test('a changed setting reaches every node, and only one is down at a time', () => {
    const events = shell(
      "docker events --filter event=die --filter event=health_status --format 'event {{.Actor.Attributes.name}} {{.Action}}' &",
      'trap "kill $!" EXIT',
      'export LEDGERLINE_LOG_LEVEL=debug',
      ...commandsUnder('Change a setting'),
      'ledgerline status',
    ).match(/(?<=^event ledgerline-)n\d-1 .*/gm);
    assert.deepEqual(
      events,
      ['n1', 'n2', 'n3'].flatMap((node) => [`${node}-1 die`, `${node}-1 health_status: healthy`]),
    );
    assert.equal(shell('for node in n1 n2 n3; do docker compose exec -T $node env; done').match(/LOG_LEVEL=debug/g)?.length, 3);
  });

  test('a debug bundle outlives its container', () => {
    shell('docker compose run --rm --no-deps n1 debug bundle');
    assert.match(shell('docker compose exec -T n2 ls'), /ledgerline-debug-.*\.tar\.gz/);
  });

  test('a read-only volume of a stopped node proves its last transfer to be committed', () => {
    const paid = shell('ledgerline transfer --key last --from bank --to shop:1 --amount 0.01 -o json');
    const [, offset] = /"offset": ?(\d+)/.exec(paid) ?? assert.fail(paid);
    shell(`until ledgerline get ${offset} --node n1; do sleep 1; done`, 'docker compose stop');
    assert.match(shell(readOnly(SCRATCH, save('/tmp/left'))), new RegExp(`everything up to offset ${offset} is proven`));
    assert.match(shell(readOnly(SCRATCH, 'backup verify /tmp/left')), new RegExp(`AFTER OFFSET ${offset} MAY BE MISSING`));
  });

  test('without a writable directory, each command fails with the next step', () => {
    const backups = '-v ledgerline_scratch:/backups';
    assert.match(shell(`! ${readOnly(backups, save('/backups/next'))}`), /set TMPDIR to a writable directory/);
    assert.match(shell(`! ${readOnly(SCRATCH, save('/next'))}`), /name a path on a writable volume/);
    assert.match(shell(`! ${readOnly(backups, 'backup verify /backups/left')}`), /writable directory: --scratch DIR/);
    assert.match(shell(`! ${readOnly('', 'debug bundle --timeout 1s')}`), /writable directory with --out/);
  });

  test('make release writes the chart, and an image that Docker loads', { skip: needs('Helm') }, () => {
    rig('run', 'make', '--file', resolve('Makefile'), '--old-file=pack', 'release');
    assert.match(script([`helm show chart build/packages/chart/ledgerline-${VERSION}.tgz`]), /^name: ledgerline$/m);
    assert.match(script([`docker load --input build/packages/ledgerline-${VERSION}-image.tar`]), /Loaded image: ledgerline:/);
  });
});
