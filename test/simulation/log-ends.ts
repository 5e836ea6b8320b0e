// A simulated node reports where its logs end when it opens a stream, and its peers check that for a rollback. As in
// rpc, the report is in the first frame, and the rule is the production one. In a run without rolled-back disks, every
// detected rollback is a violation.

import { RolledBackError } from '../../consensus/node/background/events.ts';
import type { Node } from '../../consensus/node/node.ts';
import type { LogEnds } from '../../consensus/ports/log-ends.ts';
import type { SimProcess } from './process.ts';

const NOTIFY_MS = 1;

interface LogEndReport {
  readonly process: SimProcess;
  readonly incarnation: string;
  readonly ends: LogEnds;
  /** The peers that have checked and accepted the report. */
  readonly acceptedBy: WeakSet<Node>;
}

/** `refuse`: peers reject and notify a rolled-back node. `accuse`: a detected rollback is a violation. */
export type Judging = { readonly kind: 'refuse' | 'accuse'; readonly tell: (error: RolledBackError) => void } | { readonly kind: 'none' };

export class ReportedLogEnds {
  readonly #judging: Judging;
  #runs = 0;
  #report: LogEndReport | undefined;

  constructor(judging: Judging) {
    this.#judging = judging;
  }

  /** Records the log ends of a process that has opened its logs. It reports the same ones until it exits. */
  open(process: SimProcess, node: Node, incarnation: string): void {
    const ends = { run: (++this.#runs).toString(16).padStart(16, '0'), indexes: node.logEnds() };
    this.#report = { process, incarnation, ends, acceptedBy: new WeakSet() };
  }

  /** The log ends of the last process that opened its logs. */
  get ends(): LogEnds | undefined {
    return this.#report?.ends;
  }

  /** Whether `node` accepts messages from this node. If it detects a rollback, it notifies this node. */
  isHeardBy(node: Node | undefined): boolean {
    const judging = this.#judging;
    if (judging.kind === 'none' || node === undefined) return true;
    const report = this.#report;
    if (report?.process.alive !== true) return judging.kind === 'accuse';
    if (report.acceptedBy.has(node)) return true;
    const rollback = node.checkPeerLogs(report, report.ends);
    if (rollback === undefined) {
      report.acceptedBy.add(node);
      return true;
    }
    const { partition, lastIndex, acknowledgedIndex } = rollback;
    const what = `partition ${partition} ends at ${lastIndex}, and ${node.id} remembers ${acknowledgedIndex}`;
    report.process.after(NOTIFY_MS, () => judging.tell(new RolledBackError(what)));
    return judging.kind === 'accuse';
  }
}
