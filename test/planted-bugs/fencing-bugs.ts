// Bugs that let a second, an empty or an outdated ledger serve, or that stop a ledger which was not replaced.
import type { Bug } from './bug.ts';

const GUARD = 'cmd/server/replacement-guard.js';
const REPLACEMENT = 'cmd/cli/backup/replacement.js';
const GUARD_TEST = 'unit/cmd/server/replacement-guard';
const RESTORE_TEST = 'unit/cmd/cli/kubernetes/restore';
const REMEMBERS = `${GUARD_TEST}: a serving node stops at a mark, and remembers it until its source withdraws it`;

export const FENCING_BUGS = {
  'replaced-node-starts': {
    story: 'A node serves although it has read that its cluster is replaced.',
    file: GUARD,
    find: 'this.#marked.size > 0 && !signal.aborted',
    replace: 'false',
    unit: `${GUARD_TEST}: one mark keeps a node from serving, even if the other source hangs`,
  },
  'replaced-node-keeps-serving': {
    story: 'A node obeys a mark only at startup.',
    file: GUARD,
    find: 'if (this.#isAdmitted)',
    replace: 'if (false)',
    unit: REMEMBERS,
  },
  'mark-is-forgotten': {
    story: 'A replaced node serves again if it restarts while the archive is down.',
    file: GUARD,
    find: 'remembered?.split',
    replace: 'undefined?.split',
    unit: REMEMBERS,
  },
  'outage-counts-as-mark': {
    story: 'A node does not start while the Kubernetes API or the archive is down.',
    file: GUARD,
    find: 'this.#unread.set(source.name, messageOf(error));',
    replace: 'this.#marked.add(source.name);',
    unit: `${GUARD_TEST}: sources that fail, hang or are lost never stop a node`,
  },
  'any-restore-replaces': {
    story: 'The restore of one ledger stops every other one in its namespace.',
    file: 'cmd/server/bootstrap-record.js',
    find: 'listOf(data?.ancestors).includes(cluster)',
    replace: 'data?.ancestors',
    unit: `${GUARD_TEST}: a record of the namespace replaces only the clusters that it lists by id`,
  },
  'former-archive-is-restored': {
    story: 'A restore ignores that the cluster has moved to another archive.',
    file: REPLACEMENT,
    find: 'source.hasTarget ? [] : later',
    replace: '[]',
    unit: `${RESTORE_TEST}: a source after which the ledger continued is restored only with a confirmation`,
  },
  'archive-is-not-marked': {
    story: 'A restore is recorded only in its own namespace.',
    file: 'cmd/cli/kubernetes/prepare.js',
    find: 'await admitted.replacement.mark();',
    replace: '',
    unit: `${RESTORE_TEST}: a restore in another namespace is refused, because the first has marked the archive`,
  },
  'takeover-of-another-ledger': {
    story: 'An empty ledger takes over the addresses of another one.',
    file: 'cmd/cli/kubernetes/prepare.js',
    find: 'release.formerNames ?? []',
    replace: '[]',
    unit: `${RESTORE_TEST}: a release takes over only the names of its own ledger`,
  },
  'restore-trusts-its-record': {
    story: 'With an old copy of its record, a pod restores again after its release has served.',
    file: 'cmd/cli/kubernetes/restore-volume.js',
    find: 'await checkArchiveUnused(volume);',
    replace: '',
    unit: `${RESTORE_TEST}: without the hook, a pod neither starts an empty ledger nor restores twice`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
