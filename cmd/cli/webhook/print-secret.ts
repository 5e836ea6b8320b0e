// `ledgerline webhook secret`: prints a new signing secret.

import { newSecret } from '../../feeds/webhook/secrets.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import type { Context } from '../common/context.ts';

export function runSecret(_: object, { streams }: Context): ExitCode {
  streams.out(`${newSecret()}\n`);
  return EXIT.ok;
}
