// Delays the first test until all files of the process have loaded. The top-level `await` of one file would otherwise
// run during the tests of another, which may observe its events or replace its timers.
import { before } from 'node:test';

let release = (): void => {};
const loaded = new Promise<void>((resolve) => {
  release = resolve;
});
before(() => loaded);

export function startTests(): void {
  release();
}
