/** Slips that make a field out of what was meant as none: a colon without its space, a comma in a text, a line that is not indented. */
import { quoted } from './explain-yaml.ts';
import type { FieldPath } from './lint-finding.ts';
import { isRecord, valueAt } from './plain-data.ts';
import type { ParsedBlock } from './yaml-block.ts';

export interface FieldMistake {
  message: string;
  fix: string;
}

/** @param path of a field that its place does not have. @param isKnown whether the format has a field at a path */
export function findFieldMistake(
  path: FieldPath,
  block: ParsedBlock,
  isKnown: (path: FieldPath) => boolean,
): FieldMistake | null {
  const key = String(path.at(-1));
  const around = valueAt(block.data, path.slice(0, -1));
  if (!isRecord(around)) return null;
  const isWord = around[key] === null && block.sourceOf(path) === null; // it has not even a colon
  if (isWord) return slipOfWord(key, around);
  const keys = Object.keys(around);
  const above = keys[keys.indexOf(key) - 1];
  if (above === undefined || around[above] !== null || !isKnown([...path.slice(0, -1), above, key])) return null;
  return {
    message: `${key} is not a field here, and ${above} above it has no value.`,
    fix: `If it belongs to ${above}, begin its line with two more spaces, and the lines that belong to it too.`,
  };
}

/** Between braces a comma ends a value, and what follows it is read as the next field. */
function slipOfWord(key: string, around: Readonly<Record<string, unknown>>): FieldMistake | null {
  const [, name, rest = ''] = /^([\w-]+):(\S.*)$/u.exec(key) ?? [];
  if (name !== undefined)
    return { message: `After "${name}:" a space is missing.`, fix: `Write it like this: ${name}: ${rest}` };
  const fields = Object.entries(around);
  const [number, amount] = /^\d{3}$/u.test(key) ? (fields.find(([, value]) => typeof value === 'number') ?? []) : [];
  if (number !== undefined)
    return {
      message: `${String(amount)},${key} is read as the number ${String(amount)} and a field ${key}.`,
      fix: `Write the number without a comma: ${number}: ${String(amount)}${key}`,
    };
  const [before, text] = fields[fields.findIndex(([name]) => name === key) - 1] ?? [];
  if (before === undefined || typeof text !== 'string') return null;
  return {
    message: `The comma ends the text of ${before}, and "${key}" is read as a field.`,
    fix: `Put the whole text in quotes: ${before}: ${quoted(`${text}, ${key}`)}`,
  };
}
