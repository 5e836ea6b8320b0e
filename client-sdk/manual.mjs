// Copies the manual into the client package while npm packs it, because a service may install only the client. The copy
// has the layout of the server package, so its links work unchanged. It runs in the folder that is being packed.
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const ROOT = dirname(import.meta.dirname);
const TARGET = 'manual';

rmSync(TARGET, { recursive: true, force: true });
if (!process.argv.includes('--remove')) {
  const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  for (const path of ['README.md', 'LICENSE', ...files]) {
    if (path.startsWith('!')) rmSync(join(TARGET, path.slice(1)));
    else if (!path.startsWith('build/')) cpSync(join(ROOT, path), join(TARGET, path), { recursive: true });
  }
}
