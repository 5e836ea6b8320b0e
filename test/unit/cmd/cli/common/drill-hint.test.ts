// A client whose URL does not fit a drill must correct that URL, which a restart does not.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import type { NodeService } from '../../../../../consensus/ports/service.ts';
import { checkDrill } from '../../../../../rpc/clients/client-session.ts';
import { commandInProcess } from '../../../../support/processes.ts';

const HINT = /add \?drill=true to the URL.*omit it/;

test('the refusal of a drill advises the parameter, and no restart', () => {
  const node = { id: 'n1', genesis: { drill: true } } as NodeService;
  assert.throws(
    () => checkDrill(node, { asksForDrill: false, servesDrillClients: undefined }),
    ({ message }: Error) => HINT.test(new LedgerlineError('WRONG_CLUSTER', message).hint),
  );
  assert.match(new LedgerlineError('WRONG_CLUSTER', 'n1 belongs to another cluster').hint, /restart this service/);
});

test('so does the refusal of a client that asks another cluster for a drill', async (t) => {
  const testing = await memoryLedger();
  t.after(() => testing.close());
  const url = `${testing.url}${testing.url.includes('?') ? '&' : '?'}drill=true`;
  const { err } = await commandInProcess(['accounts', 'list', '--timeout', '2s'], { url });
  assert.match(err, HINT);
  assert.doesNotMatch(err, /restart/);
});
