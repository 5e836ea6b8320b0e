// Parses the command-line forms of idempotency keys and locks.
import type { KeyInput, Lock } from '@ledgerline/client';
import { usageError } from '../../shared/exit.ts';

/** Parses a key argument: text, base64, or, with `generated`, the 32 hex digits that a receipt prints. */
export function parseKey(text: string, options: { readonly generated: boolean; readonly base64?: boolean }): KeyInput {
  if (options.base64 === true) {
    if (options.generated) throw usageError('--base64 and --generated are mutually exclusive', 'give one of them');
    const bytes = Buffer.from(text, 'base64');
    if (bytes.toString('base64') !== text) throw usageError(`key '${text}' is not base64`, 'copy it whole, with its padding');
    return { named: bytes };
  }
  if (!options.generated) return { named: text };
  if (!/^[0-9a-f]{32}$/i.test(text)) {
    throw usageError(
      `generated key '${text}' is not 32 hexadecimal digits`,
      'copy it from the key.generated of a receipt or of tail -o json',
    );
  }
  return { generated: Uint8Array.from(Buffer.from(text, 'hex')) };
}

/** Parses `MODE:NAME`. */
export function parseLock(text: string): Lock {
  const colon = text.indexOf(':');
  const mode = text.slice(0, colon);
  const name = text.slice(colon + 1);
  if (colon < 1 || (mode !== 'write' && mode !== 'read' && mode !== 'append')) {
    throw usageError(`lock '${text}' is not MODE:NAME`, 'MODE is write, read or append, e.g. --lock write:account/alice');
  }
  if (name === '') throw usageError(`lock '${text}' has no name`, 'write the name after the colon, e.g. --lock write:account/alice');
  return { mode, name };
}
