// An in-memory node with a few accounts, and a command line that is connected to it.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { commandInProcess, temporaryDirectory } from '../../../../support/processes.ts';

/** `bank` has no lower limit. `alice`, `shop` and `fees` are empty. All hold EUR/2 in partition 1 of 2. */
export async function openBank(context: TestContext) {
  const testing = await memoryLedger({ partitions: 2 });
  context.after(() => testing.close());
  const directory = await temporaryDirectory(context);
  const accounts = testing.ledger.accounts();
  await accounts.open([{ id: 'bank', asset: 'EUR/2', min: null }, ...['alice', 'shop', 'fees'].map((id) => ({ id, asset: 'EUR/2' }))]);
  /** Runs the words of `line`, followed by `more`, which may contain spaces. */
  const run = (line: string, ...more: string[]) => commandInProcess([...line.split(' '), ...more], { url: testing.url });
  const out = async (line: string, ...more: string[]): Promise<string> => {
    const result = await run(line, ...more);
    assert.equal(result.code, 0, `${line}: ${result.err}`);
    return result.out;
  };
  return {
    testing,
    accounts,
    run,
    /** The output of a command that must succeed. */
    out,
    json: async (line: string, ...more: string[]) => JSON.parse(await out(`${line} -o json`, ...more)),
    /** Each command must be a usage error with its message, and none may write. */
    async assertRefused(prefix: string, cases: readonly (readonly [flags: string, message: RegExp])[]): Promise<void> {
      const before = await testing.ledger.committedOffset({ partition: 1 });
      for (const [flags, message] of cases) {
        const { code, err } = await run(`${prefix} ${flags}`);
        assert.equal(code, 2, `${flags}: ${err}`);
        assert.match(err, message, `${flags}: ${err}`);
      }
      assert.equal(await testing.ledger.committedOffset({ partition: 1 }), before);
    },
    /** The legs that a write posts, as `FROM>TO UNITS`. Its retry must be a duplicate with the same legs. */
    async posted(line: string, ...more: string[]): Promise<string[]> {
      const write = async () => JSON.parse(await out(`${line} -o json`, ...more));
      const [first, retry] = [await write(), await write()];
      assert.deepEqual([retry.duplicate, retry.legs], [true, first.legs], line);
      return first.legs.map(({ from, to, amount }: Record<string, string>) => `${from}>${to} ${amount}`);
    },
    balance: async (id: string) => (await accounts.get(id))?.balance,
    offset: () => testing.ledger.committedOffset({ partition: 1 }),
    async file(content: string | Uint8Array, name = 'transfers.csv'): Promise<string> {
      await writeFile(join(directory, name), content);
      return join(directory, name);
    },
  };
}
