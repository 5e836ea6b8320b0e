// New installations use strict level 3. The units and manifests that an upgrade replaces do not change the level.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { commandsUnder, readCompose } from '../../support/deployment.ts';

test('the Compose file passes the level through, and defaults to 0', () => {
  for (const name of ['gateway', 'mirror', 'webhook']) {
    const levels = [readCompose({}), readCompose()].map(({ services }) => services[name].environment.LEDGERLINE_STRICT_LEVEL);
    assert.deepEqual(levels, ['0', '3'], name);
  }
});

test('the Compose commands select level 3', () => {
  assert.match(commandsUnder('Docker Compose').join('\n'), /LEDGERLINE_STRICT_LEVEL=3/);
});

test('the units and manifests select no level', () => {
  for (const file of ['systemd/ledgerline-gateway.service', 'systemd/ledgerline-feed@.service', 'kubernetes/gateway/deployment.yaml'])
    assert.doesNotMatch(readFileSync(`deploy/${file}`, 'utf8'), /^[^#\n]*strict.level/im, file);
});
