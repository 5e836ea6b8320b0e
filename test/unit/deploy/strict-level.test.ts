// New installations use strict level 2. The units and manifests that an upgrade replaces do not change the level.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { commandsUnder } from '../../support/deployment.ts';

test('the Compose file and the installation commands select level 2', () => {
  const { services } = parse(readFileSync('deploy/compose.yaml', 'utf8'), { merge: true });
  for (const name of ['gateway', 'mirror', 'webhook']) assert.equal(services[name].environment.LEDGERLINE_STRICT_LEVEL, '2', name);
  for (const heading of ['Gateway with systemd', 'Gateway on Kubernetes', 'Feeds with systemd'])
    assert.match(commandsUnder(heading).join('\n'), /LEDGERLINE_STRICT_LEVEL=2/, heading);
});

test('the units and manifests select no level', () => {
  for (const file of ['systemd/ledgerline-gateway.service', 'systemd/ledgerline-feed@.service', 'kubernetes/gateway/deployment.yaml'])
    assert.doesNotMatch(readFileSync(`deploy/${file}`, 'utf8'), /^[^#\n]*strict.level/im, file);
});
