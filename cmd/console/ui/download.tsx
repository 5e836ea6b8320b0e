// Saves a file that the gateway sends or the console writes. A plain link would not send the bearer token.

import { useRef, useState } from 'preact/hooks';
import { ApiError, type ProblemDocument, problemOf, request } from '../api/http.ts';
import { countText } from './format.ts';
import { Text } from './text.tsx';

/** The browser must have started to save the file before its URL is revoked. */
const REVOKE_AFTER_MS = 60_000;

const CUT_SHORT: ProblemDocument = {
  status: 0,
  code: 'CUT_SHORT',
  detail: 'The download was cut short, so no file was saved',
  hint: 'Try again',
};

/** In characters, which can take four bytes each. File systems allow 255 bytes. */
const NAME_LENGTH_MAX = 60;

interface Props {
  /** The path of the file at the gateway, or a function that yields its parts. */
  readonly source: string | ((signal: AbortSignal) => AsyncIterable<string | Uint8Array>);
  readonly file: string;
  readonly label: string;
  /** A question that the user must confirm before anything is requested. */
  readonly confirmation?: string;
}

async function fetchFile(path: string, signal: AbortSignal, onBytes: (bytes: number) => void): Promise<Blob> {
  const { body, headers } = await request(path, signal);
  let bytes = 0;
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      bytes += chunk.length;
      onBytes(bytes);
      controller.enqueue(chunk);
    },
  });
  return new Response(body?.pipeThrough(counter), { headers }).blob().catch((cause: unknown) => {
    throw new ApiError(CUT_SHORT, { cause });
  });
}

async function joinParts(parts: AsyncIterable<string | Uint8Array>, onBytes: (bytes: number) => void): Promise<Blob> {
  const all: Uint8Array<ArrayBuffer>[] = [];
  const encoder = new TextEncoder();
  let bytes = 0;
  for await (const part of parts) {
    const encoded = typeof part === 'string' ? encoder.encode(part) : new Uint8Array(part);
    all.push(encoded);
    bytes += encoded.length;
    onBytes(bytes);
  }
  return new Blob(all);
}

/** Keeps the letters of every script, and replaces what is invisible or special to a file system. */
function safeName(file: string): string {
  const dot = file.lastIndexOf('.');
  const stem = file.slice(0, dot).replace(/[\p{C}\p{Z}\\/:*?"<>|%~]+/gu, '-');
  return [...stem].slice(0, NAME_LENGTH_MAX).join('') + file.slice(dot);
}

export function DownloadButton({ source, file, label, confirmation }: Props) {
  const [state, setState] = useState<'idle' | 'busy' | ProblemDocument>('idle');
  const [bytes, setBytes] = useState(0);
  const abort = useRef<AbortController | undefined>(undefined);
  const download = async (): Promise<void> => {
    if (state === 'busy' || (confirmation !== undefined && !confirm(confirmation))) return;
    setState('busy');
    setBytes(0);
    abort.current = new AbortController();
    const { signal } = abort.current;
    try {
      const blob = await (typeof source === 'string' ? fetchFile(source, signal, setBytes) : joinParts(source(signal), setBytes));
      const href = URL.createObjectURL(blob);
      Object.assign(document.createElement('a'), { href, download: safeName(file) }).click();
      setTimeout(() => URL.revokeObjectURL(href), REVOKE_AFTER_MS);
      setState('idle');
    } catch (error) {
      setState(signal.aborted ? 'idle' : problemOf(error));
    }
  };
  return (
    <>
      {typeof state === 'object' && (
        <span class="failure" role="alert">
          <Text value={[state.detail, state.hint].filter(Boolean).join(': ')} />
        </span>
      )}
      <button type="button" aria-disabled={state === 'busy'} onClick={download}>
        <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
          <path d="M8 2v8M4.5 7 8 10.5 11.5 7M3 13.5h10" />
        </svg>
        {state === 'busy' ? 'Downloading…' : label}
      </button>
      {state === 'busy' && bytes > 0 && <span class="muted">{countText(Math.ceil(bytes / 1000))} kB</span>}
      {state === 'busy' && (
        <button type="button" onClick={() => abort.current?.abort()}>
          Cancel
        </button>
      )}
    </>
  );
}
