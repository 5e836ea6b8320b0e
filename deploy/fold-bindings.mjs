// Rewrites the bundle so that V8 can fold the names of Ledgerline's own modules into optimized code. It folds only a
// module's private `const` bindings, and reloads and checks every `var`, function declaration, import and export on
// each use. esbuild emits only the latter kinds. Without the rewrite, batches cost the leader more CPU.
// Plain JavaScript, used by bundle.mjs.
import { basename } from 'node:path';
import { parse } from '@babel/parser';
import { getBindingIdentifiers, traverseFast } from '@babel/types';

/** esbuild precedes the code of each module with its path as a comment. */
const OWN_MODULE = /^ (build|client-sdk\/dist)\//;

/**
 * Takes and returns the text of each chunk, by path. The static imports between esbuild's chunks have no cycles, and
 * own modules read no variable before its declaration.
 */
export function foldBindings(texts) {
  const chunks = new Map([...texts].map(([file, text]) => [`./${basename(file)}`, analyze(file, text)]));
  return new Map([...chunks.values()].map((chunk) => [chunk.file, chunk.program ? rewrite(chunk, chunks) : chunk.text]));
}

/** Finds the top-level declarations of own modules that are never assigned, and those of them that are exported. */
function analyze(file, text) {
  if (!/^\/\/ (build|client-sdk\/dist)\//m.test(text)) return { file, text, exports: [] };
  const { program, comments } = parse(text, { sourceType: 'module', attachComment: false });
  const assigned = assignedNames(program);
  const paths = comments.filter(({ type, loc }) => type === 'CommentLine' && loc.start.column === 0);
  const constants = new Map();
  for (const node of program.body) {
    if (!OWN_MODULE.test(paths.findLast(({ start }) => start < node.start)?.value)) continue;
    const variable = node.declarations?.length === 1 && node.declarations[0].init ? node.declarations[0] : undefined;
    const name = (node.type === 'FunctionDeclaration' ? node : variable)?.id.name;
    if (name !== undefined && !assigned.has(name)) constants.set(name, node);
  }
  const exports = program.body.flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []));
  const isConstant = ({ local, exported }) => constants.has(local.name) && exported.type === 'Identifier';
  return { file, text, program, constants, exports: exports.filter(isConstant) };
}

/** Ignores scopes, so an assignment to a local variable of the same name only prevents a rewrite. */
function assignedNames(program) {
  const [names, declared] = [new Set(), new Set()];
  traverseFast(program, (node) => {
    // A repeated `var` declaration is an assignment.
    if (node.kind === 'var') for (const name in getBindingIdentifiers(node)) (declared.has(name) ? names : declared).add(name);
    const isAssignment = /^(AssignmentExpression|ForInStatement|ForOfStatement)$/.test(node.type);
    const target = isAssignment ? node.left : node.type === 'UpdateExpression' && node.argument;
    if (target && target.type !== 'VariableDeclaration') for (const name in getBindingIdentifiers(target)) names.add(name);
  });
  return names;
}

/** Copies imports and exports to and from private constants. Functions move to the top, as hoisting would do. */
function rewrite({ text, program, constants, exports }, chunks) {
  const [head, tail, edits] = [[], [], []];
  for (const { source, specifiers } of program.body.filter(({ type }) => type === 'ImportDeclaration')) {
    for (const { start, end, imported, local } of specifiers) {
      if (!chunks.get(source.value)?.exports.some(({ exported }) => exported.name === imported?.name)) continue;
      edits.push({ start, end, replacement: `${imported.name} as ${local.name}$in` });
      head.push(`const ${local.name} = ${local.name}$in;\n`);
    }
  }
  for (const [name, { type, kind, start, end }] of constants) {
    if (kind === 'var') edits.push({ start, end: start + kind.length, replacement: 'const' });
    if (type !== 'FunctionDeclaration') continue;
    edits.push({ start, end, replacement: '' });
    head.push(`const ${name} = ${text.slice(start, end)};\n`);
  }
  for (const { start, end, local, exported } of exports) {
    edits.push({ start, end, replacement: `${exported.name}$out as ${exported.name}` });
    tail.push(`const ${exported.name}$out = ${local.name};\n`);
  }
  let at = program.body[0].start;
  const parts = [text.slice(0, at), ...head];
  for (const { start, end, replacement } of edits.sort((one, other) => one.start - other.start)) {
    parts.push(text.slice(at, start), replacement);
    at = end;
  }
  return [...parts, text.slice(at), ...tail].join('');
}
