// One call of each write of `Accounts`. In this order, all of them succeed on an empty ledger.
import type { Accounts, CallOptions } from '@ledgerline/client';

export const PAYMENT = { from: 'bank', to: 'shop', amount: 5n };

export function accountWrites(accounts: Accounts, options: CallOptions = {}) {
  return {
    open: () =>
      accounts.open(
        ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })),
        options,
      ),
    update: () => accounts.update({ key: 'update', id: 'shop', max: null }, options),
    transfer: () => accounts.transfer({ key: 'transfer', ...PAYMENT }, options),
    hold: () => accounts.hold({ key: 'hold', ...PAYMENT }, options),
    adjust: () => accounts.adjust({ key: 'adjust', hold: 'hold', by: 1n }, options),
    capture: () => accounts.capture({ key: 'capture', hold: 'hold', amount: 1n, keepRest: true }, options),
    release: () => accounts.release({ key: 'release', hold: 'hold' }, options),
    reverse: () => accounts.reverse({ key: 'reverse', of: 'transfer' }, options),
    closePeriod: () => accounts.closePeriod({ key: 'close', before: new Date('2001-01-01') }, options),
    grant: () => accounts.grant({ key: 'grant', name: 'cards', keyPrefix: 'card:', read: ['shop'] }, options),
    revoke: () => accounts.revoke({ key: 'revoke', name: 'cards' }, options),
  };
}

/** The names of the methods of an object and of its class, sorted. */
export function methodsOf(object: object): string[] {
  const names = [...Object.keys(object), ...Object.getOwnPropertyNames(Object.getPrototypeOf(object))];
  return names.filter((name) => name !== 'constructor' && typeof Reflect.get(object, name) === 'function').sort();
}
