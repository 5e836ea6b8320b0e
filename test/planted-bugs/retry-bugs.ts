// Bugs that remove a rule by which this build recognizes a request that an earlier release stored.
import type { Bug } from './bug.ts';

const testOf = (commit: string): string => `processes/upgrade/stored-requests: no request that ${commit} stored pays again, on any leader`;

export const RETRY_BUGS = {
  'padded-import-key-forgotten': {
    story: 'A row that was imported with white space around its id is committed again.',
    file: 'cmd/import/records/earlier-keys.js',
    find: 'if (committedBefore === 0)',
    replace: 'if (true)',
    unit: testOf('5da6cc2'),
  },
  'stored-refusal-of-another-version-forgotten': {
    story: 'A refusal that was stored without its type is not found for another version of that type.',
    file: '../client-sdk/dist/src/transact/first-answer.js',
    find: 'nearbyVersions(call.type).slice(0, count).some(matches)',
    replace: 'false',
    unit: testOf('3da0ee5'),
  },
} as const satisfies Readonly<Record<string, Bug>>;
