/**
 * Detects typos that create an unintended field: a missing space after a colon, a comma in an unquoted value, or
 * missing indentation.
 */
import { quoted } from './explain-yaml.ts';
import type { FieldPath } from './lint-finding.ts';
import { isRecord, valueAt } from './plain-data.ts';
import type { ParsedBlock } from './yaml-block.ts';

export interface FieldMistake {
  message: string;
  fix: string;
}

/**
 * @param path path of the unknown field
 * @param isKnown returns true if the schema has a field at the given path
 */
export function findFieldMistake(
  path: FieldPath,
  block: ParsedBlock,
  isKnown: (path: FieldPath) => boolean,
): FieldMistake | null {
  const key = String(path.at(-1));
  const around = valueAt(block.data, path.slice(0, -1));
  if (!isRecord(around)) return null;
  const isWord = around[key] === null && block.sourceOf(path) === null; // The key has no colon.
  if (isWord) return explainBareKey(key, around);
  const keys = Object.keys(around);
  const above = keys[keys.indexOf(key) - 1];
  if (above === undefined || around[above] !== null || !isKnown([...path.slice(0, -1), above, key])) return null;
  return {
    message: `Unknown field ${key}. The preceding field ${above} has no value.`,
    fix: `If it belongs under ${above}, indent it and its nested lines by two more spaces.`,
  };
}

/** Inside braces, a comma ends the value and the rest is parsed as the next field. */
function explainBareKey(key: string, around: Readonly<Record<string, unknown>>): FieldMistake | null {
  const [, name, rest = ''] = /^([\w-]+):(\S.*)$/u.exec(key) ?? [];
  if (name !== undefined) return { message: `A space is missing after "${name}:".`, fix: `Use: ${name}: ${rest}` };
  const fields = Object.entries(around);
  const [number, amount] = /^\d{3}$/u.test(key) ? (fields.find(([, value]) => typeof value === 'number') ?? []) : [];
  if (number !== undefined)
    return {
      message: `${String(amount)},${key} is parsed as the number ${String(amount)} followed by a field named ${key}.`,
      fix: `Remove the comma from the number: ${number}: ${String(amount)}${key}`,
    };
  const [before, text] = fields[fields.findIndex(([name]) => name === key) - 1] ?? [];
  if (before === undefined || typeof text !== 'string') return null;
  return {
    message: `The comma ends the value of ${before}, so "${key}" is parsed as a field.`,
    fix: `Quote the entire value: ${before}: ${quoted(`${text}, ${key}`)}`,
  };
}
