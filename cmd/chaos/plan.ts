// Turns the settings of a run into its plan: the faults that its target supports, their schedule, and the command that
// repeats it.
import { VERSION } from '../../rpc/version.ts';
import { usageError } from '../shared/exit.ts';
import { shellLine } from '../shared/shell.ts';
import { FAULTS } from './faults/catalog.ts';
import type { Fault } from './faults/fault.ts';
import { planSchedule, SHORT_RUN_MS } from './faults/schedule.ts';
import type { Run, Step } from './record/run-record.ts';
import type { Controls } from './targets/target.ts';

export interface ChaosSettings extends Omit<Run, 'format' | 'version' | 'schedule' | 'command' | 'hasReaders' | 'omittedFaults'> {
  /** The names of the faults. Default: all that the target supports without root. */
  readonly faults?: readonly string[] | undefined;
  /** The schedule of an earlier run, which replaces `faults`, and the command that planned it. */
  readonly schedule?: readonly Step[] | undefined;
  readonly command?: string | undefined;
}

type Need = Fault['needs'][number];

/** What a run can test besides the nodes. */
const COMPONENTS = ['service', 'gateway', 'archive'] as const;

/** What the user must provide for each entry in a fault's `needs`. */
export const REQUIREMENTS: Readonly<Record<Need, string>> = {
  processes: 'stop and start commands',
  pauses: 'pause and resume commands',
  isolation: 'isolate and rejoin commands',
  network: 'a local cluster',
  clocks: 'a local cluster',
  impairments: 'a local cluster',
  disks: 'a local cluster',
  volumes: 'a local cluster and root, on Linux',
  service: '--service',
  gateway: '--gateway',
  archive: '--archive',
};

export function planRun(settings: ChaosSettings, controls: Controls): Run {
  const { seed, durationMs, rate, workloads, nodes, partitions, isTls, maxUnavailableMs, prefix, external, application } = settings;
  const offered = (Object.keys(controls) as (keyof Controls)[]).filter((name) => controls[name] !== undefined);
  const faults = selectFaults(settings, offered);
  const isEachRequired = settings.faults !== undefined || durationMs >= SHORT_RUN_MS;
  const schedule = settings.schedule ?? planSchedule({ faults, seed, durationMs, isEachRequired });
  const shape = { seed, durationMs, rate, workloads, nodes, partitions, isTls, maxUnavailableMs, prefix, external, application };
  const { hasGateway, hasArchive, uniqueTags } = settings;
  const extras = { ...(hasGateway && { hasGateway }), ...(hasArchive && { hasArchive }), ...(uniqueTags && { uniqueTags }) };
  const coverage = { hasReaders: true, schedule: [...schedule], omittedFaults: omittedFaults({ ...settings, schedule }) };
  return { format: 1, version: VERSION, ...shape, ...extras, ...coverage, command: settings.command ?? commandOf(settings) };
}

/** The faults that the schedule lacks, except those of a component that the run does not have. */
function omittedFaults(settings: ChaosSettings): string[] {
  const absent: Need[] = COMPONENTS.filter((component) => !componentsOf(settings).includes(component));
  const scheduled = namedFaults(settings) ?? [];
  return FAULTS.filter(({ name, needs }) => !scheduled.includes(name) && !needs.some((need) => absent.includes(need))).map(
    ({ name }) => name,
  );
}

function componentsOf({ application, hasGateway, hasArchive }: ChaosSettings): Need[] {
  const isPresent = { service: application?.service !== undefined, gateway: hasGateway, archive: hasArchive };
  return COMPONENTS.filter((component) => isPresent[component]);
}

/** Throws a usage error if a named fault does not exist, or cannot run with these controls. */
export function selectFaults(settings: ChaosSettings, controls: readonly Need[]): Fault[] {
  const offered = [...controls, ...componentsOf(settings)];
  const missingOf = ({ needs }: Fault): Need | undefined => needs.find((need) => !offered.includes(need));
  const names = namedFaults(settings);
  if (names === undefined) return FAULTS.filter((fault) => isDefault(fault) && missingOf(fault) === undefined);
  return names.map((name) => {
    const fault = FAULTS.find((known) => known.name === name);
    if (fault === undefined) throw usageError(`unknown fault '${name}'`, 'run `ledgerline chaos faults` for the list');
    const missing = missingOf(fault);
    if (missing !== undefined) throw usageError(`the fault ${name} needs ${REQUIREMENTS[missing]}`, 'provide that, or omit the fault');
    return fault;
  });
}

/** A default run is the same for every user, so it has no fault that needs root. */
export function isDefault(fault: Fault): boolean {
  return !fault.needs.includes('volumes');
}

export function needsVolumes(settings: ChaosSettings): boolean {
  return FAULTS.some((fault) => fault.needs.includes('volumes') && namedFaults(settings)?.includes(fault.name) === true);
}

function namedFaults({ schedule, faults }: ChaosSettings): string[] | undefined {
  const names = schedule?.flatMap((step) => step.faults.map(({ name }) => name)) ?? faults;
  return names && [...new Set(names)];
}

function commandOf(settings: ChaosSettings): string {
  const { application, external, faults } = settings;
  const flags = {
    seed: settings.seed,
    duration: durationText(settings.durationMs),
    faults: faults?.length === 0 ? 'none' : faults?.join(','),
    workload: settings.workloads.join(','),
    rate: settings.rate,
    'max-unavailable': durationText(settings.maxUnavailableMs),
    ...(external === undefined ? { nodes: settings.nodes } : { url: external.url, commands: external.commandsFile }),
    partitions: external === undefined && settings.partitions > 1 ? settings.partitions : undefined,
    service: application?.service,
    instances: application?.service === undefined ? undefined : application.instances,
    load: application?.load,
    check: application?.check,
    'unique-tag': settings.uniqueTags?.join(','),
  };
  const words = Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)]));
  for (const grant of application?.grants ?? []) words.push('--grant', JSON.stringify(grant));
  if (settings.hasArchive === true) words.push('--archive');
  if (settings.hasGateway === true) words.push('--gateway');
  if (external === undefined && settings.isTls) words.push('--tls');
  return shellLine(['ledgerline', 'chaos', 'run', ...words]);
}

function durationText(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}
