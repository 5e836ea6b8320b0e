// Draws a timeline in the browser, for the chaos report and the console: lanes, and charts of throughput and latency.
// They share one time axis, so zooming a chart zooms everything.
import uPlot from 'uplot';
import { drawLanes } from './lanes.ts';
import { clockText, type Span, type TimelineData } from './timeline-data.ts';

/** The space to the left and right of the time axis. The style sheet gives the lanes the same margins. */
const MARGIN_PIXELS = { left: 80, right: 16 };
const CHART_PIXELS = 170;
const TICK_LABEL_PIXELS = 56;

export interface TimelineOptions {
  /** Formats a time for the axis and the tooltips. Default: as elapsed time. */
  readonly timeText?: (seconds: number) => string;
  /** The legend's name for writes that were not acknowledged. */
  readonly failedLabel?: string;
}

export interface Timeline {
  /** Replaces the data. A zoomed range stays in place until it leaves the time axis. */
  update(data: TimelineData): void;
  /** Removes the elements and listeners. */
  close(): void;
}

interface ChartKind {
  readonly title: string;
  readonly scale: uPlot.Scale;
  readonly lines: readonly { readonly label: string; readonly color: string; readonly column: keyof TimelineData['series'] }[];
}

/** What a chart needs from its timeline. */
interface Host {
  readonly root: HTMLElement;
  readonly timeText: (seconds: number) => string;
  data(): TimelineData;
  shown(): Span;
  zoom(range: Span): void;
}

export function drawTimeline(root: HTMLElement, initial: TimelineData, options: TimelineOptions = {}): Timeline {
  const { timeText = clockText, failedLabel = 'Refused or unknown' } = options;
  let data = initial;
  let zoomed: Span | undefined;
  const shown = (): Span => zoomed ?? { from: data.start ?? 0, to: (data.start ?? 0) + data.seconds };
  const zoom = (range: Span | undefined): void => {
    zoomed = range;
    redraw();
  };
  root.classList.add('timeline');
  root.style.setProperty('--axis', `${MARGIN_PIXELS.left}px`);
  const lanes = child(root, '');
  const charts = chartKinds(failedLabel).map((kind) => {
    child(root, 'chart-title').textContent = kind.title;
    const chart = new uPlot(chartOptions(kind, { root, timeText, data: () => data, shown, zoom }), [], child(root, 'chart'));
    return { kind, chart };
  });
  const redraw = (): void => {
    const width = root.clientWidth;
    drawLanes(lanes, data, { ...shown(), timeText, widthPixels: width - MARGIN_PIXELS.left - MARGIN_PIXELS.right });
    for (const { kind, chart } of charts) {
      if (chart.width !== width) chart.setSize({ width, height: CHART_PIXELS });
      chart.setData([data.series.time, ...kind.lines.map(({ column }) => data.series[column])]);
    }
  };
  redraw();

  // A canvas does not follow the style sheet, so it is redrawn when the theme changes.
  const closing = new AbortController();
  const { signal } = closing;
  const theme = new MutationObserver(redraw);
  theme.observe(document.documentElement, { attributeFilter: ['data-theme'] });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw, { signal });
  window.addEventListener('resize', redraw, { signal });
  root.addEventListener('dblclick', () => zoom(undefined), { signal });
  return {
    update(next) {
      data = next;
      zoom(zoomed !== undefined && zoomed.to > (data.start ?? 0) ? zoomed : undefined);
    },
    close() {
      closing.abort();
      theme.disconnect();
      for (const { chart } of charts) chart.destroy();
      root.replaceChildren();
    },
  };
}

function chartKinds(failedLabel: string): ChartKind[] {
  return [
    {
      title: 'Writes per second',
      scale: { range: (_, __, max) => [0, max * 1.1 || 1] },
      lines: [
        { label: 'Acknowledged', color: '--good', column: 'acknowledgedPerSecond' },
        { label: failedLabel, color: '--bad', column: 'failedPerSecond' },
      ],
    },
    {
      title: 'Latency of acknowledged writes, in milliseconds',
      scale: { distr: 3, range: (_, min, max) => (max > 0 ? uPlot.rangeLog(min, max * 1.01, 10, true) : [1, 100]) },
      lines: [
        { label: 'Median', color: '--leader', column: 'p50Ms' },
        { label: '99th percentile', color: '--fault', column: 'p99Ms' },
      ],
    },
  ];
}

function chartOptions({ scale, lines }: ChartKind, { root, timeText, data, shown, zoom }: Host): uPlot.Options {
  const colorOf = (variable: string): string => getComputedStyle(root).getPropertyValue(variable);
  const axis: uPlot.Axis = {
    stroke: () => colorOf('--muted'),
    grid: { stroke: () => colorOf('--line'), width: 1 },
    ticks: { show: false },
  };
  const shadeFaults = (chart: uPlot): void => {
    const { left, top, width, height } = chart.bbox;
    const pixelOf = (seconds: number): number => Math.min(left + width, Math.max(left, chart.valToPos(seconds, 'x', true)));
    chart.ctx.save();
    chart.ctx.fillStyle = colorOf('--shade');
    for (const { from, to, row } of data().faults)
      if (row === 0) chart.ctx.fillRect(pixelOf(from), top, pixelOf(to) - pixelOf(from), height);
    chart.ctx.restore();
  };
  const zoomToSelection = (chart: uPlot): void => {
    const { left, width } = chart.select;
    chart.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
    if (width > 0) zoom({ from: chart.posToVal(left, 'x'), to: chart.posToVal(left + width, 'x') });
  };
  // A logarithmic axis has grid lines only at the powers of ten.
  const majorTicks: uPlot.Axis.Filter = (_, ticks) =>
    ticks.map((tick) => (scale.distr === 3 && !Number.isInteger(Math.log10(tick)) ? null : tick));
  const series = lines.map(
    ({ label, color }): uPlot.Series => ({
      label,
      stroke: () => colorOf(color),
      width: 1.5,
      points: { show: false, size: 4, fill: () => colorOf(color), filter: isolatedPoints },
      value: (_, value) => (value === null ? '–' : Number(value.toPrecision(3))),
    }),
  );
  return {
    width: root.clientWidth,
    height: CHART_PIXELS,
    padding: [8, MARGIN_PIXELS.right, 0, 0],
    // The charts share the cursor, but only the chart under the pointer handles a selection.
    cursor: { sync: { key: 'timeline', filters: { pub: (type) => type === 'mousemove' } }, y: false, drag: { setScale: false } },
    legend: { markers: { stroke: (_, position) => `var(${lines[position - 1]?.color})`, width: 1.5 } },
    scales: { x: { time: false, range: () => [shown().from, shown().to] }, y: scale },
    series: [{ label: 'Time', value: (_, seconds) => (seconds === null ? '–' : timeText(seconds)) }, ...series],
    axes: [
      {
        ...axis,
        size: 28,
        space: 80,
        incrs: [0.1, 0.5, 1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600],
        values: (chart, ticks) => ticks.map((tick) => (isClipped(chart, tick) ? null : timeText(tick))),
      },
      { ...axis, size: MARGIN_PIXELS.left, filter: majorTicks, grid: { ...axis.grid, filter: majorTicks } },
    ],
    hooks: { drawClear: [shadeFaults], setSelect: [zoomToSelection] },
  };
}

/** Whether the label of a tick would extend beyond the right edge of the chart. */
function isClipped(chart: uPlot, tick: number): boolean {
  return MARGIN_PIXELS.left + chart.valToPos(tick, 'x') + TICK_LABEL_PIXELS / 2 > chart.width;
}

/** A value without neighbours has no line, so it is drawn as a point. */
function isolatedPoints(chart: uPlot, series: number): number[] {
  const values = Array.from(chart.data[series] ?? [], (value) => value ?? null);
  return values.flatMap((value, at) => (value !== null && (values[at - 1] ?? values[at + 1] ?? null) === null ? [at] : []));
}

function child(parent: HTMLElement, className: string): HTMLElement {
  return parent.appendChild(Object.assign(document.createElement('div'), { className }));
}
