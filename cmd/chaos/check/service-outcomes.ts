// Checks that the run tested the error handling of the user's service, and summarizes what the service experienced.
import type { RunResult } from '../record/result.ts';
import { type RunEvent, SERVICE_COUNTS, type ServiceCount } from '../record/run-record.ts';
import { counted, type Findings } from './findings.ts';

const UNKNOWN: readonly ServiceCount[] = ['unknownCommitted', 'unknownUncommitted', 'lateCommit', 'lostResponse', 'unknownOther'];
const WRITES: readonly ServiceCount[] = ['acknowledged', 'rejected', 'interrupted', ...UNKNOWN];

export function checkServiceOutcomes(events: readonly RunEvent[], findings: Findings): Pick<RunResult, 'service'> {
  const counts = events.findLast((event) => event.kind === 'service')?.counts;
  if (counts === undefined) return {};
  const sumOf = (names: readonly ServiceCount[]): number => names.reduce((sum, name) => sum + counts[name], 0);
  const [writes, unknown] = [sumOf(WRITES), sumOf(UNKNOWN)];
  findings.examined('service-outcomes', writes);
  if (writes > 0 && unknown === 0) {
    const reason = `The service made ${counted(writes, 'write')} and met no unknown outcome, so its error handling was not tested`;
    findings.doubt('service-outcomes', `${reason}: omit --faults, or add a fault such as unknown-committed`);
  }
  const lines = Object.entries(SERVICE_COUNTS).map(([name, title]) => `${title}: ${counts[name as ServiceCount].toLocaleString('en-US')}`);
  findings.describe('service-outcomes', [`${counted(unknown, 'attempt')} at a write had an unknown outcome.`, ...lines].join('\n'));
  return { service: counts };
}
