// Tracks who is signed in. Only `v1/caller` decides that: the refusal of another request merely causes a check.
import { useEffect, useState } from 'preact/hooks';
import type { Caller } from './caller.ts';
import { ABORT_GRACE_MS, isRefusal, type ProblemDocument, problemOf, REFUSED_EVENT, readProblem, send } from './http.ts';
import { gatewaySettings, saveView, storedToken, storeToken } from './session.ts';

/** Tabs share a proxy's cookie, so the user can change without any request being refused. */
const CHECK_MS = 3_000;
/** A request that takes longer is abandoned, so that a dead connection cannot stop the checks. */
const TIMEOUT_MS = 15_000;

export interface Refusal {
  /** `anonymous`: no token was sent. `rejected`: a proxy's token is invalid. `denied`: no rule admits the user. */
  readonly state: 'anonymous' | 'ended' | 'rejected' | 'denied';
  readonly problem: ProblemDocument;
}

export type Session =
  | Refusal
  | { readonly state: 'active'; readonly caller: Caller }
  | { readonly state: 'unknown'; readonly problem?: ProblemDocument }
  | { readonly state: 'signing-out' };

export function useSession() {
  const [session, setSession] = useState<Session>({ state: 'unknown' });
  const { state } = session;
  useEffect(() => {
    if (state === 'signing-out') return;
    const abort = new AbortController();
    let isChecking = false;
    const check = async (): Promise<void> => {
      if (isChecking) return;
      isChecking = true;
      const next = await readSession();
      isChecking = false;
      // An outage of the gateway or the issuer does not change a known state.
      if (!abort.signal.aborted && (next.state !== 'unknown' || state === 'unknown')) setSession(next);
    };
    if (state === 'unknown') void check();
    for (const event of [REFUSED_EVENT, 'focus', 'visibilitychange']) addEventListener(event, check, { signal: abort.signal });
    // A refused tab does not poll, because the gateway audits and limits failed authentications.
    const timer = state === 'active' || state === 'unknown' ? setInterval(() => document.hidden || check(), CHECK_MS) : undefined;
    return () => {
      abort.abort();
      clearInterval(timer);
    };
  }, [state]);
  const signOut = async (): Promise<void> => {
    // Closing the views aborts their requests, whose responses could otherwise set the proxy's cookie again.
    setSession({ state: 'signing-out' });
    storeToken(null);
    const next = await readSession();
    const { signOutUrl } = gatewaySettings();
    if (next.state === 'anonymous' || signOutUrl === undefined) setSession(next);
    else setTimeout(() => location.replace(signOutUrl), ABORT_GRACE_MS);
  };
  return { session, signOut, restart: () => setSession({ state: 'unknown' }) };
}

/** Reloads the page, so that the proxy starts its sign-in. */
export async function signInAgain({ problem }: Refusal): Promise<void> {
  saveView();
  const { signOutUrl } = gatewaySettings();
  // A proxy passes an expired token for as long as its cookie is valid, so the cookie must be removed first.
  if (!isFromProxy(problem) && signOutUrl !== undefined) {
    if (new URL(signOutUrl, location.href).origin !== location.origin) return location.assign(signOutUrl);
    // After a failure, the reloaded page offers the same button.
    await send(signOutUrl, AbortSignal.timeout(TIMEOUT_MS)).catch(() => undefined);
  }
  location.reload();
}

export function isFromProxy({ code }: ProblemDocument): boolean {
  return code !== 'UNAUTHENTICATED' && code !== 'FORBIDDEN';
}

/** Discards a pasted token that is refused, because a certificate or a proxy may identify the user without it. */
async function readSession(): Promise<Session> {
  const token = storedToken();
  try {
    const response = await send('v1/caller', AbortSignal.timeout(TIMEOUT_MS));
    if (response.ok) return { state: 'active', caller: await response.json() };
    const problem = await readProblem(response);
    if (!isRefusal(problem) || problem.code === 'WRONG_ORIGIN' || token !== storedToken()) return { state: 'unknown', problem };
    if (token === null) return { state: stateAfter(problem), problem };
    storeToken(null);
    return readSession();
  } catch (error) {
    return { state: 'unknown', problem: problemOf(error) };
  }
}

/** Every 401 of the gateway has the same code, so its detail selects the page. */
function stateAfter(problem: ProblemDocument): Refusal['state'] {
  if (isFromProxy(problem) || problem.detail.startsWith('the token expired')) return 'ended';
  if (problem.status === 403) return 'denied';
  return /\b(token|algorithm)\b/.test(problem.detail) ? 'rejected' : 'anonymous';
}
