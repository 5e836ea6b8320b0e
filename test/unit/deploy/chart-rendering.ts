// Renders the chart with Helm, and reads the pods of the result as a kubelet does.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import type { Container, PodSpec, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { parseAllDocuments } from 'yaml';

/** Any Kubernetes object, including custom resources, which have no published types. */
export type Manifest = ReturnType<typeof JSON.parse>;

export function helm(args: readonly string[], values: object): string {
  const flags = ['--namespace=payments', '--kube-version=1.30.0', '--values=-'];
  return execFileSync('helm', [...args, 'deploy/chart', ...flags], { input: JSON.stringify(values), encoding: 'utf8', stdio: 'pipe' });
}

export function render(values: object, release = 'ledger', ...flags: string[]): Manifest[] {
  return parseAllDocuments(helm(['template', ...flags, release], values)).flatMap((document) => {
    assert.deepEqual(document.errors, []);
    return document.toJS() ?? [];
  });
}

export const idOf = ({ kind, metadata }: Manifest): string => `${kind}/${metadata.name}`;

export function find(manifests: readonly Manifest[], id: string): Manifest {
  return manifests.find((manifest) => idOf(manifest) === id) ?? assert.fail(`${id} is not rendered`);
}

export interface RenderedPod {
  /** The kind and name of the workload. */
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly spec: PodSpec;
  /** Includes the init containers. */
  readonly containers: readonly Container[];
}

export function podsOf(manifests: readonly Manifest[]): RenderedPod[] {
  return manifests.flatMap((manifest) => {
    const workload = manifest.spec?.jobTemplate ?? manifest;
    const { metadata, spec }: PodTemplateSpec = manifest.kind === 'Pod' ? manifest : (workload.spec?.template ?? {});
    if (spec === undefined) return [];
    return { id: idOf(manifest), labels: metadata?.labels ?? {}, spec, containers: [...(spec.initContainers ?? []), ...spec.containers] };
  });
}

/** The variables of a workload's first container in the pod with this name, except those from other objects. */
export function environmentOf(workload: Manifest, podName = ''): Record<string, string> {
  const env: Record<string, string> = {};
  for (const { name, value, valueFrom } of podsOf([workload])[0]?.spec.containers[0]?.env ?? []) {
    if (valueFrom?.fieldRef?.fieldPath === 'metadata.name') env[name] = podName;
    if (value !== undefined) env[name] = value.replace(/\$\((\w+)\)/g, (whole, other: string) => env[other] ?? whole);
  }
  return env;
}
