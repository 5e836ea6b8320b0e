// Draws the upper part of a timeline: the legend, the faults, and a lane for each node. Elements are reused between
// updates, so that a tooltip stays open while a live timeline advances.
import type { Lane, Span, TimelineData } from './timeline-data.ts';

/** A long run replaces dozens of nodes. Beyond this many lanes, rows are shared. */
const LANES_MAX = 10;
/** The dimensions of fault labels. Labels that would overlap move to additional rows. */
const LABEL = { rowPixels: 19, characterPixels: 6.4, rowsMax: 4 };
const ROLE_NAMES = {
  leader: 'Leader',
  follower: 'Follower',
  candidate: 'Candidate',
  learner: 'Joining',
  unreachable: 'Not responding',
  up: 'Up',
  paused: 'Paused',
  down: 'Down',
};

/** The visible part of the time axis. */
export interface View extends Span {
  readonly widthPixels: number;
  readonly timeText: (seconds: number) => string;
}

/** The description of a `div`. */
interface Box {
  readonly className: string;
  readonly style?: string;
  readonly title?: string;
  readonly content?: string | readonly Box[];
}

export function drawLanes(root: HTMLElement, data: TimelineData, view: View): void {
  const nodes = rowsOf(data.lanes, view).map((row) =>
    laneBox(row.map(({ name }) => name).join(', '), { className: 'track', content: row.flatMap((lane) => barsOf(lane, data, view)) }),
  );
  const faults = data.faults.length === 0 ? [] : [laneBox('Faults', faultTrack(data, view))];
  patch(root, [legendOf(data), { className: 'lanes', content: [...faults, ...nodes] }]);
}

function legendOf({ lanes, faults }: TimelineData): Box {
  const roles = new Set(lanes.flatMap((lane) => lane.roles.map(({ role }) => role)));
  const key = (style: string, name: string): Box => ({
    className: '',
    content: [{ className: `key ${style}` }, { className: 'key-name', content: name }],
  });
  const keys = Object.entries(ROLE_NAMES).flatMap(([role, name]) => (roles.has(role) ? [key(`role ${role}`, name)] : []));
  return { className: 'legend', content: [...keys, ...(faults.length > 0 ? [key('fault', 'Fault')] : []), key('election', 'Elected')] };
}

function laneBox(name: string, track: Box): Box {
  return { className: 'lane', content: [{ className: 'lane-name', title: name, content: name }, track] };
}

function faultTrack({ faults }: TimelineData, view: View): Box {
  const width = view.widthPixels;
  const rowEnds: number[] = [];
  const visible = faults.filter((fault) => isVisible(fault, view));
  const isNamed = visible.reduce((sum, { name }) => sum + name.length * LABEL.characterPixels, 0) < (width * LABEL.rowsMax) / 2;
  const content = visible.flatMap((fault) => {
    const left = shareOf(fault.from, view) * width;
    const free = rowEnds.findIndex((end) => end <= left);
    const row = isNamed ? (free === -1 ? rowEnds.length : free) : fault.row;
    rowEnds[row] = Math.max(shareOf(fault.to, view) * width, left + fault.name.length * LABEL.characterPixels) + 6;
    const style = `top: ${row * LABEL.rowPixels}px`;
    return bar(fault, view, {
      className: 'fault-name',
      title: `${fault.name}: ${fault.description}`,
      style,
      content: isNamed ? fault.name : '',
    });
  });
  return { className: 'track', style: `height: ${Math.max(1, rowEnds.length) * LABEL.rowPixels + 2}px`, content };
}

/** One row for each lane in view. If there are too many, a node shares the row of one that was removed before it. */
function rowsOf(lanes: readonly Lane[], view: View): Lane[][] {
  const visible = lanes.filter(({ roles }) => roles.some((span) => isVisible(span, view)));
  const rows: Lane[][] = [];
  for (const lane of visible) {
    const isFree = (row: readonly Lane[]): boolean => (row.at(-1)?.roles.at(-1)?.to ?? 0) <= (lane.roles[0]?.from ?? 0);
    const row = visible.length > LANES_MAX ? rows.find(isFree) : undefined;
    if (row === undefined) rows.push([lane]);
    else row.push(lane);
  }
  return rows;
}

function barsOf({ name, roles, elections }: Lane, { faults }: TimelineData, view: View): Box[] {
  return [
    ...roles.flatMap(({ role, term, ...span }) =>
      bar(span, view, { className: `role ${role}`, title: `${name}: ${role}${term === undefined ? '' : ` in term ${term}`}` }),
    ),
    ...faults
      .filter(({ victims }) => victims.includes(name))
      .flatMap((fault) => bar(fault, view, { className: 'fault', title: `${fault.name}: ${fault.description}` })),
    ...elections.flatMap(({ at, term }) =>
      bar({ from: at, to: at }, view, { className: 'election', title: `${name} was elected in term ${term}` }),
    ),
  ];
}

/** Positions a box on the time axis. Returns nothing if the span is out of view. */
function bar(span: Span, view: View, box: Box): Box[] {
  if (!isVisible(span, view)) return [];
  const left = shareOf(span.from, view) * 100;
  const width = span.to > span.from ? `width: ${shareOf(span.to, view) * 100 - left}%;` : '';
  return [{ ...box, style: `left: ${left}%; ${width} ${box.style ?? ''}`, title: `${view.timeText(span.from)} ${box.title}` }];
}

function isVisible({ from, to }: Span, view: Span): boolean {
  return to >= view.from && from <= view.to;
}

function shareOf(seconds: number, { from, to }: Span): number {
  return (Math.min(to, Math.max(from, seconds)) - from) / (to - from);
}

/** Makes the children of `parent` match `boxes`. */
function patch(parent: Element, boxes: readonly Box[]): void {
  if (parent.childElementCount === 0) parent.textContent = '';
  while (parent.childElementCount > boxes.length) parent.lastElementChild?.remove();
  for (const [position, { className, style = '', title = '', content = '' }] of boxes.entries()) {
    const element = (parent.children[position] ?? parent.appendChild(document.createElement('div'))) as HTMLElement;
    Object.assign(element, { className, title });
    element.style.cssText = style;
    if (typeof content !== 'string') patch(element, content);
    else if (element.textContent !== content || element.childElementCount > 0) element.textContent = content;
  }
}
