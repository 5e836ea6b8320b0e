// Describes a message once, as a table of fields from which its type, its encoder and its decoder follow. The code that
// is generated from client.proto supplies the field numbers and the wire format. fields.ts has the scalar fields.
import { asBuffer, WireError } from './wire.ts';

/** What a description expects of client.proto: a scalar type, an enum, a repeated field or a message. */
export type Shape = string | { readonly values: readonly unknown[] } | { readonly repeated: Shape } | { readonly fields: Shapes };
type Shapes = Readonly<Record<string, Shape>>;
type Properties = Record<string, unknown>;

/** Converts between a value and a property of the generated code. `name` identifies the field in errors. */
export interface Field<T> {
  readonly shape: Shape;
  /** The name in the generated code, if it differs from the key in the table. */
  readonly wireName?: string;
  /** The fields of this message belong to the enclosing message on the wire. */
  readonly isInline?: true;
  /** A decoded message has no key for `undefined`. */
  readonly isOmitted?: true;
  /** Throws RangeError. */
  readonly encode: (value: T, name: string) => unknown;
  /** `wire` is `undefined` if the field is absent. Throws WireError. */
  readonly decode: (wire: unknown, name: string) => T;
}

type SomeField = Omit<Field<unknown>, 'encode'> & { readonly encode: (value: never, name: string) => unknown };
export type Table = Readonly<Record<string, SomeField>>;
type Flat<T> = { [Key in keyof T]: T[Key] } & {};
type OptionalKeys<T> = { [Key in keyof T]: T[Key] extends { readonly isOptional: true } ? Key : never }[keyof T];
export type Values<T extends Table> = Flat<
  { readonly [Key in Exclude<keyof T, OptionalKeys<T>>]: ValueOf<T[Key]> } & { readonly [Key in OptionalKeys<T>]?: ValueOf<T[Key]> }
>;
export type Variants<T extends Table> = { [Kind in keyof T]: Flat<{ readonly kind: Kind } & ValueOf<T[Kind]>> }[keyof T];

/** The type that a description defines. */
export type ValueOf<F extends { readonly decode: (...input: never) => unknown }> = ReturnType<F['decode']>;

/** A field at its position in a table. */
class Slot {
  readonly key: string;
  readonly field: Field<unknown>;
  readonly shapes: Shapes;
  readonly #wireName: string;
  readonly #protoName: string;

  constructor(key: string, field: SomeField) {
    const { shape, isInline, wireName = key } = field;
    this.key = key;
    this.field = field as Field<unknown>;
    this.shapes = isInline && typeof shape === 'object' && 'fields' in shape ? shape.fields : { [wireName]: shape };
    this.#wireName = wireName;
    this.#protoName = wireName.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  }

  write(target: Properties, value: unknown): Properties {
    const wire = this.field.encode(value, this.#protoName);
    if (this.field.isInline) return Object.assign(target, wire);
    target[this.#wireName] = wire;
    return target;
  }

  read(source: Properties): unknown {
    return this.field.decode(this.field.isInline ? source : (source[this.#wireName] ?? undefined), this.#protoName);
  }
}

function slotsOf(table: Table): { readonly slots: readonly Slot[]; readonly shape: Shape } {
  const slots = Object.entries(table).map(([key, field]) => new Slot(key, field));
  return { slots, shape: { fields: Object.fromEntries(slots.flatMap(({ shapes }) => Object.entries(shapes))) } };
}

/** A message with these fields. An absent message decodes like an empty one. */
export function message<T extends Table>(table: T): Field<Values<T>> {
  const { slots, shape } = slotsOf(table);
  return {
    shape,
    encode: (value) => {
      const wire: Properties = {};
      for (const slot of slots) slot.write(wire, (value as Properties)[slot.key]);
      return wire;
    },
    decode: (wire = {}) => {
      const value: Properties = {};
      for (const slot of slots) {
        const found = slot.read(wire as Properties);
        if (found !== undefined || !slot.field.isOmitted) value[slot.key] = found;
      }
      return value as Values<T>;
    },
  };
}

/**
 * Replaces the loop over the table of a message with direct code, which must be equivalent. The loop accesses
 * properties by computed names, which doubles the CPU time of a response with thousands of small elements.
 */
export function unrolled<T>(
  { shape }: Field<T>,
  how: { encode: (value: T) => Record<keyof T, unknown>; decode: (wire: Record<keyof T, unknown>) => NoInfer<T> },
): Field<T> {
  return { shape, encode: how.encode, decode: (wire = {}) => how.decode(wire as Record<keyof T, unknown>) };
}

/** Groups fields of the enclosing message into one value. */
export function group<T extends Table>(table: T): Field<Values<T>> {
  return { ...message(table), isInline: true };
}

/**
 * A `oneof` of the enclosing message, as a union whose `kind` is the key in the table. Each variant is a message, or a
 * group that starts with the member of the `oneof`. `missing` is the error if no variant is set.
 */
export function oneof<T extends Table>(table: T, missing: string): Field<Variants<T>> {
  return required(optionalOneof(table), missing);
}

/** Like `oneof`, but `undefined` if no variant is set. */
export function optionalOneof<T extends Table>(table: T): Field<Variants<T> | undefined> {
  const { slots, shape } = slotsOf(table);
  const members = slots.map((slot) => ({ slot, member: Object.keys(slot.shapes)[0] ?? '' }));
  return {
    shape,
    isInline: true,
    encode: (value, name) => {
      if (value === undefined) return {};
      const { kind } = value as Properties;
      const slot = slots.find(({ key }) => key === kind);
      if (slot === undefined) throw new RangeError(`${String(kind)} is not a kind of ${name}`);
      return slot.write({}, value);
    },
    decode: (wire = {}) => {
      const source = wire as Properties;
      const slot = members.find(({ member }) => (source[member] ?? undefined) !== undefined)?.slot;
      return slot && ({ kind: slot.key, ...(slot.read(source) as object) } as Variants<T>);
    },
  };
}

/** Makes a `oneof` a message of its own. */
export function nested<T>({ isInline: _, ...field }: Field<T>): Field<T> {
  return field;
}

export function named<F extends SomeField>(wireName: string, field: F): F {
  return { ...field, wireName };
}

export function repeated<T>(field: Field<T>): Field<readonly T[]> {
  return {
    shape: { repeated: field.shape },
    encode: (values, name) => values.map((value) => field.encode(value, name)),
    decode: (wire = [], name) => (wire as readonly unknown[]).map((element) => field.decode(element, name)),
  };
}

/** A message or an `optional` scalar, which is `undefined` if it is absent. */
export function optional<T>(field: Field<T>): Field<T | undefined> {
  return {
    ...field,
    encode: (value, name) => (value === undefined ? undefined : field.encode(value, name)),
    decode: (wire, name) => (wire === undefined ? undefined : field.decode(wire, name)),
  };
}

/** A field whose default value (0, false or empty) stands for `undefined`. */
export function nonDefault<T>(field: Field<T>): Field<T | undefined> {
  const isDefault = (value: unknown): boolean => !value || (value as { readonly length?: number }).length === 0;
  return convert(optional(field), { decode: (value) => (isDefault(value) ? undefined : value), encode: (value) => value });
}

/** Fails to decode with the error `missing` where `field` yields `undefined`. */
export function required<T>(field: Field<T | undefined>, missing: string): Field<T> {
  return checked(field, (value) => (value === undefined ? missing : undefined)) as Field<T>;
}

/** Leaves the key out of a decoded message where `field` yields `undefined`. */
export function omitted<T>(field: Field<T | undefined>): Field<T> & { readonly isOptional: true } {
  return { ...(field as Field<T>), isOmitted: true, isOptional: true };
}

/** Lets the sender leave the key out, or set it to `undefined`. */
export function optionalKey<T>(field: Field<T>): Field<T | undefined> & { readonly isOptional: true } {
  return { ...(field as Field<T | undefined>), isOptional: true };
}

/** Validates a decoded value. `problemOf` returns the text of the WireError, if any. */
export function checked<T>(field: Field<T>, problemOf: (value: T) => string | undefined): Field<T> {
  const decode = (value: T): T => {
    const problem = problemOf(value);
    if (problem !== undefined) throw new WireError(problem);
    return value;
  };
  return convert(field, { decode, encode: (value) => value });
}

/** A field whose value has another form in the program than on the wire. */
export function convert<Wire, T>(field: Field<Wire>, how: { decode: (wire: Wire) => T; encode: (value: T) => Wire }): Field<T> {
  return {
    ...field,
    encode: (value, name) => field.encode(how.encode(value), name),
    decode: (wire, name) => how.decode(field.decode(wire, name)),
  };
}

/** The encoder throws RangeError on an invalid value, and the decoder throws WireError on a malformed message. */
export interface Codec<T> {
  /** The name of the message in client.proto. */
  readonly name: string;
  readonly shape: Shape;
  readonly encode: (value: T) => Buffer;
  readonly decode: (bytes: Uint8Array) => T;
}

interface Generated {
  encode(properties: Properties): { finish(): Uint8Array };
  decode(bytes: Uint8Array): unknown;
}

/** Binds a description to the message `name` of a generated package. */
export function codec<Name extends string, T>(generated: NoInfer<Record<Name, unknown>>, name: Name, field: Field<T>): Codec<T> {
  const type = generated[name] as Generated;
  const parse = (bytes: Uint8Array): unknown => {
    try {
      return type.decode(bytes);
    } catch (cause) {
      throw new WireError(`not a ${name}: ${cause instanceof Error ? cause.message : String(cause)}`);
    }
  };
  return {
    name,
    shape: field.shape,
    encode: (value) => asBuffer(type.encode(field.encode(value, name) as Properties).finish()),
    decode: (bytes) => field.decode(parse(bytes), name),
  };
}
