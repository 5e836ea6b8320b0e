// The text and JSON forms of an idempotency key. Services derive other keys from the text, so it must never change.
import { isUtf8 } from 'node:buffer';
import { hiddenMethod } from '../../protocol/hidden-method.ts';
import type { KeyInput } from '../api/api.ts';

/** Matches the text of a generated or binary key. The brackets distinguish it from the names that services choose. */
export const ENCODED_KEY_TEXT = /^\[(?:generated:[0-9a-f]{32}|base64:[A-Za-z0-9+/]+=*)\]$/;

function keyText(this: KeyInput): string {
  if (!('named' in this)) return `[generated:${Buffer.from(this.generated).toString('hex')}]`;
  const name = Buffer.from(this.named);
  return isUtf8(name) ? name.toString() : `[base64:${name.toString('base64')}]`;
}

const TO_STRING = hiddenMethod('toString', keyText);

/**
 * Adds a non-enumerable `toString` method to a key that the SDK returns. Idempotent. A class would break the programs
 * that compare a key with an object literal, or store it in a payload.
 */
export function withText(key: KeyInput): KeyInput {
  return Object.defineProperty(key, 'toString', TO_STRING);
}

/** Whether the SDK returned this key, as opposed to the caller building it. */
export function hasText(key: KeyInput): boolean {
  return key.toString === keyText;
}

/** Restores the bytes of a key that went through `JSON.stringify` and `JSON.parse`. Invalid values pass through. */
export function keyFromJson(key: KeyInput): KeyInput {
  const { partition } = key;
  return 'named' in key ? { named: bytesFromJson(key.named), partition } : { generated: bytesFromJson(key.generated), partition };
}

/** The JSON of a Buffer is `{ type: 'Buffer', data: [7] }`, and that of any other Uint8Array is `{ 0: 7 }`. */
function bytesFromJson<T>(value: T): T | Buffer {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || Array.isArray(value)) return value;
  const items = Object.entries(Reflect.get(value, 'type') === 'Buffer' ? Object(Reflect.get(value, 'data')) : value);
  const isBytes = items.every(([index, byte], at) => index === String(at) && typeof byte === 'number' && byte === (byte & 0xff));
  return isBytes && items.length > 0 ? Buffer.from(items.map(([, byte]) => byte as number)) : value;
}
