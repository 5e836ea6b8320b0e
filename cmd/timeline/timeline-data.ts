// The input of the timeline, and the formatting of its times. All times are in seconds.

export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface FaultSpan extends Span {
  readonly name: string;
  readonly description: string;
  readonly victims: readonly string[];
  /** Its position among the faults that are active at the same time, from 0. */
  readonly row: number;
}

export interface Lane {
  readonly name: string;
  readonly roles: readonly (Span & { readonly role: string; readonly term?: number })[];
  /** The elections that this node won. */
  readonly elections: readonly { readonly at: number; readonly term: number }[];
}

export interface TimelineData {
  /** The left edge of the time axis. Default: 0. */
  readonly start?: number;
  /** The length of the time axis. */
  readonly seconds: number;
  readonly faults: readonly FaultSpan[];
  readonly lanes: readonly Lane[];
  /** Columns of equal length, with one entry per interval. `null` means that nothing was measured. */
  readonly series: {
    readonly time: number[];
    readonly acknowledgedPerSecond: (number | null)[];
    readonly failedPerSecond: (number | null)[];
    readonly p50Ms: (number | null)[];
    readonly p99Ms: (number | null)[];
  };
}

/** Formats an elapsed time as `1:05.3`. */
export function clockText(seconds: number): string {
  const tenths = Math.round(seconds * 10);
  const rest = (tenths % 600) / 10;
  return `${Math.floor(tenths / 600)}:${rest < 10 ? '0' : ''}${rest}`;
}
