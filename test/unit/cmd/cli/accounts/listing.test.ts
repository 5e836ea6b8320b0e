// A table is printed in pages, and the progress of a read stays on the terminal between them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printListing } from '../../../../../cmd/cli/accounts/listing.ts';
import type { Renderer } from '../../../../../cmd/cli/common/render.ts';

test('the progress is cleared before each page of a table, and not for each row', async () => {
  const events: (string | number)[] = [];
  const record = (_: string, lines: () => string[]) => events.push(lines().length);
  const render = { format: 'table', records: () => ({ record }) } as unknown as Renderer;
  const rows = Array.from({ length: 1_500 }, (_, row) => row);
  await printListing(render, rows, { columns: [{ name: 'row', cell: String }], json: (row) => row }, () => events.push('clear'));
  assert.deepEqual(events, ['clear', 1_000, 'clear', 501]);
});
