// Downloads a file from the gateway. A plain link would not send the bearer token.
import { useState } from 'preact/hooks';
import { ApiError, type ProblemDocument, problemOf, request } from '../api/http.ts';
import { Text } from './text.tsx';

/** The browser must have started to save the file before its URL is revoked. */
const REVOKE_AFTER_MS = 60_000;

const CUT_SHORT: ProblemDocument = {
  status: 0,
  code: 'CUT_SHORT',
  detail: 'The download was cut short, so no file was saved',
  hint: 'Try again',
};

interface Props {
  readonly path: string;
  readonly file: string;
  readonly label: string;
  /** A question that the user must confirm before anything is requested. */
  readonly confirmation?: string;
}

async function fetchFile(path: string): Promise<Blob> {
  const response = await request(path);
  return response.blob().catch((cause: unknown) => {
    throw new ApiError(CUT_SHORT, { cause });
  });
}

export function DownloadButton({ path, file, label, confirmation }: Props) {
  const [state, setState] = useState<'idle' | 'busy' | ProblemDocument>('idle');
  const download = async (): Promise<void> => {
    if (state === 'busy' || (confirmation !== undefined && !confirm(confirmation))) return;
    setState('busy');
    try {
      const href = URL.createObjectURL(await fetchFile(path));
      Object.assign(document.createElement('a'), { href, download: file.replace(/[^\w.-]+/g, '-') }).click();
      setTimeout(() => URL.revokeObjectURL(href), REVOKE_AFTER_MS);
      setState('idle');
    } catch (error) {
      setState(problemOf(error));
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
    </>
  );
}
