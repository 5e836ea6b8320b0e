// Emits the models of the Java client: a record for each response, and an immutable class for each request and query.
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { ROUTES } from '../../../rpc/http/api.ts';
import { describeModels, type Emitter, type Field, type FieldType, type Model, type Scalar } from './description.ts';

/** The method of `Params` that sets a limit, and the note for its documentation. */
const NULL_CHECKS = { refuse: ['withNonNull', ' It cannot be null.'], send: ['withLimit', ' Null is refused if it would lift the limit.'] };

const COLUMNS_MAX = 120;
const COMPONENTS = [
  'OpenAccountsRequest UpdateRequest TransferRequest BatchTransfer HoldRequest AdjustmentRequest CaptureRequest ReleaseRequest',
  'ReversalRequest TransactionRequest Receipt Account Hold HoldDetails StatementLine Totals Movement Transaction',
  'AccountTransaction StateEntry KeyResolution',
].flatMap((line) => line.split(' '));
const NAMES: Readonly<Record<string, string>> = {
  OpenAccountsRequest: 'NewAccounts',
  UpdateRequest: 'AccountUpdate',
  TransferRequest: 'Transfer',
  HoldRequest: 'NewHold',
  AdjustmentRequest: 'Adjustment',
  CaptureRequest: 'Capture',
  ReleaseRequest: 'Release',
  ReversalRequest: 'Reversal',
  TransactionRequest: 'NewTransaction',
  BudgetRequest: 'NewBudget',
  LegRequest: 'NewLeg',
  DeltaRequest: 'NewDelta',
  LockRequest: 'NewLock',
};
const FIELD_NAMES: Readonly<Record<string, string>> = { final: 'isFinal', withData: 'data', limit: 'pageSize' };
const PARAMETER_DOCS: Readonly<Record<string, string>> = {
  cursor: 'Continues after the item with this `cursor`.',
  limit: 'The most items in one request, from 1 to 1,000. It does not limit the list. Default: 1,000.',
  withData: 'Adds the `data` of the transaction to each line. Default: false.',
};
const TYPES: Readonly<Record<Scalar | 'enum', string>> = {
  string: 'String',
  enum: 'String',
  boolean: 'Boolean',
  integer: 'Long',
  amount: 'BigInteger',
  limit: 'Limit',
  timeMs: 'Instant',
  timeText: 'Instant',
  base64: 'byte[]',
  key: 'Key',
  json: 'Map<String, Object>',
};
const IMPORTS = [
  'com.fasterxml.jackson.annotation.JsonProperty',
  'java.math.BigInteger',
  'java.time.Instant',
  'java.util.List',
  'java.util.Map',
];
const STRINGS: FieldType = { kind: 'list', of: { kind: 'string' } };
/** The types of query parameters. A parameter with two types gets two overloads. */
const PARAMETERS: readonly (readonly [FieldType, string])[] = [
  [{ kind: 'string' }, 'prefix after hold cursor'],
  [{ kind: 'boolean' }, 'newestFirst declined assets withData'],
  [{ kind: 'timeText' }, 'asOf effectiveBefore since until'],
  [{ kind: 'integer' }, 'asOf from since until limit'],
  [{ kind: 'enum', values: ['effectiveAt'] }, 'by'],
  [{ kind: 'map', of: { kind: 'string' } }, 'tag'],
  [STRINGS, 'type lockPrefix account accountPrefix caller'],
  [{ kind: 'list', of: { kind: 'integer' } }, 'header'],
];
const QUERIES = [
  ['BalanceQuery', 'getAccount', 'Selects a past balance.'],
  ['AccountQuery', 'getTotals', 'Selects the accounts to list or sum.'],
  ['StatementQuery', 'getStatement', 'Selects the lines of a statement.'],
  ['TransactionQuery', 'listAccountTransactions', 'Selects account transactions.'],
  ['MovementQuery', 'listMovements', 'Selects a period and its accounts.'],
  ['TailQuery', 'streamTransactions', 'Selects the start and the transactions of a tail.'],
] as const;

function queryModel([name, operation, doc]: (typeof QUERIES)[number]): Model {
  const { query } = defined(
    ROUTES.find(({ operationId }) => operationId === operation),
    operation,
  );
  const shape: Record<string, { description?: string; type: string; unwrap?(): { description?: string } }> = Object(query).shape;
  const fields = Object.entries(shape).flatMap(([parameter, schema]) => {
    const isRequired = schema.type !== 'optional' && parameter !== 'limit';
    const text = (schema.description ?? schema.unwrap?.().description ?? '').replace(
      / It can be repeated\.|, written as `NAME:VALUE`/g,
      '',
    );
    const isTimeOnly = isRequired || text.includes('milliseconds');
    if (parameter === 'cursor' && name === 'MovementQuery') return [];
    const doc = PARAMETER_DOCS[parameter] ?? text.replace(/ It is .*RFC 3339 time\./, '');
    return PARAMETERS.filter(([{ kind }, names]) => names.split(' ').includes(parameter) && !(isTimeOnly && kind === 'integer')).map(
      ([type]) => ({ name: parameter, doc, type, isRequired }),
    );
  });
  return { name, doc, isRequest: true, fields };
}

function capitalized(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

function typeName(type: FieldType): string {
  if (type.kind === 'model') return NAMES[type.name] ?? type.name;
  if ('of' in type) return type.kind === 'list' ? `List<${typeName(type.of)}>` : `Map<String, ${typeName(type.of)}>`;
  return TYPES[type.kind];
}

function javaName({ name, type }: Field): string {
  if (Object.hasOwn(FIELD_NAMES, name)) return defined(FIELD_NAMES[name], name);
  if ('of' in type && /^(tag|type|header|account|caller|\w+Prefix)$/.test(name)) return name + (name.endsWith('x') ? 'es' : 's');
  return name.replace(/Base64$/, 'Bytes');
}

function javadoc(indent: string, ...paragraphs: readonly string[]): string {
  const width = COLUMNS_MAX - indent.length - '/**  */'.length;
  const lines = paragraphs.flatMap(
    (text) => text.replace(/`(.*?)`/g, '{@code $1}').match(new RegExp(`\\S.{0,${width - 1}}(?= |$)`, 'g')) ?? [],
  );
  if (lines.length <= 1) return lines.map((line) => `${indent}/** ${line} */\n`).join('');
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}\n`).join('')}${indent} */\n`;
}

function componentType({ type, isRequired }: Field): string {
  const name = typeName(type);
  return isRequired && /^(Long|Boolean)$/.test(name) ? name.toLowerCase() : name;
}

function releasedConstructors(name: string, fields: readonly Field[]): string[] {
  return fields.flatMap((added, count) => {
    if (count === 0 || added.revision === fields[count - 1]?.revision) return [];
    const parameters = fields.slice(0, count).map((field) => `\n      ${componentType(field)} ${javaName(field)}`);
    const values = fields.map((field, at) => `\n        ${at < count ? javaName(field) : 'null'}`);
    const doc = javadoc('  ', `Leaves \`${javaName(added)}\` and the components after it empty.`);
    return `\n${doc}  public ${name}(${parameters.join(',')}) {\n    this(${values.join(',')});\n  }\n`;
  });
}

function record(name: string, { doc, fields }: Model): string {
  const components = fields.map((field) => {
    const property = field.isRequired ? `value = "${field.name}", required = true` : `"${field.name}"`;
    return `    @JsonProperty(${property}) ${componentType(field)} ${javaName(field)}`;
  });
  const parameters = fields.filter((field) => field.doc).map((field) => `@param ${javaName(field)} ${field.doc}`);
  const defaults = fields.flatMap(({ name, type }) => {
    const collection = /^(List|Map)</.exec(typeName(type))?.[1];
    return collection === undefined ? [] : `    if (${name} == null) ${name} = ${collection}.of();\n`;
  });
  const body = defaults.length === 0 ? '' : `\n  public ${name} {\n${defaults.join('')}  }\n`;
  return `${javadoc('', doc, ...parameters)}public record ${name}(\n${components.join(',\n')}) {${body}${releasedConstructors(name, fields).join('')}}\n`;
}

/** A short form takes a `long` for an amount, and a `String` for a key. */
function argument(field: Field, form: 'full' | 'short'): { readonly declaration: string; readonly value: string } {
  const [name, { kind }] = [javaName(field), field.type];
  if (form === 'short' && kind === 'amount') return { declaration: `long ${name}`, value: `BigInteger.valueOf(${name})` };
  if (form === 'short' && kind === 'key') return { declaration: `String ${name}`, value: name };
  if (form === 'short' && kind === 'integer') return { declaration: `long ${name}`, value: name };
  return { declaration: `${kind === 'enum' ? capitalized(name) : typeName(field.type)} ${name}`, value: name };
}

function overloads(method: (form: 'full' | 'short') => string): string[] {
  return [...new Set([method('full'), method('short')])];
}

function factories(name: string, method: string, fields: readonly Field[]): string[] {
  const doc = javadoc('  ', ...fields.filter((field) => field.doc).map((field) => `@param ${javaName(field)} ${field.doc}`));
  return overloads((form) => {
    const declarations = fields.map((field) => argument(field, form).declaration).join(', ');
    const pairs = fields.map((field) => `"${field.name}", ${argument(field, form).value}`).join(', ');
    return `${doc}  public static ${name} ${method}(${declarations}) {\n    return new ${name}(required(${pairs}));\n  }\n`;
  });
}

/** The method that sends "none". */
function remover(name: string, field: Field): string {
  const signature = `public ${name} withNo${capitalized(field.name)}()`;
  const doc = javadoc('  ', `Leaves the account without \`${field.name}\`.`);
  return `${doc}  ${signature} {\n    return new ${name}(with("${field.name}", "none"));\n  }\n`;
}

function request(name: string, model: Model): string {
  const fields = model.fields.filter((field) => field.name !== 'partition');
  const pick = (...names: string[]) =>
    fields.filter((field) => field.isRequired || names.includes(field.name)).sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  let forms: Record<string, Field[]> = { [pick().length > 0 ? 'of' : 'create']: pick() };
  if (fields.some((field) => field.name === 'sources'))
    forms = { of: pick('from', 'to', 'amount'), ofSources: pick('sources', 'to', 'amount') };
  if (fields.some((field) => field.name === 'legs')) forms.ofLegs = pick('legs');
  if (name === 'Operation') forms = Object.fromEntries(fields.map((field) => [field.name, [field]]));
  const enums = fields.flatMap(({ name, type }) => {
    if (type.kind !== 'enum') return [];
    const constants = type.values.map((value) => `    @JsonProperty("${value}") ${value.replace(/-|(?=[A-Z])/g, '_').toUpperCase()}`);
    return `  public enum ${capitalized(name)} {\n${constants.join(',\n')}\n  }\n`;
  });
  const optional = fields.filter((field) => !Object.values(forms).flat().includes(field));
  const setters = optional.flatMap((field) =>
    overloads((form) => {
      const { declaration, value } = argument(field, form);
      const signature = `public ${name} with${capitalized(javaName(field))}(${declaration})`;
      const [method, note] = field.onNull && !declaration.startsWith('long ') ? NULL_CHECKS[field.onNull] : ['with', ''];
      const doc = field.isRemovable ? field.doc.replace('`none`', `\`withNo${capitalized(field.name)}\``) : field.doc;
      return `${javadoc('  ', doc + note)}  ${signature} {\n    return new ${name}(${method}("${field.name}", ${value}));\n  }\n`;
    }),
  );
  const members = [
    ...enums,
    `  private ${name}(Map<String, Object> fields) {\n    super(fields);\n  }\n`,
    ...Object.entries(forms).flatMap(([method, given]) => factories(name, method, given)),
    ...setters,
    ...optional.filter(({ isRemovable }) => isRemovable).map((field) => remover(name, field)),
  ];
  return `${javadoc('', model.doc)}public final class ${name} extends Params {\n${members.join('\n')}}\n`;
}

export const emit: Emitter = () =>
  Object.fromEntries(
    [...describeModels(COMPONENTS), ...QUERIES.map(queryModel)].map((model) => {
      const name = NAMES[model.name] ?? model.name;
      const body = (model.isRequest ? request : record)(name, model);
      const imports = IMPORTS.filter((path) => new RegExp(`\\b${path.split('.').at(-1)}\\b`).test(body)).map((path) => `import ${path};\n`);
      const text = `// Code generated by \`make models\`. DO NOT EDIT.\npackage ledgerline.model;\n\n${imports.join('')}\n${body}`;
      return [`client-sdk/java/src/main/java/ledgerline/model/${name}.java`, text];
    }),
  );
