// Runs a request of the table as `deploy init` and `restore.sh`, on a simulated machine whose node is stopped.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { runRestore } from '../../../../cmd/cli/deploy/run-deploy.ts';
import { describeError } from '../../../../cmd/shared/exit.ts';
import { commandInProcess, temporaryDirectory } from '../../../support/processes.ts';
import { TestMachine } from '../../../support/site.ts';
import { type EntryPoint, errorText, recordFileOf } from './entry-point.ts';
import { NODE, type World } from './world.ts';

export async function bundlesEntry(world: World, scope: TestContext): Promise<EntryPoint> {
  const { reset, ancestors } = recordFileOf(world);
  // The cases share these sites, because their certificates are expensive. A drill refuses the site of production.
  const [production, drill] = [await temporaryDirectory(scope), await temporaryDirectory(scope)];
  return {
    ...{ reset, ancestors },
    supports: () => true,
    async restore({ from, archive, isDrill, paused, to, until, discard = [], cluster }, surroundings) {
      const directory = isDrill ? drill : production;
      const [file, out] = [join(directory, 'site.yaml'), join(directory, 'site')];
      const site = {
        hosts: [NODE],
        archive: archive === undefined ? { enabled: false } : { url: archive, keyFile: world.path('archive.key') },
        config: { cluster },
        restore: { from, fenced: !isDrill, drill: isDrill, paused },
      };
      await writeFile(file, JSON.stringify(site));
      const { code, err } = await commandInProcess(['deploy', 'init', file, '--out', out, '--output', 'json']);
      if (code !== 0) return errorText(JSON.parse(err).error);
      const machine = Object.assign(new TestMachine(world.path('root')), { report: surroundings.streams.out });
      const args = { bundle: join(out, NODE), to: to === undefined ? undefined : [to], until, discard: [...discard] };
      return runRestore(args, { ...surroundings, env: {}, isTerminal: false }, machine).then(
        () => undefined,
        (error: unknown) => errorText(describeError(error)),
      );
    },
  };
}
