// Keeps a pasted token for the lifetime of the browser tab, and the current view during a sign-in at a proxy.

const TOKEN = 'ledgerline.token';
const VIEW = 'ledgerline.view';

export function storedToken(): string | null {
  return sessionStorage.getItem(TOKEN);
}

export function storeToken(token: string | null): void {
  if (token === null) sessionStorage.removeItem(TOKEN);
  else sessionStorage.setItem(TOKEN, token);
}

/** The URL's fragment names the view. Servers never receive it, so a sign-in can return without it. */
export function saveView(): void {
  sessionStorage.setItem(VIEW, location.hash);
}

export function restoreView(): void {
  const fragment = sessionStorage.getItem(VIEW);
  sessionStorage.removeItem(VIEW);
  if (fragment && location.hash === '') history.replaceState(null, '', fragment);
}

/** The gateway writes these into the page, because a user who is refused needs them too. */
export function gatewaySettings(): { readonly acceptsTokens: boolean; readonly signOutUrl?: string; readonly isDrill?: true } {
  return JSON.parse(decodeURIComponent(document.body.dataset.settings ?? '{"acceptsTokens":true}'));
}
