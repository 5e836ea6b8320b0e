// The layout of a run's directory, and the writer of its line-oriented files.
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { jsonLine } from '../../../rpc/formats/printable.ts';

export function runFiles(directory: string) {
  return {
    directory,
    run: join(directory, 'run.json'),
    history: join(directory, 'history.ndjson'),
    /** The directory of additional `*.ndjson` histories, which the user's service and load write. */
    histories: join(directory, 'histories'),
    events: join(directory, 'events.ndjson'),
    /** The deliveries to the webhook receiver. */
    webhooks: join(directory, 'webhooks.ndjson'),
    replicas: join(directory, 'replicas.json'),
    /**
     * The log that a node served, as `ledgerline tail -o ndjson` prints it. A transaction outside the run's prefix has
     * only its `offset` and the `sha256` of its line.
     */
    log: (node: string, partition: number) => join(directory, 'logs', `${node}.${partition}.ndjson`),
    /** The configuration, data and process log of each node of a local cluster. */
    cluster: join(directory, 'cluster'),
    /** The output of the user's commands, and of the gateways. */
    output: join(directory, 'output'),
    /** A control file for each view of the user's service, through which a fault requests a rollback. */
    views: join(directory, 'views'),
    result: join(directory, 'result.json'),
    report: join(directory, 'report.html'),
  };
}

export type RunFiles = ReturnType<typeof runFiles>;

/** Buffered lines are written once they exceed this many characters. */
const FLUSH_CHARACTERS = 32 * 1024;

/** Appends values to a file as lines of JSON. */
export class LineWriter<Line> {
  #descriptor: number | undefined;
  #pending = '';

  constructor(path: string) {
    this.#descriptor = openSync(path, 'a');
  }

  write(line: Line): void {
    this.#pending += `${jsonLine(JSON.stringify(line))}\n`;
    if (this.#pending.length > FLUSH_CHARACTERS) this.flush();
  }

  flush(): void {
    if (this.#descriptor !== undefined) writeFileSync(this.#descriptor, this.#pending);
    this.#pending = '';
  }

  /** Later lines are discarded. */
  close(): void {
    this.flush();
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}
