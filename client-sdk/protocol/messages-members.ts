// The messages of a membership change as domain types. The other messages are in messages.ts.

import type { ClientHello, ServerHello } from './hello.ts';
import type { WireRefusal } from './messages.ts';
import type { IntendedSet } from './types/members.ts';

export interface WireNewMember {
  readonly id: string;
  readonly peerAddress: string;
  readonly clientAddress: string;
}

/** The server's `MembersChange`. */
export type WireMembersChange =
  | ({ readonly kind: 'add' } & WireNewMember)
  | ({ readonly kind: 'update' } & WireNewMember)
  | { readonly kind: 'promote'; readonly id: string }
  | { readonly kind: 'remove'; readonly id: string; readonly force: boolean }
  | { readonly kind: 'replace'; readonly id: string; readonly by: WireNewMember };

export interface ChangeMembersRequest {
  readonly hello: ClientHello | undefined;
  readonly change: WireMembersChange;
}

/** The codes of the server's `MembersRefusal`. */
export type WireMembersRefusalCode =
  | 'CHANGE_UNDER_WAY'
  | 'NO_QUORUM'
  | 'UNKNOWN_MEMBER'
  | 'ALREADY_A_MEMBER'
  | 'ID_USED'
  | 'LAST_VOTER'
  | 'TOO_MANY_MEMBERS'
  | 'UNREACHABLE'
  | 'ALREADY_FORMED';

/** A rejected change, which had no effect. `detail` has the reason and the next step. */
export interface WireMembersRefusal {
  readonly kind: 'members-refused';
  readonly code: WireMembersRefusalCode;
  readonly detail: string;
}

export type ChangeMembersAnswer =
  | { readonly kind: 'members-changed'; readonly changed: boolean; readonly intended: IntendedSet }
  | WireMembersRefusal
  | WireRefusal;

export interface ChangeMembersResponse {
  readonly hello: ServerHello | undefined;
  readonly answer: ChangeMembersAnswer;
}
