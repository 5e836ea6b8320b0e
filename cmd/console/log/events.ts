// Parses the gateway's server-sent events. `EventSource` is not used, because it cannot send a bearer token.

export interface ServerEvent {
  readonly name: string;
  readonly id: string | undefined;
  readonly data: string;
}

/** Yields the complete events of each chunk. Comments, such as heartbeats, yield an empty list. */
export async function* readEvents(response: Response): AsyncGenerator<ServerEvent[]> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader?.read(); chunk?.done === false; chunk = await reader?.read()) {
    const blocks = (rest + chunk.value).split('\n\n');
    rest = blocks.pop() ?? '';
    yield blocks.map(parseEvent).filter(({ id, data }) => id !== undefined || data !== '');
  }
}

function parseEvent(block: string): ServerEvent {
  const lines = block.split('\n');
  const values = (field: string): string[] =>
    lines.filter((line) => line.startsWith(field)).map((line) => line.slice(field.length).trimStart());
  return { name: values('event:')[0] ?? 'message', id: values('id:')[0], data: values('data:').join('\n') };
}
