// The settings of `make site`. The pages are plain Markdown with GitHub's anchors, so HTML and Vue's syntax are text.
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { withMermaid } from 'vitepress-plugin-mermaid';
import { PAGES, sidebar, writePages } from '../pages.mjs';

writePages();

// biome-ignore lint/style/noDefaultExport: VitePress reads the default export.
export default withMermaid({
  title: 'Ledgerline',
  description: 'A replicated double-entry ledger',
  srcDir: PAGES,
  outDir: join(PAGES, '..', 'site'),
  cacheDir: join(PAGES, '..', 'site-cache'),
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: slug },
    config(markdown) {
      const render = markdown.renderer.rules.code_inline;
      markdown.renderer.rules.code_inline = (...parts) => render(...parts).replace('<code', '<code v-pre');
    },
  },
  themeConfig: {
    nav: [{ text: 'Manual', link: '/docs/' }],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local' },
  },
});
