// The message coverage of the golden scenarios: each message kind must arrive in each role, with an older, the same and
// a later term. It is computed from the deliveries that the scenarios print. Each impossible case has a reason.
import type { Message } from '../../consensus/vocabulary/messages.ts';
import type { Role } from '../../consensus/vocabulary/types.ts';
import type { Delivery, TermRelation } from './interpreter.ts';

const ROLES: readonly Role[] = ['follower', 'pre-candidate', 'candidate', 'leader'];
const RELATIONS: readonly TermRelation[] = ['older', 'equal', 'later'];

/** `<role> <relation>`; a `*` stands for every role. */
type CellKey = `${Role | '*'} ${TermRelation}`;
type Impossible = Partial<Record<CellKey, string>>;

const ONE_LEADER: Impossible = { 'leader equal': 'a term has one leader' };
/** For messages that are sent only to the leader of their own term. */
const TO_LEADER_OF_TERM: Impossible = {
  'candidate equal': 'the leader of a term campaigns only in later terms',
  '* later': 'it is sent only to the leader of its term',
};
/**
 * For messages that are sent only to a follower that has responded in the leader's term, which is therefore durable on
 * it.
 */
const TO_ACKNOWLEDGER: Impossible = {
  ...ONE_LEADER,
  'candidate equal': 'a follower in a term campaigns only in later terms',
  '* later': 'it is sent only to nodes that have responded in its term',
};

/** The impossible cases for every message kind. */
const IMPOSSIBLE: Readonly<Record<Message['kind'], Impossible>> = {
  'pre-vote-request': {},
  'pre-vote-reply': {},
  'vote-request': {},
  'vote-reply': {},
  append: ONE_LEADER,
  'append-accepted': TO_LEADER_OF_TERM,
  'append-received': TO_LEADER_OF_TERM,
  'append-rejected': {},
  'install-snapshot': TO_ACKNOWLEDGER,
  'timeout-now': TO_ACKNOWLEDGER,
  heartbeat: ONE_LEADER,
  'heartbeat-reply': {},
};
const KINDS = Object.keys(IMPOSSIBLE) as Message['kind'][];

export class Coverage {
  readonly #shown = new Set<string>();
  readonly #seen = new Set<string>();

  note({ kind, role, relation, isShown }: Delivery): void {
    const cell = cellOf(kind, role, relation);
    this.#seen.add(cell);
    if (isShown) this.#shown.add(cell);
  }

  /** The possible cells that no scenario shows. */
  gaps(): string[] {
    return allCells()
      .filter(({ cell, why }) => why === undefined && !this.#shown.has(cell))
      .map(({ cell }) => cell);
  }

  /** The cells that are listed as impossible, but occurred. */
  contradictions(): string[] {
    return allCells()
      .filter(({ cell, why }) => why !== undefined && this.#seen.has(cell))
      .map(({ cell }) => cell);
  }
}

function allCells(): { readonly cell: string; readonly why: string | undefined }[] {
  return KINDS.flatMap((kind) =>
    ROLES.flatMap((role) => RELATIONS.map((relation) => ({ cell: cellOf(kind, role, relation), why: unfitReason(kind, role, relation) }))),
  );
}

function cellOf(kind: Message['kind'], role: Role, relation: TermRelation): string {
  return `${kind} at a ${role} of ${relation} term`;
}

/** The reason why this case is impossible, or `undefined`. */
function unfitReason(kind: Message['kind'], role: Role, relation: TermRelation): string | undefined {
  const impossible = IMPOSSIBLE[kind];
  return impossible[`${role} ${relation}`] ?? impossible[`* ${relation}`];
}
