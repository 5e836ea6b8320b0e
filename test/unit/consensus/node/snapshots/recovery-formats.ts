// A node recovers its keys in two ways. It normally fetches them from a peer, but needs a complete snapshot or a replay
// if it cannot. A test of the second way must rule out the first, or it may pass without reaching its subject.
import { type TestContext, test } from 'node:test';
import { type ClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../../../../consensus/ports/cluster-format.ts';

/** The last cluster format without key transfers. */
export const WITHOUT_TRANSFERS: ClusterFormat = 4;

/** Registers a test whose outcome must be the same with and without key transfers. */
export function testInBothFormats(name: string, run: (t: TestContext, format: ClusterFormat) => Promise<void>): void {
  test(name, (t) => run(t, NEWEST_CLUSTER_FORMAT));
  test(`${name}, without key transfers`, (t) => run(t, WITHOUT_TRANSFERS));
}
