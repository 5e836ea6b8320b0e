// Which directories lie on a volume that the machine should have mounted, but has not.
import assert from 'node:assert/strict';
import { mkdir, realpath, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findUnmountedVolume } from '../../../../cmd/shared/unmounted-volume.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

/** `@` stands for a directory that has `my volume`, and `link` to it. */
async function find(context: TestContext, path: string, { fstab, mounted = [] }: { fstab: string; mounted?: string[] }) {
  const root = await realpath(await temporaryDirectory(context));
  const placed = (text: string) => text.replaceAll('@', root);
  await mkdir(placed('@/my volume'));
  await symlink('my volume', placed('@/link'));
  const tables = { configured: join(root, 'fstab'), mounted: join(root, 'mounts') };
  await writeFile(tables.configured, placed(`# volumes\n\nUUID=1 / ext4 defaults 0 1\n${fstab}\n`));
  await writeFile(tables.mounted, placed(mounted.map((point) => `/dev/sdb ${point} ext4 rw 0 0\n`).join('')));
  return (await findUnmountedVolume(placed(path), tables))?.replace(root, '@');
}

const VOLUME = '@/my\\040volume';

test('a mount point, and any path below it, is found while its volume is not mounted', async (context) => {
  for (const point of [VOLUME, `${VOLUME}/`, '@/link'])
    for (const path of ['@/my volume', '@/my volume/absent/data', '@/link/data'])
      assert.equal(await find(context, path, { fstab: `  nas:/a\t${point} nfs nofail`, mounted: ['/', '@'] }), '@/my volume');
});

test('other paths, mounted volumes and file systems in memory are not reported', async (context) => {
  const fstab = `/dev/sdb ${VOLUME} ext4 defaults`;
  for (const [path, tables] of [
    ['@/my volume2', { fstab }],
    ['@', { fstab }],
    ['@/my volume', { fstab, mounted: [VOLUME] }],
    ['@/my volume/bound/data', { fstab, mounted: [`${VOLUME}/bound`] }],
    ['@/my volume', { fstab: `#${fstab}` }],
    ['@/my volume', { fstab: `tmpfs ${VOLUME} tmpfs defaults` }],
  ] as [string, Parameters<typeof find>[2]][])
    assert.equal(await find(context, path, tables), undefined, JSON.stringify([path, tables]));
});

test('nothing is reported on a system without these tables', async () => {
  assert.equal(await findUnmountedVolume('/data', { configured: '/absent', mounted: '/absent' }), undefined);
});
