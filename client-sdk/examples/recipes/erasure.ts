// The code of docs/recipes/erasure.md: encrypts personal data with a key per person, which erasure deletes.
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';

/** A durable table outside the ledger, with one row per person. */
export interface KeyStore {
  /** Inserts the row atomically, unless one exists. It must not overwrite a key or a tombstone. */
  insert(person: string, secret: Uint8Array): Promise<void>;
  get(person: string): Promise<Uint8Array | 'erased' | undefined>;
  /** Replaces the key with a permanent tombstone, which it inserts if there is no row. */
  erase(person: string): Promise<void>;
}

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

const hmac = (key: Uint8Array, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** Equal arguments give equal bytes. The nonce depends on the text too, so two texts do not share one. */
export function encrypt(secret: Uint8Array, id: string, text: string): Buffer {
  const nonce = hmac(hmac(secret, 'nonce'), JSON.stringify([id, text])).subarray(0, NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', hmac(secret, 'cipher'), nonce).setAAD(Buffer.from(id));
  return Buffer.concat([nonce, cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);
}

/** Throws if the data was modified, or belongs to another person or payment. */
export function decrypt(secret: Uint8Array, id: string, data: Uint8Array): string {
  const nonce = data.subarray(0, NONCE_BYTES);
  const decipher = createDecipheriv('aes-256-gcm', hmac(secret, 'cipher'), nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.from(id)).setAuthTag(data.subarray(-TAG_BYTES));
  return Buffer.concat([decipher.update(data.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString();
}

/** `person` is a random id. This is the only function that creates a key. */
export async function register(ledger: Ledgerline, keys: KeyStore, person: string): Promise<void> {
  await keys.insert(person, randomBytes(32));
  await ledger.accounts().open({ id: `wallets:${person}`, asset: 'EUR/2' });
}

async function secretOf(keys: KeyStore, person: string): Promise<Uint8Array | 'erased'> {
  const secret = await keys.get(person);
  if (secret === undefined) throw new Error(`${person} has no key: register the person, or restore the key store`);
  return secret;
}

export interface Payment {
  /** A random id. */
  readonly id: string;
  readonly person: string;
  readonly amount: bigint;
  /** The personal data, such as a delivery address. Every retry must pass the same text. */
  readonly details: string;
}

/** If it rejects, call it again. `cancelled` means that the person was erased before the payment committed. */
export async function pay(ledger: Ledgerline, keys: KeyStore, { id, person, amount, details }: Payment, prefix = '') {
  const key = `${prefix}pay:${id}`;
  const secret = await secretOf(keys, person);
  if (secret === 'erased') {
    // The request cannot be rebuilt. Get the result of an earlier attempt, or prevent it from ever committing.
    const result = await ledger.resolve(key, { partition: ledger.accounts().partition });
    if (result.kind === 'committed') return 'paid';
    return result.declined === undefined ? 'cancelled' : 'declined';
  }
  try {
    const data = encrypt(secret, id, details);
    await ledger.accounts().transfer({ key, type: 'pay.v1', from: `wallets:${person}`, to: 'shop', amount, data });
    return 'paid';
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return 'declined';
    if (LedgerlineError.is(error) && error.code === 'VOID') return 'cancelled';
    throw error;
  }
}

/** Decrypts the `data` of a committed payment. Returns `undefined` after erasure. */
export async function detailsOf(keys: KeyStore, { id, person }: Pick<Payment, 'id' | 'person'>, data: Uint8Array) {
  const secret = await secretOf(keys, person);
  return secret === 'erased' ? undefined : decrypt(secret, id, data);
}
