// The rows of the job benchmark. The rows of a group share their servers, and run in this order.

export type Group = 'calls' | 'services' | 'large' | 'listing';
export type Peer = 'PostgreSQL' | 'TigerBeetle';

export interface Row {
  /** A number at its end counts the calls in flight. */
  readonly name: string;
  readonly group: Group;
  /** The other systems that have the job. */
  readonly peers: readonly Peer[];
  /** The default number of rounds. */
  readonly rounds: number;
}

const READ = { group: 'calls', peers: ['PostgreSQL', 'TigerBeetle'], rounds: 5 } as const;
const RUN = { peers: [], rounds: 3 } as const;

/** Concurrent calls come first, because they warm up the servers sooner. */
export const ROWS: readonly Row[] = [
  ...['balance-64', 'balance-1', 'lookup-64', 'lookup-1', 'tag-1', 'statement-page-1'].map((name) => ({ ...READ, name })),
  { ...READ, name: 'http-balance-1', peers: [] },
  { ...READ, name: 'transact-64', peers: ['PostgreSQL'] },
  { ...READ, name: 'transact-1', peers: ['PostgreSQL'] },
  { ...RUN, name: 'start-sdk', group: 'services', rounds: 7 },
  { ...RUN, name: 'view-backlog', group: 'services' },
  { ...RUN, name: 'beside-bulk', group: 'services' },
  { ...RUN, name: 'large-export', group: 'large' },
  { ...RUN, name: 'large-resend', group: 'large' },
  { ...RUN, name: 'large-open', group: 'large' },
  { ...RUN, name: 'first-listing', group: 'listing' },
];
