// Generates the SDK reference from the declarations of every public entry point. It throws if an export or one of its
// members has no doc comment.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Node, type TSPropertySignature, traverseFast } from '@babel/types';
import { type Declaration, DeclarationFile, variantsOf } from './declarations.ts';
import { blocks, COLUMNS, codeBlock, definition, item, link, paragraphs, wrapped } from './markdown.ts';

/** The sections in order, each with a pattern for the `path name` of its declarations. The last match applies. */
const SECTIONS: readonly (readonly [string, RegExp])[] = [
  ['Client', /./],
  ['Accounts', /account/],
  [
    'Transactions',
    /open-transaction| (Lock|Delta|Key|Lookup|Resolve)\w*$| (TransactionInput|RetryInput|SubmitReceipt|CommittedTransaction)$/,
  ],
  ['Transaction functions', /transact\./],
  ['Reading the log', /tail| ReadOptions/],
  ['Key-value state', / (State\w+|ReadAt|PartitionState)$/],
  ['Payloads', /payload/],
  ['Views and consumers', /derive/],
  ['Stores', /store/],
  ['Inclusion proofs', /receipt/],
  ['Snapshots and log entries', / (\w*Snapshot\w*|NodeVerdicts|LogEntry|FetchOptions|EntriesOptions)$/],
  ['Cluster administration', /members|upgrade|clocks|fitness|activity| (Cluster\w+|NodeStatus|StorageStatus|ArchiveStatus|Leadership\w+)$/],
  ['Metrics and traces', /events|tracing/],
  ['Errors', /error| (\w+Error|ErrorCode|Denial|Outcome)$/],
  ['Testing', /testing/],
];

const KINDS: Readonly<Record<string, string>> = {
  ClassDeclaration: 'Class',
  TSDeclareFunction: 'Function',
  TSInterfaceDeclaration: 'Interface',
  TSTypeAliasDeclaration: 'Type',
};

/** The page of the error codes lists the members of these unions. */
const LISTED_ELSEWHERE: Readonly<Record<string, string>> = {
  ErrorCode: 'errors.md#error-codes',
  AccountDeclineReason: 'errors.md#decline-reasons',
};

/** The methods of the client that only operators need. They have a section of their own. */
const OPERATOR_METHODS = new Set(
  ['status', 'activity', 'members', 'changeMembers', 'transferLeadership', 'snapshots', 'entries', 'clusterFormat', 'finalizeUpgrade'].map(
    (key) => `Ledgerline.${key}`,
  ),
);
const OPERATOR_SECTION = 'Operator methods';
/** Only the changelog mentions these. */
const RETIRED_OPTIONS = 'RetiredOptions';

/** A type with this many methods starts with an index of them. */
const INDEXED_METHODS_MIN = 5;

interface Entry extends Declaration {
  /** The module that exports it. `undefined` for a type that only appears in signatures. */
  readonly module: string | undefined;
}

export function sdkReference(root = 'client-sdk'): string {
  const entries = publicEntries(root);
  const sectionOf = ({ file, name }: Entry) => SECTIONS.findLast(([, pattern]) => pattern.test(`${file.path} ${name}`))?.[0];
  const rank = (entry: Entry) => `${hasBehavior(entry) ? 0 : 1}${entry.name}`;
  entries.sort((left, right) => (rank(left) < rank(right) ? -1 : 1));
  const sections = SECTIONS.map(([title]) => ({ title, own: entries.filter((entry) => sectionOf(entry) === title) }));
  return blocks(
    [...SECTIONS.map(([title]) => title), OPERATOR_SECTION].map((title) => item(link(title, title))).join('\n'),
    ...sections.flatMap(({ title, own }) => [`## ${title}`, wrapped(own.map((one) => linkTo(one)).join(', ')), ...own.map(entryText)]),
    `## ${OPERATOR_SECTION}`,
    ...entries.map((entry) => methodsText(entry, { ofOperators: true })),
  );
}

function publicEntries(root: string): Entry[] {
  const manifest = readFileSync(join(root, 'package.json'), 'utf8');
  const { name, exports } = JSON.parse(manifest) as { name: string; exports: Record<string, { types: string }> };
  const entries = new Map<string, Entry>();
  for (const [path, { types }] of Object.entries(exports).filter(([path]) => path !== './internal')) {
    for (const [exported, declaration] of new DeclarationFile(join(root, types)).exports()) {
      if (exported !== declaration.name) throw new Error(`${types}: declare ${exported} as a type, with a doc comment`);
      if (!entries.has(exported)) entries.set(exported, { ...declaration, module: `${name}${path.slice(1)}` });
    }
  }
  // The iteration also visits the entries that it adds.
  for (const { file, nodes } of entries.values()) {
    const shown = nodes.flatMap((node) => (node.type === 'ClassDeclaration' ? membersOf(node) : [node]));
    for (const used of shown.flatMap((node) => file.references(node)))
      if (!entries.has(used.name) && used.name !== RETIRED_OPTIONS) entries.set(used.name, { ...used, module: undefined });
  }
  return [...entries.values()];
}

/** Whether it is a function, or has own or inherited methods. These come first in a section, before plain data. */
function hasBehavior({ file, nodes: [node] }: Declaration): boolean {
  return (
    node.type === 'TSDeclareFunction' ||
    membersOf(node).some(isMethod) ||
    parentsOf(node)
      .flatMap((parent) => file.references(parent).slice(0, 1))
      .some(hasBehavior)
  );
}

function isMethod(member: Node): boolean {
  return 'kind' in member && member.kind === 'method';
}

function parentsOf(node: Node): readonly Node[] {
  const parents = node.type === 'TSInterfaceDeclaration' ? (node.extends ?? []) : [];
  return parents.filter(({ expression }) => !('name' in expression && expression.name === RETIRED_OPTIONS));
}

function headingOf({ name, nodes }: Declaration): string {
  return `${KINDS[nodes[0].type]}: \`${name}\``;
}

function linkTo(declaration: Declaration, code = declaration.name): string {
  return link(`\`${code}\``, headingOf(declaration));
}

/** Omits constructors: the client creates all instances. */
function membersOf(node: Node): Node[] {
  const body = node.type === 'ClassDeclaration' || node.type === 'TSInterfaceDeclaration' ? node.body.body : [];
  return body.filter((member) => member.type !== 'ClassPrivateProperty' && !('kind' in member && member.kind === 'constructor'));
}

function entryText(entry: Entry): string {
  const { name, file, nodes, module } = entry;
  const [node] = nodes;
  const parents = parentsOf(node);
  const notes = [
    module === undefined ? 'This type is not exported.' : module.split('/').length > 2 ? `Import it from \`${module}\`.` : '',
    parents.length === 0 ? '' : `Extends ${parents.map((parent) => typeText(file, parent)).join(', ')}.`,
  ];
  const notesText = wrapped(notes.join(' ').trim());
  const head = `### ${headingOf(entry)}`;
  if (node.type === 'TSDeclareFunction') return blocks(head, overloadsText(file, nodes), notesText);
  const parameters = 'typeParameters' in node && node.typeParameters ? `${name}${file.code(node.typeParameters)}` : '';
  const properties = membersOf(node).filter((member) => !isMethod(member));
  return blocks(
    head,
    node.type === 'TSTypeAliasDeclaration' || parameters === '' ? '' : codeBlock('ts', [parameters]),
    paragraphs(requiredComment(file, node)),
    notesText,
    node.type === 'TSTypeAliasDeclaration' ? aliasText(entry) : '',
    properties.map((property) => propertyText(file, property, 0)).join('\n'),
    methodsText(entry, { ofOperators: false }),
  );
}

/** Formats either the operator methods of a type, or its other methods. */
function methodsText({ name, file, nodes: [node] }: Entry, { ofOperators }: { readonly ofOperators: boolean }): string {
  const methods = membersOf(node).filter(isMethod);
  const keys = [...new Set(methods.map((method) => keyOf(file, method)))].filter(
    (key) => OPERATOR_METHODS.has(`${name}.${key}`) === ofOperators,
  );
  const methodHeading = (key: string) => `\`${name}${key.startsWith('[') ? '' : '.'}${key}()\``;
  return blocks(
    keys.length < INDEXED_METHODS_MIN ? '' : wrapped(`Methods: ${keys.map((key) => link(`\`${key}\``, methodHeading(key))).join(', ')}.`),
    ...keys.flatMap((key) => [
      `${ofOperators ? '###' : '####'} ${methodHeading(key)}`,
      overloadsText(
        file,
        methods.filter((method) => keyOf(file, method) === key),
      ),
    ]),
  );
}

function aliasText(entry: Entry): string {
  const { name, file, nodes } = entry;
  if (name in LISTED_ELSEWHERE) return `The [error reference](${LISTED_ELSEWHERE[name]}) lists the values.`;
  const variants = variantsOf(entry);
  if (variants.length > 0 && variants.every((variant) => file.comment(variant) !== ''))
    return variants.map((variant) => item(`${typeText(file, variant)}: ${file.comment(variant)}`)).join('\n');
  const code = file.code(nodes[0]);
  const isList = code.length > COLUMNS && variants.length > 0;
  const lines = isList ? [code.replace(/ = (?![^<]*>).*/, ' ='), ...variants.map((variant) => `  | ${file.code(variant)}`)] : [code];
  const documented = propertiesIn(nodes[0]).filter((property) => file.comment(property) !== '');
  return blocks(
    codeBlock(
      'ts',
      lines.map((line) => wrapped(line, '    ')),
    ),
    documented.map((property) => propertyText(file, property, 0)).join('\n'),
    typeLinks(file, nodes),
  );
}

/** Formats a property. An object type with documented properties becomes a nested list. */
function propertyText(file: DeclarationFile, node: Node, depth: number): string {
  const annotation = 'returnType' in node ? node.returnType : 'typeAnnotation' in node ? node.typeAnnotation : undefined;
  // The `name` of an error class has a value instead of a type.
  if (annotation?.type !== 'TSTypeAnnotation')
    return item(definition('name', [`\`${file.code(node).replace('name = ', '').replaceAll('"', "'")}\``], ''));
  const type = annotation.typeAnnotation;
  const isOptional = 'optional' in node && node.optional === true;
  const inner = propertiesIn(type);
  const isNested = inner.some((property) => file.comment(property) !== '') || (inner.length > 0 && file.code(type).length > 80);
  const full = isOptional ? file.code(type).replace(/ \| undefined$/, '') : file.code(type);
  const code = isNested ? full.replace(/\{.*\}/, 'object') : full.replace(/^\((\(.*)\)$/, '$1');
  const about = [isNested ? `\`${code}\`` : typeText(file, type, code), ...(isOptional ? ['optional'] : [])];
  const meaning = depth > 0 || type.type === 'TSLiteralType' ? file.comment(node) : requiredComment(file, node);
  const nested = isNested ? inner.map((property) => propertyText(file, property, depth + 1)) : [];
  return [item(definition(keyOf(file, node), about, meaning), depth), ...nested].join('\n');
}

/** Returns the properties of the outermost object types in a node. */
function propertiesIn(node: Node): TSPropertySignature[] {
  const found: TSPropertySignature[] = [];
  traverseFast(node, (inner) => {
    if (inner.type === 'TSPropertySignature' && (inner.start ?? 0) >= (found.at(-1)?.end ?? 0)) found.push(inner);
  });
  return found;
}

/** Formats the signatures of a function. An overload without a comment shares that of the previous one. */
function overloadsText(file: DeclarationFile, overloads: readonly Node[]): string {
  const groups: { readonly comment: string; readonly signatures: string[] }[] = [];
  for (const node of overloads) {
    if (groups.length === 0 || file.comment(node) !== '') groups.push({ comment: requiredComment(file, node), signatures: [] });
    groups.at(-1)?.signatures.push(signatureOf(file, node));
  }
  const texts = groups.flatMap(({ comment, signatures }) => [codeBlock('ts', signatures), paragraphs(comment)]);
  return blocks(...texts, typeLinks(file, overloads));
}

/** A signature that exceeds the page gets one line for each parameter. */
function signatureOf(file: DeclarationFile, node: Node): string {
  const code = file.code(node);
  const parameters = ('params' in node ? node.params : 'parameters' in node ? node.parameters : []).map((one) => file.code(one));
  if (code.length <= COLUMNS) return code;
  return code.replace(`(${parameters.join(', ')})`, () => `(\n${parameters.map((one) => `  ${one},\n`).join('')})`);
}

/** Formats a type as code, linked to the first declaration that it mentions. */
function typeText(file: DeclarationFile, type: Node, code = file.code(type)): string {
  const [first] = file.references(type);
  const bare = code.replace(/^\(([^()]*)\)$/, '$1');
  return first === undefined || code.length > 80 ? `\`${bare}\`` : linkTo(first, bare);
}

function typeLinks(file: DeclarationFile, nodes: readonly Node[]): string {
  const links = new Set(nodes.flatMap((node) => file.references(node)).map((declaration) => linkTo(declaration)));
  return links.size === 0 ? '' : wrapped(`Types: ${[...links].join(', ')}.`);
}

function keyOf(file: DeclarationFile, member: Node): string {
  const key = 'key' in member ? file.code(member.key) : '';
  return 'computed' in member && member.computed === true ? `[${key}]` : key;
}

function requiredComment(file: DeclarationFile, node: Node): string {
  const comment = file.comment(node);
  if (comment === '') throw new Error(`${file.path}: add a doc comment to ${file.code(node).slice(0, 80)}`);
  return comment;
}
