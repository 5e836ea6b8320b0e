// The idempotency key whose void ends the pause of a restored partition (docs/internals/restores.md).

/** Whether this is the resume key of any cluster. */
export function isResumeKey(key: string): boolean {
  return /^ledgerline:resume:[0-9a-f]{32}$/.test(key);
}
