// Compares digests without the modules of Node.js, which `consensus` does not use.

export function isSameDigest(left: Uint8Array, right: Uint8Array): boolean {
  let at = 0;
  while (at < left.length && left[at] === right[at]) at++;
  return at === left.length && at === right.length;
}
