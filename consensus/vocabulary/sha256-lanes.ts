// The compression function of SHA-256 (FIPS 180-4, section 6.2.2) for four inputs at once, in WebAssembly. Each input
// is one 32-bit lane of a 128-bit vector. The module is assembled here, so that the build needs no other compiler.

export const LANES = 4;
export const BLOCK_WORDS = 16;

/** Positions in the module's memory, counted in vectors. */
export const INITIAL_HASH = 0;
export const HASH = 8;
const ROUND_CONSTANTS = 16;
export const BLOCKS = 80;

export interface Sha256Lanes {
  /** Word `LANES * vector + lane` belongs to that lane of that vector. */
  readonly words: Int32Array;
  /** Continues the hash at `from` with the block at `block`, stores the result at `HASH`, and zeroes the block. */
  readonly compress: (from: number, block: number) => void;
}

interface WebAssemblyApi {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: Pick<Sha256Lanes, 'compress'> & { memory: { buffer: ArrayBuffer } } };
}

/** Nested lists of bytes. They are flattened only once, which is much faster than copying them at each level. */
type Code = number | readonly Code[];

const ROUNDS = 64;
const VECTOR_BYTES = 4 * LANES;
const [I32, V128] = [0x7f, 0x7b];

/** The local variables: two parameters, eight working variables, and the last 16 words of the message schedule. */
const [FROM, BLOCK, WORKING, SCHEDULE, LOCALS] = [0, 1, 2, 10, 26];

const bytesOf = (code: Code): number[] => [code].flat(Number.POSITIVE_INFINITY as 1) as number[];
const unsigned = (value: number): Code => (value < 0x80 ? value : [(value & 0x7f) | 0x80, unsigned(value >>> 7)]);
const sized = (bytes: readonly number[]): Code => [unsigned(bytes.length), bytes];
const section = (id: number, ...items: Code[]): Code => [id, sized(bytesOf([items.length, items]))];

/** `value` is below 64. */
const integer = (value: number): Code => [0x41, value];
const get = (local: number): Code => [0x20, local];
const set = (local: number, value: Code): Code => [value, 0x21, local];
const multiply = (left: Code, right: Code): Code => [left, right, 0x6c];
const simd = (opcode: number, ...operands: Code[]): Code => [operands, 0xfd, unsigned(opcode)];
const load = (base: Code, vector: number): Code => [simd(0x00, base), 4, unsigned(VECTOR_BYTES * vector)];
const store = (base: Code, vector: number, value: Code): Code => [simd(0x0b, base, value), 4, unsigned(VECTOR_BYTES * vector)];
const add = (...terms: Code[]): Code => terms.reduce((sum, term) => simd(0xae, sum, term));
const xor = (...terms: Code[]): Code => terms.reduce((sum, term) => simd(0x51, sum, term));
const select = (mask: Code, ifSet: Code, ifClear: Code): Code => simd(0x52, ifSet, ifClear, mask);
const shiftLeft = (value: Code, bits: number): Code => simd(0xab, value, integer(bits));
const shiftRight = (value: Code, bits: number): Code => simd(0xad, value, integer(bits));
const rotateRight = (value: Code, bits: number): Code => xor(shiftRight(value, bits), shiftLeft(value, 32 - bits));
/** The exclusive or of several rotations. */
const rotations = (value: Code, ...counts: number[]): Code => xor(...counts.map((bits) => rotateRight(value, bits)));

/** Returns `undefined` if this process cannot run the module, as with `node --jitless` or a limit on address space. */
export function maybeSha256Lanes(): Sha256Lanes | undefined {
  let exports: InstanceType<WebAssemblyApi['Instance']>['exports'];
  try {
    const { Instance, Module } = (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
    ({ exports } = new Instance(new Module(assemble())));
  } catch {
    return undefined;
  }
  const words = new Int32Array(exports.memory.buffer);
  // The constants are the first 32 bits of the fractional parts of these roots (sections 4.2.2 and 5.3.3).
  const fill = (vector: number, root: number) => words.fill((root % 1) * 2 ** 32, LANES * vector, LANES * (vector + 1));
  const primes = Array.from({ length: 310 }, (_, at) => at + 2).filter(isPrime);
  for (const [at, prime] of primes.entries()) fill(ROUND_CONSTANTS + at, Math.cbrt(prime));
  for (const [at, prime] of primes.slice(0, 8).entries()) fill(INITIAL_HASH + at, Math.sqrt(prime));
  return { words, compress: exports.compress };
}

function isPrime(number: number): boolean {
  for (let divisor = 2; divisor * divisor <= number; divisor++) if (number % divisor === 0) return false;
  return true;
}

/** A module with one page of memory and one function. */
function assemble(): Uint8Array {
  const text = (characters: string): number[] => Array.from(characters, (character) => character.charCodeAt(0));
  const [magicAndVersion, end] = [text('\0asm\x01\0\0\0'), 0x0b];
  const types = section(1, [0x60, 2, I32, I32, 0]);
  const functions = section(3, 0);
  const memories = section(5, [1, 1, 1]);
  const exports = section(7, [sized(text('compress')), 0, 0], [sized(text('memory')), 2, 0]);
  const bodies = section(10, sized(bytesOf([1, LOCALS - WORKING, V128, compression(), end])));
  return Uint8Array.from(bytesOf([magicAndVersion, types, functions, memories, exports, bodies]));
}

function compression(): Code {
  const each = (count: number, code: (at: number) => Code): Code => Array.from({ length: count }, (_, at) => code(at));
  return [
    [FROM, BLOCK].map((parameter) => set(parameter, multiply(get(parameter), integer(VECTOR_BYTES)))),
    // The working variables are still zero.
    each(BLOCK_WORDS, (at) => [set(SCHEDULE + at, load(get(BLOCK), at)), store(get(BLOCK), at, get(WORKING))]),
    each(8, (at) => set(WORKING + at, load(get(FROM), at))),
    each(ROUNDS, (number) => (number < BLOCK_WORDS ? round(number) : [nextWord(number), round(number)])),
    each(8, (at) => store(integer(0), HASH + at, add(load(get(FROM), at), get(WORKING + at)))),
  ];
}

function nextWord(number: number): Code {
  const before = (distance: number): Code => get(SCHEDULE + ((number - distance) % BLOCK_WORDS));
  const sigma0 = xor(rotations(before(15), 7, 18), shiftRight(before(15), 3));
  const sigma1 = xor(rotations(before(2), 17, 19), shiftRight(before(2), 10));
  return set(SCHEDULE + (number % BLOCK_WORDS), add(before(16), sigma0, before(7), sigma1));
}

/** Instead of moving the working variables, each round assigns their names to other locals. */
function round(number: number): Code {
  const local = (name: string): number => WORKING + (('abcdefgh'.indexOf(name) - number) & 7);
  const [a, b, c, d, e, f, g, h] = [...'abcdefgh'].map((name) => get(local(name))) as [Code, Code, Code, Code, Code, Code, Code, Code];
  const word = add(load(integer(0), ROUND_CONSTANTS + number), get(SCHEDULE + (number % BLOCK_WORDS)));
  return [
    set(local('h'), add(h, word, select(e, f, g), rotations(e, 6, 11, 25))),
    set(local('d'), add(d, h)),
    set(local('h'), add(h, select(xor(a, b), c, a), rotations(a, 2, 13, 22))),
  ];
}
