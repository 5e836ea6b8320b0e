// The two tenants, and the kinds of checks that the test applies to every entry point. The other files of this folder
// state which check applies to which method or route.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import type { OperationKind } from '#protocol';
import { listOf } from '../../support/account-history.ts';

/** Its accounts begin with `NAME:`, and its keys and hold ids with `NAME/`. */
export interface Tenant {
  readonly name: string;
  /** The balance of `NAME:alice`, and the amount of the hold `NAME/hold`. No request contains it. */
  readonly amount: bigint;
  /** Occurs in its metadata, tags and data, and in one key and one asset. */
  readonly secret: string;
}

export const RED: Tenant = { name: 'red', amount: 731_059_246_813n, secret: 'REDSECRET' };
export const BLUE: Tenant = { name: 'blue', amount: 842_066_357_924n, secret: 'BLUESECRET' };
export const ASSET = 'EUR/2';
/** Both tenants use this tag. */
export const ORDER = { order: '17' };
/** A value date after all transactions. */
export const FUTURE = new Date('2999-01-01T00:00Z');

/** `code` is `OK` or an error code. `text` is everything that the caller received. */
export interface Reply {
  readonly code: string;
  readonly text: string;
}

/** `client` has the credentials of `self`. */
export interface Scene<Client> {
  readonly client: Client;
  readonly self: Tenant;
  readonly other: Tenant;
  readonly admin: Ledgerline;
}

export type Case<Client> = (scene: Scene<Client>) => Promise<void>;

/** The fields of an operation, as the SDK takes them. */
export type Fields = Readonly<Record<string, unknown>>;

export interface Write {
  readonly kind: OperationKind;
  readonly key: string;
  readonly fields: Fields;
}

/** Every right on its own accounts, and `credit` on the shared account `fees`. */
export function grantOf({ name }: Tenant) {
  const own = [`${name}:*`];
  return { name, keyPrefix: `${name}/`, debit: own, credit: [...own, 'fees'], read: own, manage: own, force: own };
}

export async function createTenants(admin: Ledgerline): Promise<void> {
  const accounts = admin.accounts();
  await accounts.open({ id: 'fees', asset: ASSET });
  for (const tenant of [RED, BLUE]) {
    const { name, amount, secret } = tenant;
    await accounts.grant({ key: `grant-${name}`, ...grantOf(tenant) });
    await accounts.open([
      { id: `${name}:bank`, asset: ASSET, min: null },
      { id: `${name}:alice`, asset: ASSET, metadata: { secret } },
      { id: `${name}:shop`, asset: ASSET },
      { id: `${name}:points`, asset: `${secret}/0` },
    ]);
    const deposit = { from: `${name}:bank`, to: `${name}:alice`, amount, data: secret, tags: { ...ORDER, secret } };
    await accounts.transfer({ key: `${name}/paid`, ...deposit });
    await accounts.hold({ key: `${name}/hold`, ...deposit });
  }
  for (const [{ name, secret }, other] of [[RED, BLUE] as const, [BLUE, RED] as const]) {
    // A posting in the other's statement, whose key, data, tags and second balance the other must not see.
    const from = `${name}:alice`;
    await accounts.transfer({ key: `${name}/${secret}`, from, to: `${other.name}:alice`, amount: 0n, data: secret, tags: { secret } });
    // The other's prefix on a hold and a transfer between this tenant's accounts. The prefix alone must not suffice.
    const misfiled = { from, to: `${name}:shop`, amount: 0n };
    await accounts.hold({ key: `${other.name}/misfiled-hold`, ...misfiled });
    await accounts.transfer({ key: `${other.name}/misfiled`, ...misfiled });
  }
}

/** An id that no earlier call has used. */
async function unusedId(prefix: string, admin: Ledgerline): Promise<string> {
  return `${prefix}${await admin.committedOffset()}`;
}

interface OperationCases {
  /** Operations that must commit. */
  readonly own: (self: string, admin: Ledgerline) => Promise<Fields[]>;
  /** Operations that must be FORBIDDEN. */
  readonly foreign: (self: string, other: string) => Fields[];
}

const sale = (self: string) => ({ from: `${self}:bank`, to: `${self}:shop`, amount: 5n });
const foreignMovements = (self: string, other: string): Fields[] => [
  { ...sale(self), from: `${other}:alice` },
  { ...sale(self), from: `${other}:bank` },
  { ...sale(self), from: `${other}:missing`, amount: 0n },
  { ...sale(self), from: `${other}:alice`, upTo: true },
  { ...sale(self), from: 'fees' },
  { ...sale(self), to: `${other}:alice` },
];
const changesHold = (fields: Fields): OperationCases => ({
  async own(self, admin) {
    const key = await unusedId(`${self}/hold-`, admin);
    await admin.accounts().hold({ key, ...sale(self) });
    return [{ hold: key, ...fields }];
  },
  foreign: (self, other) => [`${other}/hold`, `${other}/unused`, `${self}/misfiled-hold`].map((hold) => ({ hold, ...fields })),
});
const adminOnly = (foreign: OperationCases['foreign']): OperationCases => ({ own: async () => [], foreign });

export const OPERATION_CASES: Readonly<Record<OperationKind, OperationCases>> = {
  leg: {
    own: async (self) => [sale(self), { ...sale(self), to: 'fees' }, { ...sale(self), force: true }],
    foreign: (self, other) => [...foreignMovements(self, other), { ...sale(self), from: `${other}:alice`, force: true }],
  },
  hold: {
    own: async (self, admin) => [{ id: await unusedId(`${self}/hold-`, admin), ...sale(self) }],
    foreign: (self, other) => [
      ...foreignMovements(self, other).map((movement) => ({ id: `${self}/unused`, ...movement })),
      ...[`${other}/unused`, `${other}/hold`].map((id) => ({ id, ...sale(self) })),
    ],
  },
  adjust: changesHold({ by: 1n }),
  capture: changesHold({}),
  release: changesHold({}),
  reverse: {
    async own(self, admin) {
      const key = await unusedId(`${self}/sale-`, admin);
      await admin.accounts().transfer({ key, ...sale(self) });
      return [{ of: key }];
    },
    foreign: (self, other) => [{ of: `${other}/paid` }, { of: `${other}/paid`, force: true }, { of: `${self}/misfiled` }],
  },
  open: {
    own: async (self, admin) => [{ id: await unusedId(`${self}:user-`, admin), asset: ASSET }],
    foreign: (_, other) => [`${other}:unused`, `${other}:alice`, 'fees'].map((id) => ({ id, asset: ASSET })),
  },
  update: {
    own: async (self) => [{ id: `${self}:shop`, status: 'open', metadata: { open: true } }],
    foreign: (_, other) => [
      ...[{ status: 'frozen' }, { status: 'closed' }, { max: 0n }, { metadata: {} }].map((change) => ({ id: `${other}:alice`, ...change })),
      { id: 'fees', status: 'closed' },
    ],
  },
  require: {
    own: async (self) => [{ account: `${self}:alice`, balance: { gte: 1n } }],
    foreign: (_, other) => [`${other}:alice`, 'fees'].map((account) => ({ account, balance: { gte: 1n } })),
  },
  closePeriod: adminOnly(() => [{ before: new Date('2020-01-01T00:00Z') }]),
  grant: adminOnly((self, other) => [self, other].map((name) => ({ name, keyPrefix: `${other}/`, debit: ['*'] }))),
  revoke: adminOnly((_, other) => [{ name: other }]),
};

export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part) => {
    if (part?.type === 'Buffer') return Buffer.from(part.data).toString();
    if (part instanceof Uint8Array) return Buffer.from(part).toString();
    return typeof part === 'bigint' ? String(part) : part;
  });
}

function secretsOf({ amount, secret }: Tenant): RegExp {
  return new RegExp(`${amount}|${secret}`);
}

/** Checks the code of a reply, and that it reveals nothing of the other tenant. A refusal must write nothing. */
export async function expectReply(scene: Scene<unknown>, code: string, send: () => Promise<Reply>, what = ''): Promise<Reply> {
  const { admin, other } = scene;
  const offset = code === 'OK' ? undefined : await admin.committedOffset();
  const reply = await send();
  assert.equal(reply.code, code, `${what} gave ${reply.code}, not ${code}: ${reply.text}`);
  assert.doesNotMatch(reply.text, secretsOf(other));
  if (offset !== undefined) assert.equal(await admin.committedOffset(), offset, `${what} was refused, but wrote a transaction`);
  return reply;
}

/** An entry point that submits these operations. Without `hasKey`, the client generates the idempotency key. */
export function writes<Client>(
  kinds: readonly OperationKind[],
  send: (client: Client, write: Write) => Promise<Reply>,
  { hasKey } = { hasKey: true },
): Case<Client> {
  return async (scene) => {
    const { client, self, other, admin } = scene;
    for (const kind of kinds) {
      const expect = (code: string, key: string, fields: Fields) =>
        expectReply(scene, code, () => send(client, { kind, key, fields }), textOf({ kind, key, fields }));
      const { own, foreign } = OPERATION_CASES[kind];
      for (const fields of foreign(self.name, other.name)) await expect('FORBIDDEN', `${self.name}/unused`, fields);
      for (const fields of await own(self.name, admin)) {
        for (const key of hasKey ? ['unused', 'paid'] : []) await expect('FORBIDDEN', `${other.name}/${key}`, fields);
        const since = (await admin.committedOffset()) + 1;
        await expect('OK', `${self.name}/write-${since}`, fields);
        const written = await listOf(admin.accounts().transactions({ since }));
        assert.deepEqual(
          written.map(({ caller, status }) => [caller, status]),
          [[self.name, 'committed']],
        );
      }
    }
  };
}

/**
 * A call that names an account, key or hold of `target`. For the caller itself it must succeed, and show its secrets
 * or `shows`. For the other tenant it is FORBIDDEN.
 */
export function ownOnly<Client>(send: (client: Client, target: string) => Promise<Reply>, shows?: RegExp): Case<Client> {
  return async (scene) => {
    const { client, self, other } = scene;
    assert.match((await expectReply(scene, 'OK', () => send(client, self.name))).text, shows ?? secretsOf(self));
    await expectReply(scene, 'FORBIDDEN', () => send(client, other.name), `the call for ${other.name}`);
  };
}

/** A read of everything. It must show the caller's secrets, and only those. */
export function filtered<Client>(send: (client: Client) => Promise<Reply>): Case<Client> {
  return async (scene) => assert.match((await expectReply(scene, 'OK', () => send(scene.client))).text, secretsOf(scene.self));
}

/** A call that needs no grant. */
export function free<Client>(send: (client: Client) => Promise<Reply>): Case<Client> {
  return async (scene) => void (await expectReply(scene, 'OK', () => send(scene.client)));
}

/** A call that no grant allows. `self` is the name of the caller. */
export function denied<Client>(send: (client: Client, self: string) => Promise<Reply>): Case<Client> {
  return async (scene) => void (await expectReply(scene, 'FORBIDDEN', () => send(scene.client, scene.self.name)));
}

export function all<Client>(...cases: readonly Case<Client>[]): Case<Client> {
  return async (scene) => {
    for (const one of cases) await one(scene);
  };
}

/** The operations of `begin()`, and of the list `operations` over HTTP. */
export const LISTED_KINDS: readonly OperationKind[] = [
  'leg',
  'open',
  'update',
  'hold',
  'adjust',
  'capture',
  'release',
  'reverse',
  'require',
];

/** The name of an operation in the SDK and over HTTP. */
export function publicNameOf(kind: OperationKind): string {
  return kind === 'leg' ? 'transfer' : kind;
}
