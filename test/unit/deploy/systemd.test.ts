// The systemd units match the command's exit codes: they restart a process unless a restart cannot help.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { EXIT } from '../../../cmd/shared/exit.ts';

const sandboxOf = (unit: string): string => /^NoNewPrivileges=yes$.*/ms.exec(unit)?.[0] ?? assert.fail();

test('systemd does not restart a node with an invalid configuration, data directory or command line', () => {
  const unit = readFileSync('deploy/systemd/ledgerline.service', 'utf8');
  const settings = new Map(unit.split('\n').map((line) => [line.split('=', 1)[0], line.slice(line.indexOf('=') + 1)]));
  assert.match(settings.get('ExecStart') ?? '', / --supervised$/);
  assert.equal(settings.get('Restart'), 'on-failure');
  assert.equal(settings.get('RestartPreventExitStatus'), `${EXIT.usage} ${EXIT.operatorNeeded}`);
  // The audit log is there by default.
  assert.equal(settings.get('LogsDirectory'), 'ledgerline');
});

test('the gateway has the sandbox of a node, its own user, and can write only its audit log', () => {
  const [node = '', gateway = ''] = ['', '-gateway'].map((name) => readFileSync(`deploy/systemd/ledgerline${name}.service`, 'utf8'));
  assert.equal(sandboxOf(gateway), sandboxOf(node));
  assert.match(gateway, /^User=ledgerline-gateway$/m);
  assert.deepEqual(gateway.match(/^(?:\w+Directory|ReadWritePaths)=.*/gm), ['LogsDirectory=ledgerline-gateway']);
  assert.match(gateway, new RegExp(`^Restart=on-failure$.*^RestartPreventExitStatus=${EXIT.usage}$`, 'ms'));
});

test('a feed has the sandbox of a node, its own user, and restarts unless it needs an operator', () => {
  const [node = '', feed = ''] = ['', '-feed@'].map((name) => readFileSync(`deploy/systemd/ledgerline${name}.service`, 'utf8'));
  assert.equal(sandboxOf(feed), sandboxOf(node));
  assert.match(feed, /^User=ledgerline-%i$/m);
  assert.match(feed, new RegExp(`^Restart=always\nRestartPreventExitStatus=${EXIT.failed} ${EXIT.usage}$`, 'm'));
});
