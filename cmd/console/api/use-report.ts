// Loads a report. A past report can take minutes, so it is read as events with its progress, and can be cancelled.
import { useEffect, useState } from 'preact/hooks';
import { ApiError, getJson, request } from './http.ts';
import { type ReportRun, type Resource, useScan } from './use-resource.ts';

/** With `shouldRefresh`, the report is about the present, and is loaded like any other scan. */
export function useReport<T>(path: string, shouldRefresh?: (value: T) => boolean): Resource<T> {
  const [progress, setProgress] = useState<ReportRun['progress']>();
  const [cancelledPath, setCancelledPath] = useState<string>();
  useEffect(() => setCancelledPath(undefined), [path]);
  const isCancelled = cancelledPath === path;
  // Another key aborts the request, which ends the report on the node.
  const resource = useScan<T>(isCancelled ? '' : path, shouldRefresh ?? (() => false), (_, signal) => {
    if (shouldRefresh !== undefined) return getJson(path, signal);
    setProgress(undefined);
    return isCancelled ? new Promise(() => {}) : readReport(path, signal, setProgress);
  });
  if (shouldRefresh !== undefined) return resource;
  return { ...resource, run: { progress, isCancelled, toggle: () => setCancelledPath(isCancelled ? undefined : path) } };
}

async function readReport<T>(
  path: string,
  signal: AbortSignal | undefined,
  onProgress: (progress: ReportRun['progress']) => void,
): Promise<T> {
  const response = await request(path, signal, { Accept: 'text/event-stream' });
  // Behind a load balancer, a gateway of an earlier release may respond.
  if (response.body === null || !response.headers.get('content-type')?.startsWith('text/event-stream')) return response.json();
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const events = (rest + chunk.value).split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events) {
      const [, name, data = ''] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
      if (name === 'result') return JSON.parse(data);
      if (name === 'problem') throw new ApiError(JSON.parse(data));
      if (name === 'progress') onProgress(JSON.parse(data));
    }
  }
  throw new Error('the report ended without a result');
}
