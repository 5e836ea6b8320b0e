// Removes secrets from text that leaves this program: private keys, and credentials in URLs, headers and settings.
// Besides the collector's credentials these are values that were pasted into the wrong setting.

const GONE = '(left out)';

/** JSON within JSON has a backslash before each quote. */
const QUOTE = String.raw`(?:\\*["'])?`;
const ASSIGNED = String.raw`${QUOTE}\s*[:=]\s*${QUOTE}`;
/** Excludes quotes and backslashes, so that redacted JSON stays valid. */
const VALUE = String.raw`(?!\(left out\))[^\s"'\\,;&}]+`;

const SECRETS: readonly (readonly [RegExp, string])[] = [
  // Truncated text has no END line.
  [/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[^"]*?(?:-----END [A-Z0-9 ]*-----|(?=\\*")|$)/g, GONE],
  // The same without its first line: every DER key begins like this in base64.
  [/\bMI[A-Za-z0-9+/]{40,}=*/g, GONE],
  // An unescaped password may contain `@` or `/`.
  [/\b([a-z][a-z0-9+.-]*:\/\/)(?:[^\s/"'@:]*:[^\s"]*|[^\s/"']*)@/gi, `$1${GONE}@`],
  // Any parameter of an HTTP URL may be a credential, whatever its name.
  [/\b(https?:\/\/(?:\(left out\)@)?[^\s"\\?#]*[?#])(?!\(left out\))[^\s"\\]+/gi, `$1${GONE}`],
  [new RegExp(String.raw`([?&][\w.-]*(?:key|auth|sig|signature|credentials?|pwd)=)${VALUE}`, 'gi'), `$1${GONE}`],
  [new RegExp(`(authorization${ASSIGNED})(?:[a-z]+(?: |%20))?${VALUE}`, 'gi'), `$1${GONE}`],
  [new RegExp(String.raw`\b(Bearer(?: |%20))${VALUE}`, 'g'), `$1${GONE}`],
  [new RegExp(`((?:password|passphrase|passwd|secret|token|(?:api|access|license)[-_]?key)${ASSIGNED})${VALUE}`, 'gi'), `$1${GONE}`],
];

/** For arbitrary text, in which secrets can only be recognized by their form. */
export function redacted(text: string): string {
  return SECRETS.reduce((rest, [secret, instead]) => rest.replace(secret, instead), text);
}

/** For the URL of a collector: keeps scheme, host, port and the standard path. Some vendors put a token in the path. */
export function redactedUrl(text: string): string {
  if (!/^[a-z]+:\/\//i.test(text) || !URL.canParse(text)) return GONE;
  const { protocol, username, password, host, pathname, search, hash } = new URL(text);
  // A `/`, `?` or `#` in a password makes the parser take its beginning for the host.
  if (`${pathname}${search}${hash}`.includes('@')) return `${protocol}//${GONE}`;
  const path = ['', '/', '/v1/traces'].includes(pathname) ? pathname : `/${GONE}`;
  return `${protocol}//${username + password === '' ? '' : `${GONE}@`}${host}${path}${search + hash === '' ? '' : `?${GONE}`}`;
}
