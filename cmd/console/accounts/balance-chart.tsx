// Charts the balance of an account over time. Only the coordinates are floating-point: the readout is exact.

import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import { useTimeZone } from '../api/caller.ts';
import { amountText, parseAsset, timeText } from '../ui/format.ts';
import { Amount, ZonedTime } from '../ui/values.tsx';
import type { History } from './history.ts';

const HEIGHT_PIXELS = 200;
const AXIS_FONT = '12px Inter, system-ui, sans-serif';
const DAY_SECONDS = 86_400;

export function BalanceChart({ history, asset }: { readonly history: History; readonly asset: string }) {
  const { isSampled } = history;
  // The library draws nothing for several points that all have the same time, such as the legs of one payment.
  const points = history.points[0]?.timestamp === history.points.at(-1)?.timestamp ? history.points.slice(-1) : history.points;
  const root = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(null);
  const timeZone = useTimeZone();
  const [hovered, setHovered] = useState<number>();
  useEffect(() => {
    const element = root.current;
    if (element === null) return;
    const plot = new uPlot(chartOptions({ width: element.clientWidth, isSampled, timeZone, onHover: setHovered }), [[], []], element);
    chart.current = plot;
    const size = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: HEIGHT_PIXELS }));
    size.observe(element);
    const theme = new MutationObserver(() => plot.redraw());
    theme.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    return () => {
      size.disconnect();
      theme.disconnect();
      plot.destroy();
    };
  }, [isSampled]);
  useEffect(() => {
    const scale = 10 ** parseAsset(asset).decimals;
    chart.current?.setData([points.map(({ timestamp }) => timestamp / 1000), points.map(({ balance }) => Number(balance) / scale)]);
  }, [history]);
  const shown = points[hovered ?? points.length - 1];
  const ends = [points[0], points.at(-1)].flatMap((point) =>
    point ? `${amountText(point.balance, asset)} at ${timeText(point.timestamp, timeZone)}` : [],
  );
  return (
    <div class="card-body chart">
      <p class="readout">
        {shown !== undefined && (
          <span>
            <Amount units={shown.balance} asset={asset} />{' '}
            <span class="muted">
              at <ZonedTime at={shown.timestamp} />
            </span>
          </span>
        )}
        {isSampled && <span class="muted">Sampled at {points.length} times. Narrow the dates for more detail.</span>}
      </p>
      <div ref={root} role="img" aria-label={`The balance, from ${ends.join(' to ')}`} />
    </div>
  );
}

interface ChartSettings {
  readonly width: number;
  readonly isSampled: boolean;
  readonly timeZone: TimeZone;
  readonly onHover: (at?: number) => void;
}

function chartOptions({ width, isSampled, timeZone, onHover }: ChartSettings): uPlot.Options {
  const colour =
    (name: string, alpha = '') =>
    () =>
      getComputedStyle(document.documentElement).getPropertyValue(name).trim() + alpha;
  const axis = { stroke: colour('--muted'), font: AXIS_FONT, ticks: { show: false } };
  const stepped = isSampled ? undefined : uPlot.paths.stepped?.({ align: 1 });
  const timeLabel = (seconds: number, step: number): string =>
    timeText(seconds * 1000, timeZone).slice(
      step >= DAY_SECONDS ? 0 : step >= 60 ? 5 : 11,
      step >= DAY_SECONDS ? 10 : step >= 60 ? 16 : 19,
    );
  return {
    width,
    height: HEIGHT_PIXELS,
    padding: [8, 40, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    // This only places the ticks, and the library takes no fixed offset.
    tzDate: (seconds) => uPlot.tzDate(new Date(seconds * 1000), timeZone.name.includes('/') ? timeZone.name : 'Etc/UTC'),
    scales: {
      x: { range: timeRange },
      y: { range: (_, min, max) => uPlot.rangeNum(Math.min(0, min), Math.max(0, max), 0.1, true) },
    },
    axes: [
      {
        ...axis,
        size: 28,
        space: 120,
        grid: { show: false },
        values: (_, ticks, _axis, _space, step) => ticks.map((tick) => (Number.isInteger(tick) ? timeLabel(tick, step) : '')),
      },
      {
        ...axis,
        size: (_, labels) => 16 + 7.5 * Math.max(0, ...(labels ?? []).map(({ length }) => length)),
        grid: { stroke: colour('--line'), width: 1 },
        values: (_, ticks) => ticks.map(tickText),
      },
    ],
    series: [
      {},
      {
        stroke: colour('--accent'),
        fill: colour('--accent', '18'),
        width: 1.5,
        points: { size: 6, fill: colour('--accent') },
        ...(stepped && { paths: stepped }),
      },
    ],
    hooks: { setCursor: [({ cursor }) => onHover(cursor.idx ?? undefined)] },
  };
}

/** Centres a single point, and spans at least two seconds, so that the axis has labels. */
function timeRange({ data: [times] }: uPlot, min: number, max: number): [number, number] {
  if (times.length === 1) return [min - 2 * DAY_SECONDS, min + 2 * DAY_SECONDS];
  return max - min < 2 ? [min - 1, max + 1] : [min, max];
}

function tickText(value: number): string {
  const notation = Math.abs(value) >= 1e15 ? 'scientific' : Math.abs(value) >= 1e6 ? 'compact' : 'standard';
  return value
    .toLocaleString('en', { notation, maximumSignificantDigits: 6, signDisplay: 'negative' } as Intl.NumberFormatOptions)
    .replace('-', '−');
}
