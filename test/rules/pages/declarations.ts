// Reads the type declarations that the build emits for the SDK, with their doc comments. TypeScript 7 has no stable
// compiler API, so Babel parses them.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from '@babel/parser';
import { type Comment, type Node, type Statement, traverseFast } from '@babel/types';

/** A named class, interface, type or function. */
export interface Declaration {
  readonly name: string;
  readonly file: DeclarationFile;
  /** One node, or one for each overload. */
  readonly nodes: readonly [Node, ...Node[]];
}

export class DeclarationFile {
  readonly path: string;
  readonly #text: string;
  readonly #statements: readonly Statement[];
  readonly #comments: readonly Comment[];
  readonly #opened: Map<string, DeclarationFile>;

  constructor(path: string, opened = new Map<string, DeclarationFile>()) {
    this.path = path;
    this.#text = readFileSync(path, 'utf8');
    const { program, comments } = parse(this.#text, { sourceType: 'module', plugins: [['typescript', { dts: true }]] });
    this.#statements = program.body;
    this.#comments = comments ?? [];
    this.#opened = opened.set(path, this);
  }

  /** Returns the declaration of each exported name. */
  exports(): Map<string, Declaration> {
    const found = new Map<string, Declaration>();
    for (const statement of this.#statements) {
      if (statement.type === 'ExportAllDeclaration') for (const entry of this.#open(statement.source.value).exports()) found.set(...entry);
      if (statement.type !== 'ExportNamedDeclaration') continue;
      const origin = statement.source ? this.#open(statement.source.value) : this;
      const own = nameOf(statement.declaration);
      const names = statement.specifiers.map((one) => [nameOf(one.exported), nameOf(one.type === 'ExportSpecifier' ? one.local : null)]);
      for (const [exported = '', local = ''] of own === '' ? names : [[own, own]]) {
        const declaration = origin.find(local);
        if (declaration === undefined) throw new Error(`${this.path}: the export ${exported} has no declaration`);
        found.set(exported, declaration);
      }
    }
    return found;
  }

  /** Resolves a name in the scope of this file. Returns `undefined` for a global or a type parameter. */
  find(name: string): Declaration | undefined {
    const [first, ...overloads] = this.#statements
      .map((statement) => (statement.type === 'ExportNamedDeclaration' ? (statement.declaration ?? statement) : statement))
      .filter((node) => nameOf(node) === name);
    if (first !== undefined) return { name, file: this, nodes: [first, ...overloads] };
    for (const statement of this.#statements)
      if (statement.type === 'ImportDeclaration' && statement.specifiers.some(({ local }) => local.name === name))
        return this.#open(statement.source.value).find(name);
    return undefined;
  }

  /** Returns the declarations of the types that a node mentions. */
  references(node: Node): Declaration[] {
    const names = new Set<string>();
    traverseFast(node, (inner) => {
      if (inner.type === 'TSTypeReference') names.add(nameOf(inner.typeName));
      if (inner.type === 'TSExpressionWithTypeArguments') names.add(nameOf(inner.expression));
    });
    return [...names].flatMap((name) => this.find(name) ?? []);
  }

  /** Returns the source of a node on one line, without comments and `readonly`. */
  code(node: Node): string {
    return this.#text
      .slice(node.start ?? 0, node.end ?? 0)
      .replace(/\/\*[\s\S]*?\*\/|\b(readonly|declare) /g, '')
      .replace(/\s+/g, ' ')
      .replace(/; \}/g, ' }')
      .replace(/;$/, '');
  }

  /** Returns the doc comment of a node, with one line for each paragraph or list item, and error codes as code. */
  comment(node: Node): string {
    const last = this.#comments.findLast(({ end = 0 }) => end <= (node.start ?? 0));
    if (last === undefined || !/^[\s|]*(export )?$/.test(this.#text.slice(last.end, node.start ?? 0))) return '';
    return last.value
      .replace(/^ *\* */gm, '')
      .trim()
      .replace(/(?<!\n)\n(?!\n|- )/g, ' ')
      .replace(/`[^`]*`|\b(?!JSON|SQLSTATE|FORMAT)([A-Z][A-Z_]{3,})\b/g, (all, code) => (code === undefined ? all : `\`${code}\``));
  }

  #open(specifier: string): DeclarationFile {
    const path = join(dirname(this.path), specifier.replace(/\.ts$/, '.d.ts'));
    return this.#opened.get(path) ?? new DeclarationFile(path, this.#opened);
  }
}

function nameOf(node: Node | null | undefined): string {
  if (node?.type === 'Identifier') return node.name;
  return node && 'id' in node ? nameOf(node.id) : '';
}

/** Returns the members of a union type, or nothing for any other declaration. */
export function variantsOf({ nodes: [node] }: Declaration): readonly Node[] {
  return node.type === 'TSTypeAliasDeclaration' && node.typeAnnotation.type === 'TSUnionType' ? node.typeAnnotation.types : [];
}
