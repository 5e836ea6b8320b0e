// Validates `replaces`, the keys of the earlier attempts of a write. submit/earlier-attempts.ts resolves them.
import { isResumeKey } from '../../model/pause.ts';
import { latin1 } from '../../protocol/wire.ts';
import type { KeyInput, TransactionInput } from '../api/api.ts';
import { invalid } from '../api/errors.ts';
import { checkList, shown } from './arguments.ts';
import { ENCODED_KEY_TEXT, keyFromJson, withText } from './key-forms.ts';
import { isKeyHandle, type SubmittedKey } from './keys.ts';
import { checkKeyForm } from './suspicious-keys.ts';
import { namedKey } from './transaction-input.ts';

/** Every listed key costs a request to the leader, in each retry too. */
export const REPLACED_KEYS_MAX = 256;
const NUMBERED_ATTEMPT = /^(.*):attempt-(\d+)$/s;

export type ListedKeys = NonNullable<TransactionInput['replaces']>;
export type NamedKey = Extract<KeyInput, { readonly named: unknown }>;

/** A write that replaces earlier attempts. All keys belong to `partition`. */
export interface Replacement {
  readonly partition: number;
  readonly key: KeyInput;
  readonly earlier: readonly NamedKey[];
}

/** Copies the list of the write whose key is `own`. Throws INVALID. */
export function checkReplaces(replaces: ListedKeys, own: SubmittedKey | undefined): Replacement {
  if (checkList(replaces, '`replaces`').length > REPLACED_KEYS_MAX)
    throw invalid(`\`replaces\` has ${replaces.length} keys, at most ${REPLACED_KEYS_MAX} are allowed`);
  if (own === undefined || !('named' in own.handle)) throw invalid('`replaces` needs a `key` of your own, which a later attempt can list');
  const { partition, handle: key } = own;
  const names = new Set(replaces.map((listed, at) => checkListedKey(listed, `\`replaces[${at}]\``, partition)));
  for (const listed of replaces) checkKeyForm(listed);
  const ownName = latin1(Buffer.from(key.named));
  if (names.has(ownName)) throw invalid('`replaces` contains the key of this write: list only the earlier attempts');
  checkComplete(ownName, names);
  return { partition, key, earlier: [...names].map((name) => withText({ named: Buffer.from(name, 'latin1'), partition }) as NamedKey) };
}

/** Returns the bytes of the key as Latin-1. */
function checkListedKey(listed: ListedKeys[number], what: string, partition: number): string {
  const key: KeyInput = isKeyHandle(listed) ? keyFromJson(listed) : { named: listed };
  // An expired generated key resolves to `void` without a record in the log.
  if (!('named' in key)) throw invalid(`${what} is not a named key: a generated key cannot be replaced`);
  if (key.partition !== undefined && key.partition !== partition)
    throw invalid(`${what} is a key of partition ${shown(key.partition)}, so it cannot be replaced in partition ${partition}`);
  const name = latin1(namedKey(key.named, what).bytes);
  if (ENCODED_KEY_TEXT.test(name)) throw invalid(`${what} is only the text of a generated or binary key`);
  if (isResumeKey(name)) throw invalid(`${what} is reserved for \`ledgerline resume\``);
  return name;
}

/** A restore can forget that one attempt replaced another, so the previous attempt does not stand for the others. */
function checkComplete(ownName: string, names: ReadonlySet<string>): void {
  const [, base, ownNumber] = NUMBERED_ATTEMPT.exec(ownName) ?? [];
  if (base === undefined) return;
  const listed = new Set(names.has(base) ? [1] : []);
  for (const name of names) {
    const match = NUMBERED_ATTEMPT.exec(name);
    if (match?.[1] === base) listed.add(Number(match[2]));
  }
  let missing = 1;
  while (listed.has(missing)) missing++;
  if (missing >= Number(ownNumber)) return;
  const text = Buffer.from(base, 'latin1').toString();
  const forms = [...(missing === 1 ? [text] : []), `${text}:attempt-${missing}`];
  throw invalid(`\`replaces\` omits ${forms.map(shown).join(' or ')}: list all earlier attempts`);
}
