// The refusals of a partition that is paused after a restore. All of them leave the key unused.
import { PAUSED_DETAIL } from '#model/pause.js';
import { quoted } from '../accounts/grant-checks.ts';
import type { Decline } from '../vocabulary/accounts.ts';
import type { Refusal } from '../vocabulary/types.ts';
import type { AdmissionDecision } from './admission.ts';
import { answered, refused } from './responses.ts';

/** Clients of every release retry this code, and report its detail. */
export const PAUSED: Refusal = refused({ code: 'OVERLOADED', detail: PAUSED_DETAIL });
export const RESERVED_KEY = answered(refused({ code: 'INVALID', detail: 'this key is reserved for `ledgerline resume`' }));
export const NOT_PAUSED_DETAIL = 'only a paused partition replays transactions';
export const NOT_PAUSED = answered(refused({ code: 'INVALID', detail: NOT_PAUSED_DETAIL }));
export const WOULD_STORE_REFUSAL = notRecorded('the function of `transact` has refused the request, or has written nothing');

/** It has no `decline`, which would tell a client that the key is consumed. */
export function wouldDecline({ reason, leg, account }: Decline): AdmissionDecision {
  return notRecorded(`the write would be declined (${reason}, position ${leg}${account === '' ? '' : `, account ${quoted(account)}`})`);
}

/** The refusal is not final, so it need not wait for the pending transactions on which it may depend. */
function notRecorded(cause: string): AdmissionDecision {
  return answered(refused({ code: 'WOULD_DECLINE', detail: `${cause}; the cluster is paused after a restore, so the key stays unused` }));
}
