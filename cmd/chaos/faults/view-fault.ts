// The fault that makes the views of the user's service apply a batch twice. The SDK's part is in forced-rollback.ts.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROLLBACK_SUFFIX } from '@ledgerline/client/internal';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Fault } from './fault.ts';
import { listed } from './node-steps.ts';
import { hasMessages, MESSAGE_WAIT_MS, waitFor } from './traffic-steps.ts';

/** How long a service that reads the log has to start a view, and further views have to follow the first rollback. */
const VIEW_WAIT_MS = 3_000;

export const ROLL_BACK_VIEW: Fault = {
  name: 'roll-back-view',
  summary: 'Rolls back a database transaction of each view of your service just before its commit, so that `apply` runs again.',
  proof: 'The SDK confirms the rollback of a batch for which it had called `apply`.',
  needs: ['service'],
  holdMs: [0, 0],
  overheadMs: 1_000,
  async inject(context) {
    const directory = defined(context.viewsDirectory, 'the directory of the views');
    const findViews = (): string[] => readdirSync(directory).map((name) => join(directory, name));
    if (await hasMessages(context, 'event')) await waitFor(context, () => findViews().length > 0, VIEW_WAIT_MS);
    const views = findViews();
    if (views.length === 0) return undefined;
    const isRolledBack = (view: string): boolean => !existsSync(view + ROLLBACK_SUFFIX);
    try {
      for (const view of views) writeFileSync(view + ROLLBACK_SUFFIX, '');
      // A view may follow only transactions that the service writes when it starts.
      if (!(await waitFor(context, () => views.some(isRolledBack), MESSAGE_WAIT_MS))) return undefined;
      context.begin({ victims: [], description: 'rolled back a batch of each active view' });
      await waitFor(context, () => views.every(isRolledBack), VIEW_WAIT_MS);
      const results = views.map((view) => `${readFileSync(view, 'utf8')} ${isRolledBack(view) ? 'rolled back a batch' : 'was idle'}`);
      const count = views.filter(isRolledBack).length;
      return { tookEffect: true, evidence: listed(results), shouldRepeat: () => findViews().length > count };
    } finally {
      for (const view of views) rmSync(view + ROLLBACK_SUFFIX, { force: true });
    }
  },
};
