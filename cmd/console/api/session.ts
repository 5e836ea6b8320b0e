// Keeps the bearer token for the lifetime of the browser tab, and reports when the gateway rejects it.

const TOKEN = 'ledgerline.token';
/** Dispatched on `window` when the gateway responds with 401. */
export const UNAUTHENTICATED_EVENT = 'ledgerline:unauthenticated';

export function storedToken(): string | null {
  return sessionStorage.getItem(TOKEN);
}

export function storeToken(token: string | null): void {
  if (token === null) sessionStorage.removeItem(TOKEN);
  else sessionStorage.setItem(TOKEN, token);
}
