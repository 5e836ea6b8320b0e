// Checks that the run tested the error handling of the user's service, and summarizes what the service experienced.
import type { RunResult } from '../record/result.ts';
import { type RunEvent, SERVICE_COUNTS, type ServiceCount } from '../record/run-record.ts';
import { counted, type Findings } from './findings.ts';

const UNKNOWN: readonly ServiceCount[] = ['unknownCommitted', 'unknownUncommitted', 'lateCommit', 'lostResponse', 'unknownOther'];
const WRITES: readonly ServiceCount[] = ['acknowledged', 'rejected', 'interrupted', ...UNKNOWN];
const KEYS_SHOWN_MAX = 3;

export function checkServiceOutcomes(events: readonly RunEvent[], findings: Findings): Pick<RunResult, 'service'> {
  const { counts, abandoned = [] } = events.findLast((event) => event.kind === 'service') ?? {};
  if (counts === undefined) return {};
  const sumOf = (names: readonly ServiceCount[]): number => names.reduce((sum, name) => sum + counts[name], 0);
  const [writes, unknown] = [sumOf(WRITES), sumOf(UNKNOWN)];
  // A site loss tests the service by itself. The verdict then names this check as omitted.
  if (unknown === 0 && events.some(({ kind }) => kind === 'site-loss')) return { service: counts };
  findings.examined('service-outcomes', writes);
  if (writes > 0 && unknown === 0) {
    const reason = `The service made ${counted(writes, 'write')} and met no unknown outcome, so its error handling was not tested`;
    findings.doubt('service-outcomes', `${reason}: omit --faults, or add a fault such as unknown-committed`);
  }
  const lines = Object.entries(SERVICE_COUNTS).map(([name, title]) => `${title}: ${counts[name as ServiceCount].toLocaleString('en-US')}`);
  for (const { key, kind, fault } of abandoned) lines.push(`Abandoned after ${fault}: ${kind} under the key ${JSON.stringify(key)}`);
  findings.describe('service-outcomes', [`${counted(unknown, 'attempt')} at a write had an unknown outcome.`, ...lines].join('\n'));
  return { service: counts };
}

/** A sentence for the summary, or nothing. The verdict is unaffected, because a service can also follow the log. */
export function abandonedWarning(events: readonly RunEvent[]): string {
  const { abandoned = [] } = events.findLast((event) => event.kind === 'service') ?? {};
  if (abandoned.length === 0) return '';
  const keys = abandoned.slice(0, KEYS_SHOWN_MAX).map(({ key, fault }) => `${JSON.stringify(key)} (${fault})`);
  const list = `${keys.join(', ')}${abandoned.length > KEYS_SHOWN_MAX ? ' and others' : ''}`;
  return ` Warning: the service abandoned ${counted(abandoned.length, 'write')} with an unknown outcome: ${list}. It must retry or resolve each key.`;
}
