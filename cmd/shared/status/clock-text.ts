// The clock warnings of `ledgerline status`, one sentence each.
import type { ClockDifference, ClockStatus, TimeAhead } from '@ledgerline/client';
import { timeAmount } from '../units.ts';

export function clockWarnings({ differences, ahead }: ClockStatus): string[] {
  return [...differences.map(differenceText), ...ahead.map(aheadText)];
}

function differenceText({ node, aheadMs, than }: ClockDifference): string {
  const amount = timeAmount(Math.abs(aheadMs));
  if (than === undefined) {
    return `${node}: its clock is ${amount} ${aheadMs > 0 ? 'ahead' : 'behind'}: set up NTP on that machine (see timedatectl)`;
  }
  return `${node}, ${than}: their clocks differ by ${amount}, and there is no third node to decide which is right: set up NTP on both machines (see timedatectl)`;
}

function aheadText({ partition, aheadMs, until }: TimeAhead): string {
  const time = new Date(until).toISOString();
  return `partition ${partition}: its last transaction has the time ${time}, ${timeAmount(aheadMs)} ahead: a clock was wrong. Until then, new transactions get the same timestamp`;
}
