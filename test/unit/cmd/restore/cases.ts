// The table of restore cases, in the order of the five steps in docs/internals/restores.md ("The fence"). Unless a case
// states otherwise, it is a recovery from the old archive, `archive`, into the empty location `next`.
import assert from 'node:assert/strict';
import { chmod, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { readOrigin, writeRestoredFrom } from '../../../../log/identity/backup-markers-file.ts';
import { has } from '../../../support/prerequisites.ts';
import { chunkName } from '../../log/archive/restore/saved-archive.ts';
import type { EntryName, Request } from './entry-point.ts';
import { DATA, type World } from './world.ts';

export interface State {
  /** For each marked archive, the location that its mark names. */
  readonly marks: Readonly<Record<string, string>>;
  /** Whether a bootstrap record lists the old cluster among its ancestors. The command never writes one. */
  readonly isRecorded: boolean;
  /** `untouched`, `emptied`, `incomplete`, or the last offset and the pause of a complete restore. */
  readonly data: string;
}

export interface Outcome extends State {
  /** Matches `CODE: message; hint`. */
  readonly error: RegExp | undefined;
  readonly waitedSeconds: number;
  readonly output?: RegExp | undefined;
  /** The state when the wait begins. */
  readonly duringWait?: State;
}

/** How an entry point departs from the expected outcome, and why that released behaviour stays. */
interface Difference {
  readonly released: string;
  readonly outcome: Partial<Outcome>;
}

export interface Run {
  readonly request?: Partial<Request>;
  /** Called after each second of the wait. */
  readonly onWait?: (seconds: number, interrupt: () => void) => unknown;
}

export interface Case extends Run {
  readonly name: string;
  /** Further keys of the old cluster's bootstrap record. */
  readonly record?: Readonly<Record<string, string>>;
  /** `restore` makes an earlier attempt through the same entry point, and returns its error. */
  readonly arrange?: (restore: (run?: Run) => Promise<string | undefined>) => Promise<unknown>;
  readonly expected: Outcome;
  readonly differences?: Partial<Record<EntryName, Difference>>;
  /** Why the situation cannot arise at an entry point. */
  readonly notFor?: Partial<Record<EntryName, string>>;
}

const UNCHANGED = { error: undefined, marks: {}, isRecorded: false, data: 'untouched', waitedSeconds: 0 };
const MARKED = { marks: { archive: 'next' }, isRecorded: true, data: 'untouched' };
const RESTORED: Outcome = { ...MARKED, error: undefined, data: 'offset 4, paused', waitedSeconds: 17 };
const DRILLED: Outcome = { ...UNCHANGED, data: 'offset 4, paused, drill' };
const LOCK = `${DATA}/key-index/LOCK`;
const DRILL = { isDrill: true };
const OUTDATED = /^USAGE: the source may lack transactions, because the ledger continued in /;

const OTHER_RESTORE = /^USAGE: another restore has marked the source, with the archive.url /;
const MARK_STAYS = /stays marked as replaced in file:\S+\/archive\b.*abandon-restore.* --force/s;

const refused = (error: RegExp, marks = {}): Outcome => ({ ...UNCHANGED, error, marks });
const refusedAfterWait = (error: RegExp, more: Partial<Outcome> = {}): Outcome => ({
  ...MARKED,
  error,
  waitedSeconds: 17,
  output: MARK_STAYS,
  ...more,
});
const released = (reason: string, outcome: Partial<Outcome>): Difference => ({ released: reason, outcome });

const emptiesVolume = (outcome: Outcome) => released('a pod empties a volume that never served, because no operator can reach it', outcome);
const checkedByInit = (error: RegExp) => released('deploy init refuses the site, before a bundle exists', { error });
const checkedAsService = (error: RegExp) =>
  released("restore.sh first checks the location as install.sh does, with that script's code", { error });
const INTERRUPTED: Run = { onWait: (seconds, interrupt) => seconds === 5 && interrupt() };

export function casesOf(world: World): Case[] {
  return [sources, targets, directories, newArchives, outdatedSources, otherRestores, marks, waits, repeats, drills].flatMap((group) =>
    group(world),
  );
}

function sources({ path, url, flip, pay, write, backupSegment }: World): Case[] {
  return [
    { name: 'an archive is restored paused, after the old cluster is fenced', expected: RESTORED },
    { name: 'a backup is restored paused, after its archive is marked', request: { from: path('backup') }, expected: RESTORED },
    { name: 'the URL of the source may end with a slash', request: { from: `${url('archive')}/` }, expected: RESTORED },
    { name: 'a recovery pauses although its settings decline that', request: { paused: false }, expected: RESTORED },
    {
      name: 'a source that does not exist marks nothing',
      request: { from: url('typo') },
      expected: refused(/^USAGE: there is no directory .*typo/),
      differences: { chart: released('restore.from is always an archive', { error: /^STORE: .*typo does not exist/ }) },
    },
    {
      name: 'a corrupt archive marks nothing',
      arrange: () => flip(chunkName(1), -40),
      expected: refused(/^(CORRUPT|HISTORY_GAP): /),
    },
    {
      name: 'corruption in the middle of an archive marks nothing',
      arrange: () => pay().then(() => flip(chunkName(2), -40)),
      expected: refused(/^(CORRUPT|HISTORY_GAP): /),
    },
    {
      name: 'a corrupt backup marks nothing',
      request: { from: path('backup') },
      arrange: async () => writeFile(backupSegment, (await readFile(backupSegment, 'latin1')).replace('3;  ', '9;  '), 'latin1'),
      expected: refused(/^CORRUPT: /),
    },
    {
      name: 'a source whose notice is unreadable marks nothing',
      arrange: () => write('archive/notice-1.json'),
      expected: refused(/^USAGE: cannot check whether .* is outdated/),
    },
    {
      name: 'discard confirms a source whose notice is unreadable',
      request: { discard: [url('archive')] },
      arrange: () => write('archive/notice-1.json'),
      expected: { ...RESTORED, marks: {}, waitedSeconds: 0, output: /WARNING: not fenced/ },
    },
    {
      name: 'another number of partitions marks nothing',
      request: { cluster: { partitions: 2 } },
      expected: refused(/^CONFIG: .*cluster.partitions is 2, and 1 in the backup/),
    },
    {
      name: 'other limits mark nothing',
      request: { cluster: { limits: { transactionBytesMax: 65_536 } } },
      expected: refused(/^CONFIG: .*cluster.limits.transactionBytesMax is 65536/),
    },
  ];
}

function targets({ path, flip }: World): Case[] {
  const beyond = refused(/^NOT_IN_BACKUP: .*ends with offset 4/);
  return [
    { name: 'a target ends the restored log', request: { to: '3' }, expected: { ...RESTORED, data: 'offset 3, paused' } },
    { name: 'a target beyond the archive marks nothing', request: { to: '5' }, expected: beyond },
    { name: 'a target beyond the backup marks nothing', request: { from: path('backup'), to: '5' }, expected: beyond },
    { name: 'a malformed target marks nothing', request: { to: 'last' }, expected: refused(/^USAGE: --to/) },
    {
      name: 'a time before the first transaction marks nothing',
      request: { until: '2001-01-01T00:00:00Z' },
      expected: refused(/^NOT_IN_BACKUP: .*has no transaction before --until/),
    },
    {
      name: 'a time needs no zone',
      request: { until: '2001-01-01T00:00' },
      expected: refused(/^NOT_IN_BACKUP: .*has no transaction before --until/),
      differences: { chart: released('each pod must select the same point', { error: /^USAGE: restore.until: expected a time with/ }) },
    },
    {
      name: 'corruption after the target does not matter',
      request: { to: '1' },
      arrange: () => flip(chunkName(2), -40),
      expected: { ...RESTORED, data: 'offset 1, paused' },
    },
  ];
}

function directories({ path, write, flip, pay, url, setNotice }: World): Case[] {
  const holdAnotherRestore = async (isComplete: boolean) => {
    await mkdir(path(DATA), { recursive: true });
    await writeRestoredFrom(nodeDisk(), path(DATA), { digest: 'a'.repeat(64), isComplete });
  };
  const anotherRestore = refused(/^NOT_EMPTY: .*holds another restore/);
  return [
    { name: 'an empty data directory is restored', arrange: () => mkdir(path(DATA), { recursive: true }), expected: RESTORED },
    {
      name: 'a data directory with other files marks nothing',
      arrange: () => write(`${DATA}/notes`),
      expected: refused(/^NOT_EMPTY: .*holds notes/),
      differences: { chart: emptiesVolume(RESTORED) },
    },
    {
      name: 'a file in place of the data directory marks nothing',
      arrange: () => write(DATA),
      expected: refused(/^CONFIG: .*is a file, or is below one/),
      notFor: { chart: 'a volume is a directory' },
    },
    {
      name: 'a corrupt source leaves the data directory as it is',
      // The chart's hook reads only the first and the last chunk.
      arrange: () => Promise.all([holdAnotherRestore(true), pay().then(() => flip(chunkName(2), -40))]),
      expected: refused(/^(CORRUPT|HISTORY_GAP): /),
    },
    {
      name: 'a data directory with a log marks nothing',
      arrange: () => write(`${DATA}/partition-0001/segment`),
      expected: refused(/^NOT_EMPTY: .*holds (partition-0001|the log of another node)/),
    },
    {
      name: 'the data directory of a bootstrapped node marks nothing',
      arrange: () => write(`${DATA}/genesis`),
      expected: refused(/^NOT_EMPTY: .*holds genesis/),
      differences: {
        bundles: released('restore.sh first checks that the old node is gone', { error: /^DEPLOY: .*belongs to a cluster/ }),
        chart: released('the init container runs at every start of a pod', { error: undefined }),
      },
    },
    ...[true, false].map((isComplete) => ({
      name: `a data directory with another ${isComplete ? 'complete' : 'interrupted'} restore marks nothing`,
      arrange: () => holdAnotherRestore(isComplete),
      expected: anotherRestore,
      differences: { chart: emptiesVolume(RESTORED) },
    })),
    {
      name: 'a data directory that cannot be created marks nothing',
      async arrange() {
        await mkdir(path('root/var/lib'), { recursive: true });
        await symlink(path('unmounted/data'), path(DATA));
      },
      expected: refused(/^ENOENT: /),
      notFor: { chart: 'a pod starts only with its volume' },
    },
    {
      name: 'a data directory whose lock file is not writable marks nothing',
      // Root can write any file, but not a directory.
      arrange: () => (has('root') ? mkdir(path(LOCK), { recursive: true }) : write(LOCK).then(() => chmod(path(LOCK), 0o444))),
      expected: refused(/^IO: cannot open the key index: .*LOCK/),
      differences: { chart: emptiesVolume(RESTORED) },
    },
    {
      name: 'an outdated source is reported before another restore in the data directory',
      arrange: () => Promise.all([holdAnotherRestore(true), setNotice('archive', { movedTo: url('moved') })]),
      expected: refused(OUTDATED),
    },
  ];
}

function newArchives({ path, url, write, addSuccessor }: World): Case[] {
  const oldArchive = refused(/^USAGE: archive.url is .*, an archive of the old cluster/);
  return [
    {
      name: 'an archive.url that holds a ledger marks nothing',
      arrange: () => addSuccessor('next'),
      expected: refused(/^USAGE: a restore needs an unused archive.url.*(archive.json|already holds a ledger)/),
    },
    {
      name: 'the source as archive.url marks nothing',
      request: { archive: `${url('archive')}/` },
      expected: oldArchive,
      differences: { bundles: checkedByInit(/^CONFIG: .*archive.url is the source of the restore/) },
    },
    {
      name: "the archive.url of a backup's cluster is refused even if it is empty now",
      request: { from: path('backup'), archive: url('archive') },
      arrange: () => rm(path('archive'), { recursive: true }).then(() => mkdir(path('archive'))),
      expected: oldArchive,
    },
    {
      name: 'an archive.url inside the source causes a warning',
      request: { archive: url('archive/next') },
      arrange: () => mkdir(path('archive/next')),
      expected: { ...RESTORED, marks: { archive: 'archive/next' }, output: /WARNING: archive.url is inside the old archive/ },
    },
    {
      name: 'an archive.url may begin with the name of the source',
      request: { archive: url('archive-2') },
      arrange: () => mkdir(path('archive-2')),
      expected: { ...RESTORED, marks: { archive: 'archive-2' } },
    },
    {
      name: 'an unwritable archive.url marks nothing',
      request: { archive: url('file/below') },
      arrange: () => write('file'),
      expected: refused(/^USAGE: archive.url is not writable/),
      differences: {
        bundles: checkedAsService(/^DEPLOY: .*cannot be used/),
      },
    },
    {
      name: 'the directory of archive.url must exist',
      arrange: () => rm(path('next'), { recursive: true }),
      expected: refused(/^USAGE: archive.url is not writable.*does not exist/),
      differences: {
        bundles: checkedAsService(/^DEPLOY: .*cannot be used/),
        chart: released('the hook creates it, because no operator can reach the volume', RESTORED),
      },
    },
    {
      name: 'other files in archive.url stop a recovery',
      arrange: () => write('next/notes'),
      expected: refused(/^USAGE: a restore needs an unused archive.url.*holds notes/),
    },
    {
      name: 'a new cluster without an archive is named as none',
      request: { archive: undefined },
      expected: { ...RESTORED, marks: { archive: 'none' }, output: /WARNING: the new cluster has no archive.url/ },
      differences: {
        chart: released('the chart requires an archive', { ...refused(/^USAGE: a restore needs an unused archive.url/), output: /^$/ }),
      },
    },
  ];
}

function outdatedSources({ path, url, pay, copyArchive, setNotice }: World): Case[] {
  const overtake = () => copyArchive('copy').then(pay);
  const [from, discard] = [url('copy'), [url('archive')]];
  const bothMarked = { ...RESTORED, marks: { archive: 'next', copy: 'next' } };
  const warned = { ...bothMarked, output: /WARNING: .*archive may have transactions that the source lacks/ };
  return [
    { name: 'a complete copy marks its original too', request: { from }, arrange: () => copyArchive('copy'), expected: bothMarked },
    { name: 'an overtaken copy marks nothing', request: { from }, arrange: overtake, expected: refused(OUTDATED) },
    { name: 'discard confirms the loss after a copy', request: { from, discard }, arrange: overtake, expected: warned },
    { name: 'a target confirms the loss after a copy', request: { from, to: '4' }, arrange: overtake, expected: warned },
    {
      name: 'discarding another archive confirms nothing',
      request: { from, discard: ['none'] },
      arrange: overtake,
      expected: refused(OUTDATED),
    },
    {
      name: 'the hint for discard omits a URL that matches nothing',
      request: { from, discard: [url('typo')] },
      arrange: overtake,
      expected: refused(/^USAGE: (?!.*typo).*discard.*file:\S+\/archive/),
    },
    {
      name: 'the URL in discard may end with a slash',
      request: { from, discard: [`${url('archive')}/`] },
      arrange: overtake,
      expected: bothMarked,
    },
    {
      name: 'a malformed discard marks nothing',
      request: { discard: ['typo'] },
      expected: refused(/^USAGE: /),
    },
    {
      name: 'an overtaken backup marks nothing',
      request: { from: path('backup'), discard: ['none'] },
      arrange: pay,
      expected: refused(/^USAGE: .*the ledger continued in .*add --discard file:\S+$/),
    },
    { name: 'discard confirms the loss after a backup', request: { from: path('backup'), discard }, arrange: pay, expected: RESTORED },
    {
      name: "the URL of a backup's archive may end with a slash",
      request: { from: path('backup'), discard: [`${url('archive')}/`] },
      arrange: pay,
      expected: RESTORED,
    },
    { name: 'a target confirms the loss after a backup', request: { from: path('backup'), to: '4' }, arrange: pay, expected: RESTORED },
    {
      name: 'an archive that the cluster has left marks nothing',
      arrange: () => setNotice('archive', { movedTo: url('moved') }),
      expected: refused(OUTDATED),
    },
    {
      name: 'a backup whose cluster has moved to an unreadable archive marks nothing',
      request: { from: path('backup') },
      arrange: () => setNotice('archive', { movedTo: url('moved') }),
      expected: refused(OUTDATED),
    },
    {
      name: 'an archive that only the bootstrap record shows to be left marks nothing',
      record: { archives: `none\n${url('archive')}` },
      expected: refused(OUTDATED),
      differences: { command: released('the command reads no bootstrap record', RESTORED) },
    },
  ];
}

function otherRestores({ url, addSuccessor, setNotice }: World): Case[] {
  const arrange = () => addSuccessor('first').then(() => setNotice('archive', { replacedBy: url('first') }));
  const expected = refused(OUTDATED, { archive: 'first' });
  return [
    { name: 'the mark of another restore stays', arrange, expected },
    { name: 'a target does not override the mark of another restore', request: { to: '2' }, arrange, expected },
    {
      name: 'a discarded restore is fenced too',
      request: { discard: [url('first')] },
      arrange,
      expected: { ...RESTORED, marks: { archive: 'next', first: 'next' } },
    },
    {
      name: 'the mark of another node of this restore does not shorten the wait',
      arrange: () => setNotice('archive', { replacedBy: url('next') }),
      expected: RESTORED,
    },
  ];
}

function marks({ path }: World): Case[] {
  const notFenced = { ...RESTORED, marks: {}, waitedSeconds: 0, output: /WARNING: not fenced: .*archive is not marked as replaced/ };
  return [
    {
      name: 'the marks precede the wait, and the data follows it',
      expected: { ...RESTORED, duringWait: MARKED },
    },
    {
      name: 'a backup whose archive is lost is restored with a warning, and without a wait',
      request: { from: path('backup') },
      arrange: () => rm(path('archive'), { recursive: true }),
      expected: notFenced,
    },
    {
      name: 'an archive that cannot be marked is restored with a warning',
      arrange: () => mkdir(path('archive/notice-1.json')),
      expected: notFenced,
    },
  ];
}

function waits({ path, url, pay, flip, copyArchive, setNotice }: World): Case[] {
  const at = (second: number, action: () => unknown) => (seconds: number) => seconds === second && action();
  const noMark = /^(?!.*stays marked as replaced in file:)/s;
  return [
    {
      name: 'the restore has what the old cluster uploads during the wait',
      onWait: at(10, pay),
      expected: { ...RESTORED, data: 'offset 5, paused', output: /old nodes were still running/ },
    },
    {
      name: 'an upload in the last second extends the wait',
      onWait: at(17, pay),
      expected: { ...RESTORED, data: 'offset 5, paused', waitedSeconds: 22 },
    },
    {
      name: 'an archive that keeps growing fails the restore, even with a target',
      request: { to: '2' },
      onWait: (seconds) => seconds % 5 === 0 && pay(),
      expected: refusedAfterWait(/^USAGE: not fenced: nodes ignore the mark/, { waitedSeconds: 42 }),
    },
    {
      name: 'a mark that is removed during the wait fails the restore',
      onWait: at(10, () => setNotice('archive', { replacedBy: undefined })),
      expected: refusedAfterWait(/^REPLACED: another command has changed the mark/, { marks: {}, output: noMark }),
    },
    {
      name: 'a mark that another restore overwrites during the wait fails the restore',
      onWait: at(10, () => setNotice('archive', { replacedBy: url('other') })),
      expected: refusedAfterWait(OTHER_RESTORE, { marks: { archive: 'other' }, output: noMark }),
    },
    {
      name: 'a copy that is overtaken during the wait is refused, and the marks stay',
      request: { from: url('copy') },
      arrange: () => copyArchive('copy'),
      onWait: at(10, pay),
      expected: refusedAfterWait(OUTDATED, {
        marks: { archive: 'next', copy: 'next' },
        output: /stays marked as replaced in \S+\/archive and \S+\/copy/,
      }),
    },
    {
      name: 'a backup that is overtaken during the wait is refused, and the mark stays',
      request: { from: path('backup') },
      onWait: at(10, pay),
      expected: refusedAfterWait(OUTDATED),
    },
    {
      name: 'a source that becomes corrupt during the wait fails the write, and the mark stays',
      onWait: at(10, () => flip(chunkName(1), -40)),
      expected: refusedAfterWait(/^(CORRUPT|HISTORY_GAP): /),
    },
  ];
}

function repeats({ path, url, pay }: World): Case[] {
  const fencedOnce = (outcome: Partial<Outcome>) => released('the record has the history of the first pod, which has waited', outcome);
  return [
    {
      name: 'an interrupted wait leaves the marks, and no data',
      ...INTERRUPTED,
      expected: refusedAfterWait(/^interrupted$/, { waitedSeconds: 5 }),
    },
    {
      name: 'a repeated restore waits for the whole time',
      arrange: async (restore) => assert.equal(await restore(INTERRUPTED), 'interrupted'),
      expected: RESTORED,
    },
    {
      name: 'a repeated restore with another archive.url needs discard',
      request: { archive: url('corrected') },
      async arrange(restore) {
        assert.equal(await restore(INTERRUPTED), 'interrupted');
        await mkdir(path('corrected'));
      },
      expected: { ...MARKED, error: OTHER_RESTORE, waitedSeconds: 0 },
      differences: {
        chart: released('the record shows that the mark is from this release', { ...RESTORED, marks: { archive: 'corrected' } }),
      },
    },
    {
      name: 'an interrupted write is completed',
      async arrange(restore) {
        assert.equal(await restore(), undefined);
        const { restoredFrom = assert.fail('no marker') } = await readOrigin(nodeDisk(), path(DATA), new Set(['restored-from']));
        await writeRestoredFrom(nodeDisk(), path(DATA), { digest: restoredFrom.digest, isComplete: false });
      },
      expected: RESTORED,
      differences: { chart: fencedOnce({ waitedSeconds: 0 }) },
    },
    {
      name: 'a complete restore can be repeated',
      arrange: async (restore) => assert.equal(await restore(), undefined),
      expected: { ...RESTORED, data: 'untouched' },
      differences: { chart: fencedOnce({ waitedSeconds: 0 }) },
    },
    {
      name: 'a complete restore is not repeated if the archive has grown since',
      arrange: (restore) => restore().then(pay),
      expected: { ...MARKED, error: /^NOT_EMPTY: .*holds another restore/, waitedSeconds: 0 },
      differences: { chart: fencedOnce({ error: undefined }) },
    },
  ];
}

function drills({ path, url, write, addSuccessor, setNotice }: World): Case[] {
  return [
    { name: 'a drill pauses, but neither marks nor waits', request: DRILL, expected: DRILLED },
    { name: 'the drill of a backup marks nothing', request: { ...DRILL, from: path('backup') }, expected: DRILLED },
    {
      name: 'a complete drill can be repeated',
      request: DRILL,
      arrange: async (restore) => assert.equal(await restore({ request: DRILL }), undefined),
      expected: { ...DRILLED, data: 'untouched' },
    },
    { name: 'a drill needs no archive.url', request: { ...DRILL, archive: undefined }, expected: DRILLED },
    { name: 'a drill accepts other files in archive.url', request: DRILL, arrange: () => write('next/notes'), expected: DRILLED },
    {
      name: 'a drill ignores the mark of a recovery',
      request: DRILL,
      arrange: () => setNotice('archive', { replacedBy: url('first') }),
      expected: { ...DRILLED, marks: { archive: 'first' } },
    },
    {
      name: 'a drill refuses discard',
      request: { ...DRILL, discard: ['none'] },
      expected: refused(/^USAGE: .*a drill discards nothing/),
      differences: { chart: released('the values of a recovery can be rehearsed by adding restore.drill', DRILLED) },
    },
    {
      name: 'a drill refuses an archive.url that holds a ledger',
      request: DRILL,
      arrange: () => addSuccessor('next'),
      expected: refused(/^USAGE: a restore needs an unused archive.url/),
      differences: {
        command: released('the command starts no node, so the operator can still change archive.url', DRILLED),
      },
    },
  ];
}
