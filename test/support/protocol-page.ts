// The test vectors and the sample code of docs/reference/encodings.md.
import assert from 'node:assert/strict';
import { readPage } from './page.ts';

const PAGE = readPage('docs/reference/encodings.md');

export const CONTENT_VECTORS = [...PAGE.matchAll(/^submitted (\w+)\ncanonical (\w+)\nhash +(\w+)$/gm)].map(
  ([, submitted = '', canonical = '', hash = '']) => ({ submitted, canonical, hash }),
);
export const REQUEST_VECTORS = [...PAGE.matchAll(/^([0-9a-f]{32}) (\[.*\])$/gm)].map(([, hash = '', json = '']) => ({ hash, json }));
export const ANNOTATED_REQUEST_HASH = /has the hash `(\w+)`/.exec(PAGE)?.[1];
export const PYTHON_REQUEST_HASH = /```python\n([^`]+)```/.exec(PAGE)?.[1] ?? assert.fail('the page has no Python code');

assert.ok(CONTENT_VECTORS.length >= 5 && REQUEST_VECTORS.length >= 7, 'the page has its test vectors');
