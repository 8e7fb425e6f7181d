/**
 * Mutates valid samples and feeds them to a parser. Random bytes would be rejected immediately, while an almost valid
 * sample reaches the deeper code paths.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { takeFaultsOfErrors } from './engine-errors.ts';
import { isLongRun } from './property-seed.ts';

/** `test:long` multiplies the rounds by this factor, up to a limit of one minute per parser. */
const LONG = { factor: 100, milliseconds: 60_000 };
/**
 * Samples are only kilobytes in size. A parser that trusted the numbers below as lengths would allocate far more than
 * this.
 */
const MAX_ALLOCATED = 128 * 1024 * 1024;

const NUMBERS = ['00', 'ff', '80', '00000000', 'ffffffff', 'ffffff7f', '7fffffff', '00000080', '00000020', '20000000'];
const TEXTS = ['\n', '\r\n', ' ', '\0', '-1', '0', '999999999999', '1e400', '__proto__', 'constructor', 'é', '\u202e'];

type Edit =
  | { kind: 'flip'; at: number; bit: number }
  | { kind: 'overwrite' | 'insert'; at: number; bytes: Uint8Array }
  | { kind: 'drop' | 'repeat'; at: number; length: number }
  | { kind: 'copy'; at: number; from: number; length: number }
  | { kind: 'cut'; at: number };

function applyEdit(bytes: Buffer, edit: Edit): Buffer {
  const before = bytes.subarray(0, edit.at);
  const after = bytes.subarray(edit.at);
  switch (edit.kind) {
    case 'flip':
      return Buffer.concat([before, after.subarray(0, 1).map((byte) => byte ^ (1 << edit.bit)), after.subarray(1)]);
    case 'overwrite':
      return Buffer.concat([before, edit.bytes, after.subarray(edit.bytes.length)]);
    case 'insert':
      return Buffer.concat([before, edit.bytes, after]);
    case 'drop':
      return Buffer.concat([before, after.subarray(edit.length)]);
    case 'repeat':
      return Buffer.concat([before, after.subarray(0, edit.length), after]);
    case 'copy':
      return Buffer.concat([before, bytes.subarray(edit.from, edit.from + edit.length), after]);
    case 'cut':
      return before;
  }
}

/** @param words tokens that are meaningful in the sample's format */
export function damaged(sample: Buffer, words: readonly string[] = []): fc.Arbitrary<Buffer> {
  // Disable the bias towards small numbers, which would put most edits at the start of the sample.
  const at = fc.noBias(fc.nat(sample.length - 1));
  const length = fc.integer({ min: 1, max: 60 });
  const bytes = fc.oneof(
    fc.constantFrom(...NUMBERS).map((hex) => Buffer.from(hex, 'hex')),
    fc.constantFrom(...TEXTS, ...words).map((text) => Buffer.from(text)),
    fc.constantFrom(...(words.length > 0 ? words : TEXTS)).map((text) => Buffer.from(text)),
    fc.uint8Array({ minLength: 1, maxLength: 4 }),
  );
  const edit = fc.oneof<fc.WeightedArbitrary<Edit>[]>(
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('flip'), at, bit: fc.nat(7) }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('overwrite'), at, bytes }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('insert'), at, bytes }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('drop', 'repeat'), at, length }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('copy'), at, from: at, length }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('cut'), at }) },
  );
  return fc.oneof(fc.tuple(edit), fc.array(edit, { minLength: 2, maxLength: 4 })).map((edits) =>
    // On failure, print the edits instead of thousands of bytes.
    Object.defineProperty(edits.reduce(applyEdit, sample).subarray(), fc.toStringMethod, {
      value: () => fc.stringify(edits),
    }),
  );
}

/** Like `damaged`, for a parser that takes text. */
export const damagedText = (sample: string, words?: readonly string[]): fc.Arbitrary<string> =>
  damaged(Buffer.from(sample), words).map(String);

/** Picks one of several parts, such as the files in a folder, and mutates it. */
export function oneDamaged<K>(
  parts: Iterable<readonly [K, Buffer]>,
  words?: readonly string[],
): fc.Arbitrary<[K, Buffer]> {
  return fc.oneof(...[...parts].map(([key, bytes]) => fc.tuple(fc.constant(key), damaged(bytes, words))));
}

export const YAML_MARKS = [
  '```\n',
  '  ',
  '- ',
  ': ',
  '{',
  '}',
  '[',
  ']',
  '"',
  "'",
  '|',
  '>',
  '{{',
  '}}',
  '&a ',
  '*a',
  '#',
  '---\n',
];
const YAML_VALUES = [
  'null',
  'true',
  '0',
  '-1',
  '1.5',
  '.nan',
  '1e400',
  '""',
  '" "',
  '[]',
  '{}',
  '[[]]',
  '[{}]',
  '[null]',
  '{ a: null }',
  'constructor',
  'toString',
  '"{{"',
  '"{{a}}"',
  '"("',
  '"a/b"',
  '0s',
  '99999999999999999999d',
  '0000-00-00',
];

/**
 * Generates YAML that is still valid, but has one value replaced with a different type.
 * @param names extra values that are meaningful in this document
 */
export function withOtherValue(text: string, names: readonly string[] = []): fc.Arbitrary<Buffer> {
  const values = text.matchAll(
    /(?<=\w: )(?:[\w./-]+|\[[^[\]\n]*\]|\{[^{}\n]*\}|"[^"\n]*"|'[^'\n]*')(?=[,\n]| [}\]])/gu,
  );
  return fc
    .tuple(fc.noBias(fc.constantFrom(...values)), fc.constantFrom(...YAML_VALUES, ...names))
    .map(([{ 0: old, index }, value]) =>
      Object.defineProperty(
        Buffer.from(text.slice(0, index) + value + text.slice(index + old.length)),
        fc.toStringMethod,
        {
          value: () => `line ${text.slice(0, index).split('\n').length}: ${value} for ${old}`,
        },
      ),
    );
}

/** `undefined` removes the field. */
const JSON_VALUES = [
  undefined,
  null,
  true,
  0,
  -1,
  1.5,
  2 ** 53,
  [],
  {},
  [[]],
  [{}],
  [null],
  { a: null },
  '',
  ' ',
  '__proto__',
  'constructor',
  '/',
  '..',
  '../../x',
  '/a/../b',
  'a\0b',
  'a\nb',
  '(',
  '$&',
  '-x',
  '%',
];

function pathsIn(value: unknown): string[][] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [[key], ...pathsIn(inner).map((path) => [key, ...path])]);
}

function withValueAt(value: unknown, [first, ...rest]: readonly string[], other: unknown): unknown {
  if (first === undefined || typeof value !== 'object' || value === null) return other;
  const entries = Object.entries(value).map(([key, inner]): [string, unknown] => [
    key,
    key === first ? withValueAt(inner, rest, other) : inner,
  ]);
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

/**
 * Generates JSON that is still valid, but has up to three values replaced or removed.
 * @param values extra values that are meaningful in this document
 */
export function withOtherJson(sample: unknown, values: readonly unknown[] = []): fc.Arbitrary<Buffer> {
  const edit = fc.noBias(fc.tuple(fc.constantFrom(...pathsIn(sample)), fc.constantFrom(...JSON_VALUES, ...values)));
  return fc.array(edit, { minLength: 1, maxLength: 3 }).map((edits) => {
    const changed = edits.reduce<unknown>((value, [path, other]) => withValueAt(value, path, other), sample);
    return Object.defineProperty(Buffer.from(JSON.stringify(changed)), fc.toStringMethod, {
      value: () => fc.stringify(edits),
    });
  });
}

/** @param name path relative to `test/fixtures/fuzz` */
export const readSample = (name: string): Buffer => readFileSync(new URL(`../fixtures/fuzz/${name}`, import.meta.url));

/** Calls `read` with a temporary folder that contains only these files, and then removes the folder. */
export async function inFolder<T>(
  files: Record<string, Buffer | string>,
  read: (folder: string) => T | Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-fuzz-'));
  try {
    for (const [name, bytes] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), bytes);
    }
    return await read(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Matches signs that an unexpected value leaked into a message. */
export const STRAY_VALUE = /\b(?:undefined|NaN)\b|\[object /u;

/** Fails if a result contains a number that JSON cannot store, or a text into which an unexpected value leaked. */
export function expectNoStrayValue(result: unknown): void {
  JSON.stringify(result, (key, value: unknown) => {
    const isStray =
      typeof value === 'function' ||
      (typeof value === 'number' && !Number.isFinite(value)) ||
      (typeof value === 'string' && STRAY_VALUE.test(value));
    if (isStray) expect.fail(`The field "${key}" has the value ${String(value)}.`);
    return value instanceof Map || value instanceof Set ? [...value] : value;
  });
}

export function* chunksOf(bytes: Buffer, size: number): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

export async function* streamOf(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  yield* chunksOf(bytes, size);
}

export interface FuzzOptions {
  /** Number of rounds in the default test run. */
  rounds: number;
  /** Error classes that the parser may throw. Any other exception fails the test. */
  refusals?: readonly (abstract new (...args: never[]) => Error)[];
}

/** @param parse parses the input and asserts that anything it accepts is valid */
export async function fuzz<T>(
  inputs: fc.Arbitrary<T>,
  { rounds, refusals = [] }: FuzzOptions,
  parse: (input: T) => unknown,
): Promise<void> {
  await fc.assert(
    fc.property(inputs, async (input) => {
      const before = getHeapStatistics().external_memory;
      try {
        await parse(input);
      } catch (thrown) {
        if (!(thrown instanceof Error) || !refusals.some((refusal) => thrown instanceof refusal)) throw thrown;
        expect(thrown.message).toMatch(/\w+ \w+/u);
        expect(thrown.message).not.toMatch(STRAY_VALUE);
      }
      // Discard the message style problems, because the messages quote the mutated input.
      takeFaultsOfErrors();
      expect(getHeapStatistics().external_memory - before).toBeLessThan(MAX_ALLOCATED);
    }),
    isLongRun
      ? // The per-input timeout makes fast-check report the input on which a parser hangs.
        {
          numRuns: rounds * LONG.factor,
          plugins: [fc.interruptAfterTimeLimit(LONG.milliseconds), fc.timeout(LONG.milliseconds / 2)],
        }
      : { numRuns: rounds },
  );
}

/** A row in a table of parsers that take text. */
export interface TextParser extends Pick<FuzzOptions, 'refusals'> {
  name: string;
  sample: string;
  /** Text in the JSON of the intact sample's result. It shows that the parser understands the sample. */
  finds: string;
  /** Replacements in the sample that once found a bug. They are tried with every seed. */
  regressions?: [from: string, to: string][];
  read: (text: string) => unknown;
}

export async function fuzzText({ sample, finds, read, refusals = [], regressions = [] }: TextParser): Promise<void> {
  expect(JSON.stringify(await read(sample))).toContain(finds);
  const inputs = damagedText(sample, [...'="\'\\:;/{}$#', '../']);
  const check = async (text: string): Promise<void> => expectNoStrayValue(await read(text));
  for (const [from, to] of regressions)
    await fuzz(fc.constant(sample.replace(from, to)), { rounds: 1, refusals }, check);
  await fuzz(inputs, { rounds: 100, refusals }, check);
}
