// Copies the manual into build/site-pages, from which VitePress builds the site. It follows the links from the README,
// and turns each linked source file into a page, because the site has no repository to link to.
import { cpSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, relative } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');
export const PAGES = join(ROOT, 'build', 'site-pages');
/** A fenced block is matched first, so that the links in it stay text. */
const LINKS = /^```[\s\S]*?^```$|\[([^\]]*)\]\((?!https?:|#)([^)#\s]+)(#[^)]*)?\)|^(\[[^\]]+\]: )(?!https?:|#)([^#\s]+)/gm;

const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const isImage = (path) => extname(path) === '.png';

function pageOf(path) {
  if (isImage(path)) return path;
  return path.endsWith('.md') ? path.replace(/(^|\/)README\.md$/, '$1index.md') : `${path}.source.md`;
}

export function writePages() {
  rmSync(PAGES, { recursive: true, force: true });
  const paths = new Set(['README.md']);
  for (const path of paths) {
    const target = join(PAGES, pageOf(path));
    mkdirSync(dirname(target), { recursive: true });
    if (isImage(path)) cpSync(join(ROOT, path), target);
    else if (path.endsWith('.md')) writeFileSync(target, withSiteLinks(path, paths));
    else writeFileSync(target, `---\nsearch: false\n---\n\n# \`${path}\`\n\n\`\`\`\`${extname(path).slice(1)}\n${read(path)}\`\`\`\`\n`);
  }
  // Each page becomes a module that imports Vue.
  symlinkSync(join(import.meta.dirname, 'node_modules'), join(PAGES, 'node_modules'));
}

/** Adds the linked files to `paths`. A link to a folder becomes text. */
function withSiteLinks(path, paths) {
  const text = read(path).replace(/^<!--.*-->\n/gm, '');
  return text.replace(LINKS, (whole, label, inline, anchor = '', definition, defined) => {
    if ((inline ?? defined) === undefined) return whole;
    const linked = join(dirname(path), inline ?? defined);
    if (statSync(join(ROOT, linked)).isDirectory()) return `${label} (\`${linked}\`)`;
    paths.add(linked);
    const link = `./${relative(dirname(path), pageOf(linked))}`;
    return definition === undefined ? `[${label}](${link}${anchor})` : `${definition}${link}`;
  });
}

/** One group for each heading of the manual's index, with the pages that are first linked below it. */
export function sidebar() {
  const listed = new Set();
  const groups = read('docs/README.md')
    .split(/^## /m)
    .slice(1)
    .filter((section) => !section.startsWith('Common questions'))
    .map((section) => {
      const paths = [...section.matchAll(/\]\(([^)#]+\.md)\)/g)].map(([, link]) => join('docs', link));
      const items = paths
        .filter((path) => !listed.has(path) && listed.add(path))
        .map((path) => ({ text: /^# (.*)/m.exec(read(path))[1].replaceAll('`', ''), link: `/${pageOf(path)}` }));
      return { text: section.split('\n', 1)[0], collapsed: true, items };
    });
  return groups.filter(({ items }) => items.length > 0);
}
