// Runs a request of the table as the chart's hook and then the init container of the first pod, with a fake API server.
// The release `next` restores the release `old`.
import { mkdir } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { workContextOf } from '../../../../cmd/cli/common/context.ts';
import { prepareRelease } from '../../../../cmd/install/kubernetes/prepare.ts';
import { otherRecords } from '../../../../cmd/install/kubernetes/restore-fencing.ts';
import { restoreVolume } from '../../../../cmd/install/kubernetes/restore-volume.ts';
import { configMapRecord, RECORD_LABELS } from '../../../../cmd/server/bootstrap-record.ts';
import { loadConfig } from '../../../../cmd/server/server-config.ts';
import { describeError } from '../../../../cmd/shared/exit.ts';
import { fakeKubernetes } from '../../../support/kubernetes-api.ts';
import { type EntryPoint, errorText } from './entry-point.ts';
import { DATA, NODE, type World } from './world.ts';

export async function chartEntry(world: World, scope: TestContext): Promise<EntryPoint> {
  const { api, objects } = await fakeKubernetes(scope);
  const name = 'next';
  const store = configMapRecord(api, `${name}-bootstrap`);
  const others = async () => (await otherRecords({ api, name })).map(({ record }) => record);
  const configOf = async (data: string, settings: object) => {
    await world.write('node.yaml', JSON.stringify({ node: { id: NODE, data: world.path(data) }, ...settings }));
    return loadConfig(world.path('node.yaml'), {});
  };
  return {
    supports: ({ from }) => !from.startsWith('/'),
    async reset(data) {
      objects.clear();
      if (data !== undefined) objects.set('configmaps/old-bootstrap', { metadata: { name: 'old-bootstrap', labels: RECORD_LABELS }, data });
    },
    ancestors: async () => objects.get(`configmaps/${name}-bootstrap`)?.data?.ancestors,
    async restore({ from, archive, isDrill, paused, to, until, discard, cluster }, surroundings) {
      const context = { ...surroundings, env: {}, isTerminal: false };
      const output = workContextOf(context);
      const settings = {
        cluster: { places: { first: 1, peer: '127.0.0.1:100{n}', client: '127.0.0.1:200{n}' }, ...cluster },
        archive: archive && { url: archive },
      };
      const value = JSON.stringify({ release: 'old', from, to, until, discard, drill: isDrill, paused });
      await mkdir(world.path(DATA), { recursive: true });
      try {
        // The hook has no volume.
        await prepareRelease({ api, name, domain: 'svc', config: await configOf('hook', settings), ...output }, value);
        await restoreVolume({ config: await configOf(DATA, settings), store, others, addressOf: (claim) => claim, ...output });
        return undefined;
      } catch (error) {
        return errorText(describeError(error));
      }
    },
  };
}
