// What an instance has seen of a NATS stream, across its leases and connections. It detects a loss of acknowledged
// messages, and remembers the last event of each partition, because a work queue deletes it.

/** A new leader reports a lower sequence until it has applied its log. After this long, the messages are lost. */
const LAG_MS_MAX = 30_000;

export interface StreamState {
  /** The time of its creation, which distinguishes it from an earlier stream of the same name. */
  readonly created: string;
  /** Its last sequence. Deleting messages does not lower it. */
  readonly sequence: number;
  readonly isReplicated: boolean;
}

export interface StoredEvent extends Pick<StreamState, 'created' | 'sequence'> {
  readonly generation: string;
  readonly body: Buffer;
}

export interface LossReports {
  /** Whether the stream has acknowledged events to any instance, and the checkpoints rely on them. */
  isContinued(): Promise<boolean>;
  /** Takes the first lost sequence, and whether this instance has seen that message stored. */
  lost(loss: { readonly sequence: number; readonly isWitnessed: boolean }): void;
  acknowledged(generation: string): void;
  /** The sequence that an instance has last saved for this stream, or 0 if the checkpoints do not rely on it. */
  savedSequence(): Promise<number>;
  saveSequence(sequence: number): Promise<void>;
  /** Rejects while a loss is not recorded. No write may follow, because it would hide the loss from a successor. */
  flush(): Promise<void>;
}

export class StreamHistory {
  readonly #reports: LossReports;
  readonly #events = new Map<number, StoredEvent>();
  /** The highest sequence since the last loss, and when the last read began. */
  #seen = { created: '', sequence: 0, atMs: Number.POSITIVE_INFINITY };
  #behindSinceMs: number | undefined;
  /** The state that showed the last loss. A request that began before that report proves nothing after it. */
  #loss: StreamState | undefined;
  /** The sequence that this instance has last loaded or saved. */
  #saved: number | undefined;
  /** Whether only an earlier instance has seen the highest sequence. */
  #isInherited = false;

  constructor(reports: LossReports) {
    this.#reports = reports;
  }

  /** Every read of the state goes through this, because later writes raise the sequence and hide a loss. */
  async read<State extends StreamState>(readState: () => Promise<State>): Promise<State> {
    if (this.#saved === undefined) this.#inherit(await this.#reports.savedSequence());
    const [seen, loss, atMs] = [this.#seen, this.#loss, Date.now()];
    let state = await readState();
    const isEmptied =
      state.sequence === 0 && (seen.sequence > 0 || (loss?.created !== state.created && (await this.#reports.isContinued())));
    // The response may be stale, or another instance may have stored the first events since.
    if (isEmptied) state = await readState();
    const { created, sequence, isReplicated } = state;
    // NATS 2.9 can change the creation time of an intact stream, but only to that of an earlier restart.
    const isNew = seen.sequence > 0 && created !== seen.created && Date.parse(created) >= seen.atMs;
    const isBehind = sequence < seen.sequence;
    for (const [partition, event] of this.#events) if (isBehind && event.sequence > sequence) this.#events.delete(partition);
    this.#behindSinceMs = isBehind ? (this.#behindSinceMs ?? atMs) : undefined;
    const isLagging = isReplicated && atMs - (this.#behindSinceMs ?? atMs) < LAG_MS_MAX;
    const isLost = isNew || (isEmptied && sequence === 0) || (isBehind && !isLagging);
    if (this.#loss === loss && isLost) this.#report(state, isNew ? 1 : sequence + 1);
    else if (this.#loss === loss) this.#seen = { created, sequence: Math.max(this.#seen.sequence, sequence), atMs };
    this.#isInherited &&= this.isBehind(state);
    await this.#reports.flush();
    return state;
  }

  #inherit(sequence: number): void {
    if (this.#saved !== undefined) return;
    this.#saved = sequence;
    this.#seen = { ...this.#seen, sequence };
    this.#isInherited = sequence > 0;
  }

  /** Lets a later instance detect a loss while none runs. A lower sequence is saved only after its loss. */
  async save(): Promise<void> {
    const { sequence } = this.#seen;
    if (this.#saved === undefined || sequence === this.#saved) return;
    await this.#reports.flush();
    await this.#reports.saveSequence(sequence);
    this.#saved = sequence;
  }

  /** Whether a higher sequence was seen. A write could then replace a message whose loss is not reported yet. */
  isBehind({ sequence }: StreamState): boolean {
    return sequence < this.#seen.sequence;
  }

  /** Runs a write once every loss is recorded. */
  async write(generation: string, write: () => Promise<number>): Promise<number> {
    await this.#reports.flush();
    const count = await write();
    this.#reports.acknowledged(generation);
    return count;
  }

  /** Notes the last event that the stream has stored for a partition. */
  remember(partition: number, event: StoredEvent): void {
    this.#events.set(partition, event);
    if (event.created === this.#seen.created) this.#seen = { ...this.#seen, sequence: Math.max(this.#seen.sequence, event.sequence) };
  }

  /** Another instance may have stored later ones. */
  lastEvent(partition: number, generation: string, { created, sequence }: StreamState): StoredEvent | undefined {
    const event = this.#events.get(partition);
    return event?.generation === generation && event.created === created && event.sequence <= sequence ? event : undefined;
  }

  #report(state: StreamState, sequence: number): void {
    this.#reports.lost({ sequence, isWitnessed: this.#seen.sequence > 0 && !this.#isInherited });
    this.#loss = { ...state };
    this.#seen = { created: state.created, sequence: state.sequence, atMs: Date.now() };
    this.#behindSinceMs = undefined;
  }
}
