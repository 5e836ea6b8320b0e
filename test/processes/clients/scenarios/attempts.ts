// A new attempt that lists the earlier ones in `replaces`.
import { LEG, PAY, POSITIVE, RESET_AFTER_COMMIT, type Scenario, UNFUNDED } from './scenario.ts';

const attempt = (key: string, replaces: string[]) => ({ ...PAY, key, args: { ...LEG, replaces } });

export const REPLACED_ATTEMPTS: Scenario = {
  name: 'replaced-attempts',
  steps: [
    { ...PAY, key: '@1', args: UNFUNDED, error: { kind: 'Declined', hint: /replaces/ } },
    { ...attempt('@3', ['@1', '@2']), faults: [RESET_AFTER_COMMIT], value: { duplicate: true } },
    { ...attempt('@2', ['@1']), error: { kind: 'Voided' } },
    {
      ...attempt('@4', ['@1', '@2', '@3']),
      attemptsMax: 1,
      error: { kind: 'AlreadyPaid', code: 'ALREADY_PAID', key: '@4', paidKey: '@3', offset: POSITIVE, retryable: false },
    },
  ],
};
