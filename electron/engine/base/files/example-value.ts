/** Generates example values from a field's schema, so the examples in error messages are always valid. */
import { z } from 'zod';
import { Day, Duration, Id, Name, Period, Sha256, Size, Timestamp } from '../../../contract/scalars.ts';
import { splitCommandLine, suggestNumber, suggestTexts, textPatternOf } from './suggest-value.ts';

type JsonSchema = Readonly<Record<string, unknown>>;

/** Examples by field name, for fields whose schema alone does not yield a useful one. */
const BY_NAME: Readonly<Record<string, unknown>> = {
  run: ['program', 'argument'],
  stop: ['program', 'argument'],
  pipe: [['program', 'argument'], ['program']],
  version_run: ['program', '--version'],
  confirm: 'The owner has been notified.',
  question: 'Is the database lost?',
  statement: 'The safe was opened.',
  scenario: 'The server is down.',
  title: 'Short description',
  template: 'The service is down.',
  name: 'Ann Smith',
  phone: '+49 711 2345',
  sms: '+49 711 2345',
  email: 'ann@example.org',
  by: 'Ann Smith',
  reason: 'The register was used',
  role: 'operator',
  verify: [{ stdout: { contains: 'ok' } }],
  capture: { users: { stdout: true, type: 'int' } },
  schedule: 'daily',
  keeps: { for: '30d' },
  number: { min: 1 },
  at: 'H+0:45',
  json: '/users/0',
  when: 'users > 0',
  url: 'https://example.org/health',
  path: 'dump.sql',
  file: 'dump.sql',
  env: 'NAME',
  version: '>=16',
  query: 'SELECT 1',
};

const FORMS: ReadonlyMap<unknown, string> = new Map<unknown, string>(
  (
    [
      [Duration, '15m'],
      [Period, '90d'],
      [Size, '200MiB'],
      [Day, '2026-04-25'],
      [Timestamp, '2026-04-25T14:30:00Z'],
      [Id, 'a-name'],
      [Name, 'a_name'],
      [Sha256, 'ab'.repeat(32)],
    ] as const
  ).map(([schema, value]) => [textPatternOf(schema), value]),
);

const schemas = new WeakMap<z.ZodType, JsonSchema>();

/** A longer suggestion is harder to read than the generic example. */
const MAX_LENGTH = 200;

/**
 * Returns an example of the field at `path`, such as `confirm: The owner has been notified.`, or null if the schema has
 * no such field. For the empty path, it returns the top-level fields.
 * @param data the user's input, used to select a union member
 */
export function exampleForField(schema: z.ZodType, path: readonly (string | number)[], data: unknown): string | null {
  const field = schemaAt(schema, path, data).schema;
  if (field === null) return null;
  const isNamed = typeof path.at(-1) === 'string';
  const value = valueFor(field, isNamed ? String(path.at(-1)) : '', 0);
  if (path.length === 0) return writeFields(value);
  return value === undefined ? null : writeField(path, write(value));
}

/** Suggests a corrected field, such as `budget: 90m` for `90 min`. Returns null if the intent is unclear. */
export function suggestCorrection(schema: z.ZodType, path: readonly (string | number)[], data: unknown): string | null {
  const { schema: field, data: written } = schemaAt(schema, path, data);
  const meant = field === null ? [] : meantValues(field, String(path.at(-1)), written);
  const shown = meant.map(write).join(' or ');
  return shown === '' || shown.length > MAX_LENGTH ? null : writeField(path, shown);
}

/** A list item is shown inside its list. */
function writeField(path: readonly (string | number)[], value: string): string | null {
  const name = path.findLast((part) => typeof part === 'string');
  if (name === undefined) return null;
  return `${name}: ${typeof path.at(-1) === 'number' ? `[${value}]` : value}`;
}

function writeFields(value: unknown): string | null {
  return isSchema(value)
    ? Object.entries(value)
        .map(([name, item]) => `${name}: ${write(item)}`)
        .join(', ')
    : null;
}

/**
 * Converts the input to values that the field accepts. Returns several if it is ambiguous, and none if the intent is
 * unclear.
 */
function meantValues(schema: JsonSchema, name: string, written: unknown): unknown[] {
  const alternatives = alternativesOf(schema);
  if (alternatives.length > 0)
    return alternatives.map((one) => meantValues(one, name, written)).find((found) => found.length > 0) ?? [];
  const text = typeof written === 'string' || typeof written === 'number' ? String(written) : null;
  switch (schema['type']) {
    case 'string':
      if (Array.isArray(written) && written.every((one) => typeof one === 'string'))
        return [written.some((one) => one.includes('/')) ? written[0] : written.join('; ')].filter((one) =>
          typeFits(schema, one),
        );
      return text === null ? [] : suggestTexts(schema['pattern'], text);
    case 'integer':
    case 'number':
      return typeof written === 'string' ? [suggestNumber(written)].filter((one) => one !== null) : [];
    case 'array':
      return meantList(schema, name, written);
    default:
      return [];
  }
}

/** Handles a single item given instead of a list, or a string that contains several items. */
function meantList(schema: JsonSchema, name: string, written: unknown): unknown[] {
  const items = isSchema(schema['items']) ? schema['items'] : {};
  if (isSchema(written)) {
    const known = fieldsOf(items, written);
    return Object.keys(written).every((field) => known.includes(field)) ? [[written]] : [];
  }
  if (typeof written !== 'string' || written.trim() === '' || items['type'] !== 'string') return [];
  const isCommand = Array.isArray(BY_NAME[name]) && typeFits(schema, BY_NAME[name]);
  return [isCommand ? splitCommandLine(written) : written.split(/\s*[,;]\s*/u)];
}

/** Returns the fields that are allowed next to the one at `path`. */
export function siblingFields(schema: z.ZodType, path: readonly (string | number)[], data: unknown): string[] {
  const around = schemaAt(schema, path.slice(0, -1), data);
  return around.schema === null ? [] : fieldsOf(around.schema, around.data);
}

interface SchemaAt {
  schema: JsonSchema | null;
  data: unknown;
}

function schemaAt(schema: z.ZodType, path: readonly (string | number)[], data: unknown): SchemaAt {
  const whole =
    schemas.get(schema) ?? z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', reused: 'inline' });
  schemas.set(schema, whole);
  return path.reduce<SchemaAt>(
    (at, part) => ({
      schema: at.schema === null ? null : partOf(at.schema, part, at.data),
      data: itemOf(at.data, part),
    }),
    { schema: whole, data },
  );
}

function fieldsOf(schema: JsonSchema, data: unknown): string[] {
  const alternatives = alternativesOf(schema);
  if (alternatives.length === 0) return isSchema(schema['properties']) ? Object.keys(schema['properties']) : [];
  const fitting = alternatives.filter((one) => fits(one, data));
  return [...new Set((fitting.length > 0 ? fitting : alternatives).flatMap((one) => fieldsOf(one, data)))];
}

function itemOf(data: unknown, part: string | number): unknown {
  if (Array.isArray(data)) return data[Number(part)];
  return isSchema(data) ? data[String(part)] : undefined;
}

function isSchema(value: unknown): value is JsonSchema {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function alternativesOf(schema: JsonSchema): JsonSchema[] {
  const found = [schema['anyOf'], schema['oneOf']].find((list) => Array.isArray(list));
  return Array.isArray(found) ? found.filter(isSchema) : [];
}

/** Returns the schema of a field or item, using the union member whose constants match the input. */
function partOf(schema: JsonSchema, part: string | number, data: unknown): JsonSchema | null {
  const alternatives = alternativesOf(schema);
  if (alternatives.length > 0) {
    const fitting = alternatives.filter((one) => fits(one, data));
    return [...fitting, ...alternatives].map((one) => partOf(one, part, data)).find((found) => found !== null) ?? null;
  }
  if (typeof part === 'number') return isSchema(schema['items']) ? schema['items'] : null;
  const properties = isSchema(schema['properties']) ? schema['properties'] : {};
  const found = Object.hasOwn(properties, part) ? properties[part] : schema['additionalProperties'];
  return isSchema(found) ? found : null;
}

function fits(schema: JsonSchema, data: unknown): boolean {
  const properties = isSchema(schema['properties']) ? schema['properties'] : {};
  return (
    isSchema(data) &&
    Object.entries(properties).some(
      ([name, field]) => isSchema(field) && 'const' in field && field['const'] === data[name],
    )
  );
}

function valueFor(schema: JsonSchema, name: string, depth: number): unknown {
  if (depth > 6) return undefined;
  if ('const' in schema) return schema['const'];
  if (Array.isArray(schema['enum'])) return schema['enum'][0];
  if (Object.hasOwn(BY_NAME, name) && typeFits(schema, BY_NAME[name])) return BY_NAME[name];
  const [alternative] = alternativesOf(schema).filter((one) => one['type'] !== 'null');
  if (alternative !== undefined) return valueFor(alternative, name, depth);
  if (Array.isArray(schema['type'])) return valueFor({ ...schema, type: schema['type'][0] }, name, depth);
  switch (schema['type']) {
    case 'string':
      return FORMS.get(schema['pattern']) ?? (typeFits(schema, 'some text') ? 'some text' : undefined);
    case 'boolean':
      return true;
    case 'integer':
    case 'number':
      return Math.max(1, typeof schema['minimum'] === 'number' ? schema['minimum'] : 1);
    case 'array': {
      const item = isSchema(schema['items']) ? valueFor(schema['items'], '', depth + 1) : undefined;
      return item === undefined ? undefined : [item];
    }
    case 'object':
      return objectFor(schema, depth);
    default:
      return undefined;
  }
}

/** Builds an example with the required fields, or with the first field if none is required. */
function objectFor(schema: JsonSchema, depth: number): unknown {
  const properties = Object.entries(isSchema(schema['properties']) ? schema['properties'] : {});
  const required = Array.isArray(schema['required']) ? schema['required'] : [];
  const wanted =
    required.length > 0 ? properties.filter(([field]) => required.includes(field)) : properties.slice(0, 1);
  const other = schema['additionalProperties'];
  const fields = wanted.map(([field, value]): [string, unknown] => [
    field,
    isSchema(value) ? valueFor(value, field, depth + 1) : 'some text',
  ]);
  if (fields.length === 0 && isSchema(other)) fields.push(['a-name', valueFor(other, '', depth + 1)]);
  return fields.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(fields);
}

function typeFits(schema: JsonSchema, value: unknown): boolean {
  const alternatives = alternativesOf(schema);
  if (alternatives.length > 0) return alternatives.some((one) => typeFits(one, value));
  const type = Array.isArray(value) ? 'array' : typeof value;
  return (
    schema['type'] === type &&
    (typeof schema['pattern'] !== 'string' ||
      (typeof value === 'string' && new RegExp(schema['pattern'], 'u').test(value)))
  );
}

/** Matches strings that YAML would misparse or cut short without quotes. */
const NEEDS_QUOTES = /^(?![-+]?[\p{L}\d/+]|--[\p{L}\d])|[:#,[\]{}]|^\+?\d+$|^(?:true|false|null|yes|no|on|off)$/iu;

/** Formats a value as one line of YAML, quoting only where necessary. */
function write(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(write).join(', ')}]`;
  if (isSchema(value)) return `{ ${writeFields(value) ?? ''} }`;
  return typeof value === 'string' && NEEDS_QUOTES.test(value) ? `'${value.replaceAll("'", "''")}'` : String(value);
}
