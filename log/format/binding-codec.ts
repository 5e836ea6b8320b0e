// The bytes of a binding, which the key index and the state store share. See FORMAT.md ("Binding").
import type { Binding } from '../../consensus/ports/binding.ts';
import { fromHex, getUint64, setUint64, toHex, viewOf } from './bytes.ts';

export const BINDING_BYTES = 80;
const DIGEST_AT = 16;
const CLUSTER_AT = 48;

export function encodeBinding({ index, offset, digest, cluster }: Binding): Uint8Array {
  const bytes = new Uint8Array(BINDING_BYTES);
  setUint64(viewOf(bytes), 0, index);
  setUint64(viewOf(bytes), 8, offset);
  bytes.set(digest, DIGEST_AT);
  bytes.set(fromHex(cluster), CLUSTER_AT);
  return bytes;
}

export function decodeBinding(bytes: Uint8Array): Binding {
  return {
    index: getUint64(viewOf(bytes), 0),
    offset: getUint64(viewOf(bytes), 8),
    digest: Uint8Array.from(bytes.subarray(DIGEST_AT, CLUSTER_AT)),
    cluster: toHex(bytes.subarray(CLUSTER_AT, BINDING_BYTES)),
  };
}
