// The messages of Activity.

import { request, response } from './codec-parts.ts';
import { codec, convert, type Field, message, named, nonDefault, repeated } from './description.ts';
import { string, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import type { ActivityInterval, ConnectedClient, RoleChange } from './types/activity.ts';

const UINT32_MAX = 2 ** 32 - 1;

/** Statistics are sent without a range check, so that one odd measurement cannot fail the call. */
const statistic: Field<number> = { ...uint64, encode: (value) => value };
const counter: Field<number> = { ...uint32, encode: (value) => value };
const latencyMs = convert(counter, { decode: (micros) => micros / 1_000, encode: (ms) => Math.min(Math.round(ms * 1_000), UINT32_MAX) });

const roleChange: Field<RoleChange> = message({ at: statistic, partition: counter, role: string, term: statistic });
const interval: Field<ActivityInterval> = message({
  at: statistic,
  acknowledged: counter,
  failed: counter,
  p50Ms: named('p50Micros', latencyMs),
  p99Ms: named('p99Micros', latencyMs),
});
const client: Field<ConnectedClient> = message({
  name: string,
  remote: string,
  who: nonDefault(string),
  role: nonDefault(string),
  onBehalfOf: nonDefault(string),
  connectedAt: statistic,
  certificateExpiresAt: nonDefault(statistic),
  tails: repeated(message({ partition: counter, lag: statistic })),
});

export const activityRequestCodec = codec(v1, 'ActivityRequest', request({ since: uint64 }));
export const { encode: encodeActivityRequest, decode: decodeActivityRequest } = activityRequestCodec;

export const activityResponseCodec = codec(
  v1,
  'ActivityResponse',
  response({
    now: statistic,
    startedAt: statistic,
    roleChanges: repeated(roleChange),
    intervals: repeated(interval),
    clients: repeated(client),
  }),
);
export const { encode: encodeActivityResponse, decode: decodeActivityResponse } = activityResponseCodec;
