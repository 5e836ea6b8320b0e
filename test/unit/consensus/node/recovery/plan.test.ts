// The plan of a recovery: its table, and the properties that hold for all inputs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type IndexFacts,
  type IndexStep,
  type KeyFacts,
  type KeyStep,
  mayHaveSource,
  planIndex,
  planKeys,
  planStartup,
  planState,
  type StartupFacts,
  type StartupStep,
  type StateFacts,
  type StateStep,
} from '../../../../../consensus/node/recovery/plan.ts';
import { readPage } from '../../../../support/page.ts';

/** The values of each fact. The first is its default in the tables. */
type Domains<Facts> = { readonly [Name in keyof Required<Facts>]: readonly Facts[Name][] };

const BOOLEAN = [false, true];
const FINDING = [undefined, false, true];
const SEARCH = [undefined, 'stored', 'later', 'unavailable'] as const;
const KEY_STATES = ['verified', 'unverified', 'unverifiable', 'unserved'] as const;

const INDEX: Domains<IndexFacts> = {
  keys: KEY_STATES,
  isForeign: BOOLEAN,
  isIncomplete: BOOLEAN,
  isBehindThin: BOOLEAN,
  hasLocalSource: FINDING,
};
const KEYS: Domains<KeyFacts> = {
  missing: ['gap', 'run', 'nothing'],
  isAlone: BOOLEAN,
  isStalled: BOOLEAN,
  isUnserved: BOOLEAN,
  canRebuild: BOOLEAN,
};
const STARTUP: Domains<StartupFacts> = {
  lacks: ['snapshot', 'keys', 'entries'],
  repair: ['futile', 'pending', 'no-space', 'changed'],
  hasLostEntries: BOOLEAN,
  lacksSpace: BOOLEAN,
  keys: KEY_STATES,
  canTransfer: [true, false],
  hasThin: BOOLEAN,
  hasArchive: BOOLEAN,
  isOverdue: BOOLEAN,
  binding: [undefined, 'renewed', 'later', 'unconfirmed'],
  hasKeySource: FINDING,
  thin: [undefined, 'in-log', 'ahead', 'unreplicated', 'later', 'none'],
  isThinStored: FINDING,
  inLog: SEARCH,
  ahead: SEARCH,
  isLogArchived: FINDING,
  isLogRedundant: FINDING,
  hasOtherSource: FINDING,
  replay: [undefined, 'new', 'current', 'none'],
  isReplayIntact: FINDING,
};

/** Covers every combination of values. A fact that `holds` does not read cannot affect it, and so is not varied. */
function checkAll<Facts extends object>(domains: Domains<Facts>, holds: (facts: Facts) => boolean): void {
  const pending: Partial<Facts>[] = [{}];
  for (const chosen of pending) {
    const get = (_: object, key: string) => {
      const name = key as keyof Facts;
      if (!(name in chosen)) {
        const [first, ...others] = domains[name];
        for (const value of others) pending.push({ ...chosen, [name]: value });
        Object.assign(chosen, { [name]: first });
      }
      return chosen[name];
    };
    if (!holds(new Proxy({}, { get }) as Facts)) assert.fail(`violated by ${JSON.stringify(chosen)}`);
  }
}

type Table<Facts, Step extends string> = Record<Step, readonly Partial<Facts>[]>;

function checkTable<Facts, Step extends string>(plan: (facts: Facts) => Step, domains: Domains<Facts>, table: Table<Facts, Step>): void {
  const page = readPage('docs/internals/recovery.md');
  const defaults = Object.fromEntries(Object.entries<readonly unknown[]>(domains).map(([name, [first]]) => [name, first])) as Facts;
  for (const [step, rows] of Object.entries<readonly Partial<Facts>[]>(table)) {
    for (const row of rows) assert.equal(plan({ ...defaults, ...row }), step, JSON.stringify(row));
    assert.ok(page.includes(`\`${step}\``), `the manual lacks ${step}`);
  }
}

test('the steps that start from local data', () => {
  checkTable<IndexFacts, IndexStep>(planIndex, INDEX, {
    'keep-index': [{}, { isIncomplete: true }, { keys: 'unserved' }],
    'erase-index': [{ keys: 'unverified', isForeign: true }],
    'read-local-source': [{ isBehindThin: true }, { keys: 'unverifiable' }, { keys: 'unserved', isIncomplete: true }],
    'ask-peers': [{ keys: 'unverified', isForeign: true, isBehindThin: true, hasLocalSource: false }],
    'catch-up-index': [{ isBehindThin: true, hasLocalSource: true }],
    'rebuild-index': [{ keys: 'unverifiable', hasLocalSource: true }],
  });
});

test('the state store is erased only after its replacement has been verified', () => {
  const domains: Domains<StateFacts> = { isRejected: BOOLEAN, canReplay: [undefined, ...BOOLEAN] };
  checkTable<StateFacts, StateStep>(planState, domains, {
    'keep-state': [{}, { canReplay: false }, { canReplay: true }],
    'verify-snapshot': [{ isRejected: true }],
    'erase-state': [{ isRejected: true, canReplay: true }],
    'ask-peers': [{ isRejected: true, canReplay: false }],
  });
});

test('the steps while the partition cannot start', () => {
  const noKeys = { lacks: 'keys', hasThin: true } as const;
  const served = { ...noKeys, hasKeySource: true };
  const doubted = { ...served, keys: 'unverifiable', hasArchive: true } as const;
  const silent = { thin: 'none', inLog: 'later', isLogArchived: false } as const;
  const futile = { thin: 'none', inLog: 'unavailable', ahead: 'unavailable' } as const;
  const replaying = { ...noKeys, ...silent, hasKeySource: false, hasArchive: true, isOverdue: true, isLogRedundant: false };
  checkTable<StartupFacts, StartupStep>(planStartup, STARTUP, {
    start: [
      { repair: 'changed' },
      { thin: 'in-log', isThinStored: true, hasThin: true },
      { thin: 'none', inLog: 'stored' },
      { ...doubted, binding: 'renewed' },
    ],
    'compare-binding': [doubted],
    'ask-for-keys': [noKeys, { lacks: 'keys', keys: 'unserved' }],
    'resume-index': [{ ...served, keys: 'unserved' }],
    'add-gap': [served],
    'replace-index-by-gap': [
      { ...served, keys: 'unverified' },
      { ...served, keys: 'unverifiable' },
      { ...doubted, binding: 'unconfirmed' },
      { ...doubted, binding: 'later', isOverdue: true },
    ],
    'list-thin': [{}, { lacks: 'keys' }, { lacks: 'entries', hasLostEntries: true }],
    'fetch-thin': [{ thin: 'in-log' }, { thin: 'ahead', isLogArchived: true }, { thin: 'ahead', inLog: 'unavailable' }],
    'fetch-cover': [{ lacks: 'entries' }, { lacks: 'entries', hasLostEntries: true, thin: 'ahead' }],
    'fetch-in-log': [
      { canTransfer: false },
      { thin: 'ahead', keys: 'unverified' },
      { thin: 'ahead', isLogArchived: false, repair: 'pending' },
      { thin: 'unreplicated', isLogArchived: true, isOverdue: true },
    ],
    'find-log-in-archive': [{ thin: 'ahead' }, { thin: 'none', inLog: 'later' }],
    'find-log-on-peers': [
      { thin: 'ahead', isLogArchived: false },
      { ...silent, lacksSpace: true, isOverdue: true, repair: 'pending' },
      { ...silent, isOverdue: true },
    ],
    'fetch-ahead': [
      { thin: 'none', inLog: 'unavailable' },
      { ...silent, isLogArchived: true },
      { ...silent, isOverdue: true, isLogRedundant: true },
    ],
    'reset-log': [
      { ...futile, ahead: 'stored' },
      { thin: 'ahead', isLogArchived: true, isThinStored: true },
    ],
    'find-other-source': [futile],
    exit: [{ ...futile, hasOtherSource: false }],
    'find-replay-start': [replaying],
    'read-archive': [{ ...replaying, replay: 'new' }],
    'begin-replay': [
      { ...replaying, replay: 'new', isReplayIntact: true },
      { ...replaying, replay: 'new', keys: 'unverified' },
    ],
    replay: [{ ...replaying, replay: 'current' }],
    wait: [
      silent,
      { ...doubted, binding: 'later' },
      { thin: 'later' },
      { thin: 'in-log', isThinStored: false },
      { thin: 'unreplicated', isLogArchived: true },
      { ...futile, hasOtherSource: true },
      { ...replaying, isOverdue: false },
    ],
  });
});

test('the steps while keys are missing', () => {
  checkTable<KeyFacts, KeyStep>(planKeys, KEYS, {
    finish: [{ missing: 'nothing' }],
    exit: [{ missing: 'run', isAlone: true }],
    'fetch-keys': [{}, { missing: 'run' }, { isAlone: true }],
    restart: [{ isStalled: true, isUnserved: true, canRebuild: true }],
    'transfer-leadership': [{ isStalled: true, isUnserved: true }],
    wait: [{ isStalled: true, canRebuild: true }],
  });
});

/** The snapshot has the effects of all entries, so only the history itself and unflushed keys are at stake. */
function mayLoseLog(facts: StartupFacts): boolean {
  const hasAllKeys = facts.ahead === 'stored' || (facts.isThinStored === true && facts.thin === 'ahead' && facts.keys === 'verified');
  if (!hasAllKeys || facts.repair === 'changed') return false;
  if (facts.isLogArchived || facts.isLogRedundant) return true;
  // Every peer has responded, and has dropped its snapshots of this log. A leader would now replace the log too.
  return facts.inLog === 'unavailable' && (facts.repair === 'futile' || (facts.repair === 'no-space' && facts.isOverdue));
}

test('no step discards the last copy of anything', () => {
  checkAll(INDEX, (facts) => {
    const step = planIndex(facts);
    if (step === 'erase-index') return facts.isForeign && !facts.isBehindThin;
    return (step !== 'rebuild-index' && step !== 'catch-up-index') || facts.hasLocalSource === true;
  });
  checkAll(KEYS, (facts) => planKeys(facts) !== 'restart' || (facts.canRebuild && facts.isUnserved));
  checkAll(STARTUP, (facts) => {
    const step = planStartup(facts);
    if (step === 'replace-index-by-gap') return facts.hasKeySource === true && facts.keys !== 'verified' && facts.keys !== 'unserved';
    if (step === 'begin-replay') return facts.keys === 'unverified' || facts.isReplayIntact === true;
    return step !== 'reset-log' || mayLoseLog(facts);
  });
});

test('an index that the archive may still confirm is kept until the recovery is overdue', () => {
  checkAll(STARTUP, (facts) => {
    if (!['replace-index-by-gap', 'begin-replay', 'reset-log'].includes(planStartup(facts))) return true;
    if (facts.lacks !== 'keys' || facts.keys !== 'unverifiable' || !facts.hasArchive) return true;
    return facts.binding === 'unconfirmed' || (facts.binding === 'later' && facts.isOverdue);
  });
});

// The other discarding steps leave their source on the local disk, where a restart needs no plan to find it.
test('after a step has erased the index, a restart reaches the same source', () => {
  checkAll<StartupFacts & { readonly hasPeers: boolean }>({ ...STARTUP, hasPeers: BOOLEAN }, (facts) => {
    const step = planStartup(facts);
    if ((step !== 'replace-index-by-gap' && step !== 'begin-replay') || !mayHaveSource(facts)) return true;
    const restarted: typeof facts = Object.create(facts, { keys: { value: 'unverified' } });
    return mayHaveSource(restarted) && planStartup(restarted) === step;
  });
});

test('no step keeps keys that may belong to another history', () => {
  checkAll(
    INDEX,
    (facts) => !['keep-index', 'catch-up-index'].includes(planIndex(facts)) || !(facts.isForeign || facts.keys === 'unverifiable'),
  );
  checkAll(STARTUP, (facts) => !['add-gap', 'resume-index'].includes(planStartup(facts)) || ['verified', 'unserved'].includes(facts.keys));
});

test('a node exits only if every source has failed', () => {
  checkAll(STARTUP, (facts) => {
    if (planStartup(facts) !== 'exit') return true;
    return facts.repair === 'futile' && facts.inLog === 'unavailable' && facts.ahead === 'unavailable' && facts.hasOtherSource === false;
  });
});
