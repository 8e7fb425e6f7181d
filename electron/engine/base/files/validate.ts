/** Converts schema validation issues to lint findings with file positions. */
import { type LintFinding, BLOCKS } from '../../../contract/runbook.ts';
import { WrittenFrontMatter } from '../../../contract/front-matter.ts';
import { z } from 'zod';
import { describeNonAscii } from './characters.ts';
import { isRecord, valueAt } from './plain-data.ts';
import { suggestCorrection, exampleForField, siblingFields } from './example-value.ts';
import { findFieldMistake } from './field-mistakes.ts';
import { type FieldPath, errorAt } from './lint-finding.ts';
import { readTypedText, suggestKey, suggestWord } from './suggest-value.ts';
import type { ParsedBlock } from './yaml-block.ts';

type Issue = z.core.$ZodIssue;

/** Thousands of unknown keys mean malicious or accidental input, so only the first few are reported. */
const MAX_SHOWN = 50;

/** Returns the validated value, or a finding for every error. */
export function validateBlock<S extends z.ZodType>(
  schema: S,
  block: ParsedBlock,
): { ok: true; value: z.output<S> } | { ok: false; findings: LintFinding[] } {
  const result = schema.safeParse(block.data);
  if (result.success) return { ok: true, value: result.data };
  const issues = result.error.issues.flatMap((issue) => flatten(issue, []));
  const judged: BlockWithSchema = {
    ...block,
    example: (path) => exampleForField(schema, path, block.data),
    correction: (path) => suggestCorrection(schema, path, block.data),
    siblings: (path) => siblingFields(schema, path, block.data),
    names: () => [...(OF_RUNBOOK.has(schema) ? runbookNames() : namesIn(schema))],
  };
  return { ok: false, findings: dropRedundantIssues(issues).flatMap((issue) => findingsOf(issue, judged)) };
}

/** Rewrites the values that the schema rejects although their meaning is clear, such as `4 hours` and `yes`. */
export function withStandardForms(schema: z.ZodType, written: unknown): unknown {
  const { error } = schema.safeParse(written);
  if (error === undefined) return written;
  const data = structuredClone(written);
  for (const issue of error.issues.flatMap((one) => flatten(one, []))) {
    const path = pathOf(issue);
    const meant = standardFormOf(issue, valueAt(data, path));
    const parent = valueAt(data, path.slice(0, -1));
    if (meant !== undefined && typeof parent === 'object' && parent !== null)
      Reflect.set(parent, String(path.at(-1)), meant);
  }
  return data;
}

function standardFormOf(issue: Issue, value: unknown): unknown {
  if (typeof value !== 'string') return undefined;
  if (issue.code === 'invalid_value') return issue.values.find((one) => typeof one === 'number' && `${one}` === value);
  if (issue.code === 'invalid_format') return readTypedText(issue.pattern, value);
  const wantsBoolean = issue.code === 'invalid_type' && issue.expected === 'boolean';
  return wantsBoolean ? OLD_BOOLEANS.get(value.toLowerCase()) : undefined;
}

/** A parsed block with schema lookups for building error messages. */
interface BlockWithSchema extends ParsedBlock {
  example(path: FieldPath): string | null;
  /** Returns the corrected field, or null if the intent is unclear. */
  correction(path: FieldPath): string | null;
  /** Returns the fields that are allowed at the same level. */
  siblings(path: FieldPath): string[];
  /** Returns all field names in the format. */
  names(): string[];
}

const OF_RUNBOOK: ReadonlySet<z.ZodType> = new Set<z.ZodType>([WrittenFrontMatter, ...Object.values(BLOCKS)]);

/** Builds the fix for an invalid value from a correction or an example. */
function writeLike(path: FieldPath, block: BlockWithSchema): string {
  const example = block.correction(path) ?? block.example(path);
  return example === null ? 'Correct the value.' : `Example: ${example}`;
}

/**
 * Drops issues that another issue at the same path explains better, such as a field that is missing because it is
 * misspelt, or the safe-integer limit.
 */
function dropRedundantIssues(issues: readonly Issue[]): Issue[] {
  const fieldsWith = (codes: readonly Issue['code'][]): Set<string> =>
    new Set(
      issues.filter((issue) => codes.includes(issue.code) && !isWidest(issue)).map((issue) => issue.path.join('.')),
    );
  const formed = fieldsWith(['unrecognized_keys', 'invalid_format']);
  const limited = fieldsWith(['too_big', 'too_small']);
  return issues.filter((issue) => {
    const path = issue.path.join('.');
    return issue.code === 'custom' ? !formed.has(path) : !isWidest(issue) || !limited.has(path);
  });
}

function isWidest(issue: Issue): boolean {
  return (
    (issue.code === 'too_big' && issue.maximum === Number.MAX_SAFE_INTEGER) ||
    (issue.code === 'too_small' && issue.minimum === Number.MIN_SAFE_INTEGER)
  );
}

/** For a union, reports only the issues of the member that the author most likely intended. */
function flatten(issue: Issue, prefix: FieldPath): Issue[] {
  const path = [...prefix, ...pathOf(issue)];
  if (issue.code === 'invalid_union' && issue.errors.length > 0) {
    const likely = [...issue.errors].sort((a, b) => penalty(a) - penalty(b))[0] ?? [];
    const found = likely.flatMap((inner) => flatten(inner, path));
    if (found.length > 0) return found;
  }
  return [{ ...issue, path }];
}

/** Scores how unlikely a union member is. A missing required field or more unrecognised keys raise the score. */
function penalty(issues: readonly Issue[]): number {
  return issues.reduce((sum, issue) => {
    if (issue.path.length === 0 && issue.code === 'invalid_type') return sum + 100;
    if (issue.path.length === 0 && issue.code === 'invalid_value') return sum + 50;
    if (issue.code === 'unrecognized_keys') return sum + (issue.path.length === 0 ? 10 * issue.keys.length : 2);
    if (issue.path.length === 1 && issue.code === 'invalid_type') return sum + 5;
    return sum + 1;
  }, 0);
}

function pathOf(issue: Issue): (string | number)[] {
  return issue.path.map((part) => (typeof part === 'number' ? part : String(part)));
}

function findingsOf(issue: Issue, block: BlockWithSchema): LintFinding[] {
  const path = pathOf(issue);
  const isItem = path.length === 1 && typeof path[0] === 'number';
  const name = path.length === 0 ? 'The YAML' : isItem ? `Item ${Number(path[0]) + 1}` : path.join('.');
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.slice(0, MAX_SHOWN).map((key) => unknownField([...path, key], block));
    case 'invalid_type':
      return [wrongType(path, name, issue.expected, block)];
    case 'invalid_value':
      return [wrongValue(path, name, issue.values, block)];
    case 'too_big':
    case 'too_small':
      return [errorAt(block.locate(path), 'wrong-form', `${name} ${limitWords(issue)}.`, writeLike(path, block))];
    case 'invalid_union':
      return [wrongAlternative(path, name, issue, block)];
    case 'invalid_key':
      return [wrongKey(path, issue, block)];
    default:
      return [wrongForm(path, name, issue, block)];
  }
}

/** @param wanted sibling fields that are missing */
function unknownField(path: FieldPath, block: BlockWithSchema, wanted: readonly string[] = []): LintFinding {
  const key = String(path.at(-1));
  const slip = findFieldMistake(path, block, (inner) => block.example(inner) !== null);
  if (slip !== null) return errorAt(block.locate(path, 'key'), 'unknown-field', slip.message, slip.fix);
  const foreign = describeNonAscii(key);
  const siblings = block.siblings(path);
  const meant = suggestWord(key, wanted) ?? suggestWord(key, siblings) ?? suggestWord(key, block.names());
  const fix =
    foreign !== null
      ? 'Retype the name using ASCII letters.'
      : meant === key
        ? 'Remove the field. It is only allowed in other blocks or in another variant of this block.'
        : meant === null
          ? `Remove the field.${siblings.length === 0 || siblings.length > 24 ? '' : ` Valid fields: ${siblings.join(', ')}.`}`
          : `Did you mean ${meant}?`;
  return errorAt(
    block.locate(path, 'key'),
    'unknown-field',
    `Unknown field ${key}${foreign === null ? '' : `: ${foreign}`}.`,
    fix,
  );
}

/** Also handles a field that is present but misspelt. */
function missing(path: FieldPath, name: string, block: BlockWithSchema): LintFinding {
  const around = path.slice(0, -1);
  const parent = valueAt(block.data, around);
  const known = new Set(block.siblings(path));
  const strangers = isRecord(parent) ? Object.keys(parent).filter((key) => !known.has(key)) : [];
  const misspelt = strangers.find((key) => suggestWord(key, [String(path.at(-1))]) !== null || /^[\w-]+:\S/u.test(key));
  if (misspelt !== undefined) return unknownField([...around, misspelt], block, [String(path.at(-1))]);
  return errorAt(
    block.locate(around),
    'missing-field',
    `${name} is required.`,
    `Add: ${block.example(path) ?? String(path.at(-1) ?? 'the required fields')}`,
  );
}

function wrongValue(path: FieldPath, name: string, values: readonly unknown[], block: BlockWithSchema): LintFinding {
  const value = valueAt(block.data, path);
  return value === undefined
    ? missing(path, name, block)
    : errorAt(block.locate(path), 'wrong-value', `${name} must be ${oneOf(values)}.`, guess(value, values));
}

function limitWords(issue: Extract<Issue, { code: 'too_big' | 'too_small' }>): string {
  const [word, limit] = issue.code === 'too_big' ? ['most', issue.maximum] : ['least', issue.minimum];
  if (issue.origin === 'array' || issue.origin === 'set')
    return `must have at ${word} ${limit} ${Number(limit) === 1 ? 'item' : 'items'}`;
  if (issue.origin === 'string')
    return `must have at ${word} ${limit} ${Number(limit) === 1 ? 'character' : 'characters'}`;
  return `must be at ${word} ${limit}`;
}

function wrongType(path: FieldPath, name: string, expected: string, block: BlockWithSchema): LintFinding {
  const value = valueAt(block.data, path);
  if (value === undefined) return missing(path, name, block);
  if (value === null && path.length > 0 && (block.sourceOf(path) ?? '') === '') return withoutValue(path, name, block);
  const unquoted = expected === 'string' ? unquotedText(path, name, value, block) : null;
  if (unquoted !== null) return unquoted;
  if (expected === 'boolean' && typeof value === 'string' && OLD_BOOLEANS.has(value.toLowerCase())) {
    return errorAt(
      block.locate(path),
      'wrong-type',
      `${name} must be true or false, but "${value}" is a string.`,
      `Use ${String(OLD_BOOLEANS.get(value.toLowerCase()))}.`,
    );
  }
  const shown =
    typeof value !== 'number' ? kindOf(value) : Number.isFinite(value) ? `the number ${value}` : 'a non-finite number';
  return errorAt(
    block.locate(path),
    'wrong-type',
    `${name} must be ${TYPE_WORDS[expected] ?? expected}, not ${shown}.`,
    writeLike(path, block),
  );
}

/** Reports an empty field. Its content may follow on lines that are not indented. */
function withoutValue(path: FieldPath, name: string, block: BlockWithSchema): LintFinding {
  const around = path.slice(0, -1);
  const parent = valueAt(block.data, around);
  const keys = isRecord(parent) ? Object.keys(parent) : [];
  const next = keys[keys.indexOf(String(path.at(-1))) + 1];
  const isStray = next !== undefined && path.at(-1) !== undefined && !block.siblings(path).includes(next);
  if (isStray && block.example([...path, next]) !== null) return unknownField([...around, next], block);
  const example = block.example(path);
  return errorAt(
    block.locate(path),
    'wrong-type',
    `${name} has no value.`,
    example === null ? 'Add a value or remove the line.' : `Add a value or remove the line. Example: ${example}`,
  );
}

/** Reports an unquoted string that YAML parses as another type. */
function unquotedText(path: FieldPath, name: string, value: unknown, block: BlockWithSchema): LintFinding | null {
  if (value === null || typeof value !== 'object') {
    const source = block.sourceOf(path) ?? JSON.stringify(value);
    return errorAt(
      block.locate(path),
      'quote-it',
      `${name} must be a string, but ${source} is parsed as ${kindOf(value)}.`,
      block.correction(path) === null ? `Quote the value: "${source}".` : writeLike(path, block),
    );
  }
  const [[key, rest] = [], ...others] = isRecord(value) ? Object.entries(value) : [];
  if (key === undefined || others.length > 0 || (typeof rest === 'object' && rest !== null)) return null;
  return errorAt(
    block.locate(path),
    'quote-it',
    `${name} must be a string, but it contains ": " and is parsed as a mapping.`,
    `Quote the value: "${key}: ${rest === null ? '' : typeof rest === 'string' ? rest : JSON.stringify(rest)}".`,
  );
}

const TYPE_WORDS: Readonly<Record<string, string>> = {
  string: 'a string',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
  number: 'a number',
  int: 'an integer',
  boolean: 'true or false',
};

const OLD_BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['yes', true],
  ['on', true],
  ['y', true],
  ['no', false],
  ['off', false],
  ['n', false],
]);

function kindOf(value: unknown): string {
  if (value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object') return 'a mapping';
  if (typeof value === 'string') return 'a string';
  return typeof value === 'boolean' ? 'a boolean' : 'a number';
}

const SUBJECTS = ['stdout', 'stderr', 'json', 'number', 'file', 'run'] as const;

function wrongAlternative(
  path: FieldPath,
  name: string,
  issue: z.core.$ZodIssueInvalidUnion,
  block: BlockWithSchema,
): LintFinding {
  const value = valueAt(block.data, path);
  if (issue.discriminator !== undefined) {
    const full = path.at(-1) === issue.discriminator ? path : [...path, issue.discriminator];
    const kind = path === full ? value : isRecord(value) ? value[issue.discriminator] : undefined;
    const at = block.locate(full);
    if (kind === undefined) return missing(full, full.join('.'), block);
    const options = 'options' in issue && Array.isArray(issue.options) ? issue.options : [];
    return errorAt(
      at,
      'wrong-value',
      `Unknown ${issue.discriminator} ${JSON.stringify(kind)}${options.length > 0 ? `; expected one of ${options.map(String).join(', ')}` : ''}.`,
      guess(kind, options),
    );
  }
  return errorAt(block.locate(path), 'wrong-form', `${name} has an invalid format.`, writeLike(path, block));
}

function wrongKey(path: FieldPath, issue: z.core.$ZodIssueInvalidKey, block: BlockWithSchema): LintFinding {
  const key = String(path.at(-1));
  const [why] = issue.issues;
  const meant = why?.code === 'invalid_format' ? suggestKey(why.pattern, key) : null;
  return errorAt(
    block.locate(path, 'key'),
    'wrong-form',
    `${key}: ${describeNonAscii(key) ?? why?.message ?? 'invalid name'}.`,
    meant === null ? 'Choose another name.' : `Use: ${meant}:`,
  );
}

function wrongForm(path: FieldPath, name: string, issue: Issue, block: BlockWithSchema): LintFinding {
  const value = valueAt(block.data, path);
  const foreign = issue.code === 'invalid_format' && typeof value === 'string' ? describeNonAscii(value) : null;
  const template = typeof value === 'string' && value.includes('{{');
  const fix = template
    ? 'Use a literal value. Templates are not supported in this field.'
    : foreign === null || block.correction(path) !== null
      ? writeLike(path, block)
      : 'Retype the value using ASCII letters.';
  return errorAt(
    block.locate(path),
    template ? 'template-place' : 'wrong-form',
    `${name}: ${foreign ?? (issue.message === 'Invalid input' ? 'invalid format' : issue.message)}.`,
    fix,
  );
}

/** An assertion with two subjects matches no union member, and an "unknown field" error would be misleading. */
export function assertionSubjectsIn(value: unknown): string[] {
  return isRecord(value) ? SUBJECTS.filter((subject) => Object.hasOwn(value, subject)) : [];
}

function oneOf(values: readonly unknown[]): string {
  const shown = values.map((value) => String(value));
  return shown.length === 1 ? (shown[0] ?? '') : `one of ${shown.join(', ')}`;
}

function guess(value: unknown, values: readonly unknown[]): string {
  const meant = typeof value === 'string' ? suggestWord(value, values.map(String)) : null;
  if (meant !== null && meant !== value) return `Did you mean ${meant}?`;
  if (values.length > 1) return 'Use one of these values.';
  return `Use ${String(values[0])}${meant === value && meant !== null ? ', without quotes' : ''}.`;
}

let known: ReadonlySet<string> | undefined;

/** Returns all field names of the runbook format, for "did you mean" suggestions. */
function runbookNames(): ReadonlySet<string> {
  known ??= new Set([WrittenFrontMatter, ...Object.values(BLOCKS)].flatMap((schema) => [...namesIn(schema)]));
  return known;
}

function namesIn(schema: z.ZodType): ReadonlySet<string> {
  const names = new Set<string>();
  collectNames(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), names);
  return names;
}

function collectNames(schema: unknown, names: Set<string>): void {
  if (typeof schema !== 'object' || schema === null) return;
  if (isRecord(schema) && isRecord(schema['properties']))
    for (const name of Object.keys(schema['properties'])) names.add(name);
  for (const item of Object.values(schema)) collectNames(item, names);
}
