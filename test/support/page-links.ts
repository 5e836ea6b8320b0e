// Finds the relative links of Markdown pages that do not work within a set of files, such as those of a package.
import { dirname, join } from 'node:path';

const withoutCodeBlocks = (page: string): string => page.replace(/^ *```[\s\S]*?^ *```/gm, '');

/** The anchors of the headings, derived as GitHub does. */
export function anchorsOf(page: string): string[] {
  return [...withoutCodeBlocks(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

/** Covers inline links, images and link definitions. A link may name a folder that contains one of `paths`. */
export function deadLinks(paths: readonly string[], read: (path: string) => string): string[] {
  const pages = new Map(paths.filter((path) => path.endsWith('.md')).map((path) => [path, read(path)]));
  const anchors = new Map([...pages].map(([path, text]) => [path, anchorsOf(text)]));
  const works = (from: string, link: string): boolean => {
    const [relative, anchor] = link.split('#');
    const target = relative ? join(dirname(from), relative).replace(/\/$/, '') : from;
    if (anchor !== undefined) return anchors.get(target)?.includes(anchor) === true;
    return paths.includes(target) || paths.some((path) => path.startsWith(`${target}/`));
  };
  return [...pages].flatMap(([path, text]) =>
    [...withoutCodeBlocks(text).matchAll(/(?:\]\(|^\[[^\]\n]+\]: )(?!https?:)([^)\s]+)/gm)]
      .filter(([, link = '']) => !works(path, link))
      .map(([, link]) => `${path} links ${link}`),
  );
}
