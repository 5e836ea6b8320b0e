// The codec of the clock reports in Describe.
import type { ledgerline } from '#gen/client.js';
import { decodedUint } from './codec-parts.ts';
import type { ClockDifference, ClockStatus, TimeAhead } from './types/clocks.ts';
import { checkUint, checkUint32 } from './wire.ts';

type Fields = Pick<ledgerline.client.v1.DescribeResponse.$Properties, 'clockDifferences' | 'timesAhead'>;

/** `clocks` is `undefined` if there is nothing to report. The message is then encoded as in earlier versions. */
export function clockFields(clocks: ClockStatus | undefined): Fields {
  if (clocks === undefined) return {};
  return { clockDifferences: clocks.differences.map(differenceFields), timesAhead: clocks.ahead.map(aheadFields) };
}

function differenceFields({ node, aheadMs, than }: ClockDifference): ledgerline.client.v1.ClockDifference.$Properties {
  const amount = aheadMs >= 0 ? { aheadMs: checkUint(aheadMs, 'ahead_ms') } : { lateMs: checkUint(-aheadMs, 'late_ms') };
  return { node, ...amount, than: than ?? '' };
}

function aheadFields({ partition, aheadMs, until }: TimeAhead): ledgerline.client.v1.TimeAhead.$Properties {
  return { partition: checkUint32(partition, 'partition'), aheadMs: checkUint(aheadMs, 'ahead_ms'), until: checkUint(until, 'until') };
}

export function clocksOf({ clockDifferences, timesAhead }: Fields): ClockStatus | undefined {
  const differences = (clockDifferences ?? []).map(differenceOf);
  const ahead = (timesAhead ?? []).map(aheadOf);
  return differences.length === 0 && ahead.length === 0 ? undefined : { differences, ahead };
}

function differenceOf({ node, aheadMs, lateMs, than }: ledgerline.client.v1.ClockDifference.$Properties): ClockDifference {
  return {
    node: node ?? '',
    aheadMs: decodedUint(aheadMs ?? 0, 'ahead_ms') - decodedUint(lateMs ?? 0, 'late_ms'),
    than: than || undefined,
  };
}

function aheadOf({ partition, aheadMs, until }: ledgerline.client.v1.TimeAhead.$Properties): TimeAhead {
  return { partition: partition ?? 0, aheadMs: decodedUint(aheadMs ?? 0, 'ahead_ms'), until: decodedUint(until ?? 0, 'until') };
}
