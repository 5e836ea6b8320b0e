// Runs a request of the table as `ledgerline restore`, through the parser of the command line.
import { runCommandLine } from '../../../../cmd/cli/command-line.ts';
import { type EntryPoint, errorText, recordFileOf } from './entry-point.ts';
import { DATA, NODE, type World } from './world.ts';

export function commandEntry(world: World, flags: readonly string[] = []): EntryPoint {
  const { file, reset, ancestors } = recordFileOf(world);
  return {
    ...{ reset, ancestors },
    supports: ({ paused }) => paused === undefined,
    async restore({ from, archive, isDrill, to, until, discard = [], cluster }, surroundings) {
      const config = {
        node: { id: NODE, data: world.path(DATA) },
        cluster: { initialMembers: [{ id: NODE, peer: '127.0.0.1:1000', client: '127.0.0.1:2000' }], ...cluster },
        archive: archive && { url: archive },
      };
      await world.write('node.yaml', JSON.stringify(config));
      const words = [
        ...['restore', from, '--config', world.path('node.yaml'), '--output', 'json', ...flags],
        isDrill ? '--drill' : '--replace',
        ...(to === undefined ? [] : ['--to', to]),
        ...(until === undefined ? [] : ['--until', until]),
        ...discard.flatMap((url) => ['--discard', url]),
      ];
      let last = '';
      const err = (text: string): void => {
        last = text;
        surroundings.streams.err(text);
      };
      const env = { LEDGERLINE_BOOTSTRAP_RECORD: file };
      const exit = await runCommandLine(words, { ...surroundings, streams: { ...surroundings.streams, err }, env, isTerminal: false });
      if (exit === 0) return undefined;
      return last.startsWith('{"error"') ? errorText(JSON.parse(last).error) : last;
    },
  };
}
