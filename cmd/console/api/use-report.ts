// Loads a report. A past report can take minutes, so it is read as events with its progress, and can be cancelled.
import { useContext, useEffect, useState } from 'preact/hooks';
import { ApiError, getJson, request } from './http.ts';
import { type ReportRun, type Resource, useScan, VisitContext } from './use-resource.ts';

/** With `shouldRefresh`, the report is about the present, and is loaded like any other scan. */
export function useReport<T>(path: string, shouldRefresh?: (value: T) => boolean): Resource<T> {
  const [progress, setProgress] = useState<ReportRun['progress']>();
  // A visit discards a past report, whose parts and exports would otherwise still be read as of its old offset.
  const visit = useContext(VisitContext);
  const key = shouldRefresh === undefined ? `${visit} ${path}` : path;
  const [cancelledKey, setCancelledKey] = useState<string>();
  useEffect(() => setCancelledKey(undefined), [key]);
  const isCancelled = cancelledKey === key;
  // Another key aborts the request, which ends the report on the node.
  const resource = useScan<T>(isCancelled ? '' : key, shouldRefresh ?? (() => false), (_, signal) => {
    if (shouldRefresh !== undefined) return getJson(path, signal);
    setProgress(undefined);
    return isCancelled ? new Promise(() => {}) : readReport(path, signal, setProgress);
  });
  if (shouldRefresh !== undefined) return resource;
  return { ...resource, run: { progress, isCancelled, toggle: () => setCancelledKey(isCancelled ? undefined : key) } };
}

export async function readReport<T>(
  path: string,
  signal: AbortSignal | undefined,
  onProgress?: (progress: ReportRun['progress']) => void,
): Promise<T> {
  const response = await request(path, signal, { Accept: 'text/event-stream' });
  // The gateway sends plain JSON if a proxy has changed or removed the Accept header.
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
      if (name === 'progress') onProgress?.(JSON.parse(data));
    }
  }
  throw new Error('the report ended without a result');
}
