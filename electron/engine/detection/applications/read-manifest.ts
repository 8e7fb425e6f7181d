/** Parses manifests. JSON arrays are streamed entry by entry, because a manifest can contain an entire database. */
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { parse as parseYaml } from 'yaml';
import { attempt } from '../../base/platform/attempt.ts';
import { basename } from 'node:path';
import { formatBytes } from '../../../contract/wording.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

const MAX_YAML_BYTES = 1024 * 1024;
const MAX_ENTRY_CHARACTERS = 64 * 1024 * 1024;

const BLANKS = ' \t\r\n\ufeff';
type ParserState = 'start' | 'before-entry' | 'after-entry' | 'end';
/** Tokens allowed between entries. Any other character may be the remainder of a corrupt entry. */
const STATE_TRANSITIONS: Record<ParserState, Partial<Record<string, ParserState>>> = {
  start: { '{': 'end', '[': 'before-entry' },
  'before-entry': { '{': 'after-entry' },
  'after-entry': { ',': 'before-entry', ']': 'end' },
  end: {},
};

/** Returns false if the manifest could not be parsed to the end. */
export async function readManifest(
  path: string,
  onEntry: (entry: unknown) => void,
  signal: AbortSignal,
): Promise<boolean> {
  if (!path.endsWith('.yml')) return readJsonEntries(path, onEntry, signal);
  if (statSync(path).size > MAX_YAML_BYTES) throw tooLarge(path, MAX_YAML_BYTES);
  const entry = attempt((): unknown => parseYaml(readFileSync(path, 'utf8'), { logLevel: 'error' }));
  onEntry(entry);
  return typeof entry === 'object' && entry !== null;
}

/** Accepts a single object or an array of objects. */
async function readJsonEntries(path: string, onEntry: (entry: unknown) => void, signal: AbortSignal): Promise<boolean> {
  let entry = '';
  let objects = 0;
  let place: ParserState | undefined = 'start';
  let isInText = false;
  let isEscaped = false;
  for await (const piece of createReadStream(path, { encoding: 'utf8', signal })) {
    const text = String(piece);
    let start = 0;
    for (let at = 0; at < text.length; at += 1) {
      const character = text.charAt(at);
      if (objects === 0 && !BLANKS.includes(character)) place = STATE_TRANSITIONS[place][character];
      if (place === undefined) return false;
      if (isEscaped) isEscaped = false;
      else if (character === '"') isInText = !isInText;
      else if (isInText) isEscaped = character === '\\';
      else if (character === '{' && ++objects === 1) start = at;
      else if (character === '}' && --objects === 0) {
        const whole = entry + text.slice(start, at + 1);
        const value = attempt((): unknown => JSON.parse(whole));
        if (value === null) return false;
        onEntry(value);
        entry = '';
      }
    }
    if (objects > 0) entry += text.slice(start);
    if (entry.length > MAX_ENTRY_CHARACTERS) throw tooLarge(path, MAX_ENTRY_CHARACTERS);
  }
  return place === 'end' && objects === 0;
}

function tooLarge(path: string, limit: number): InconclusiveError {
  return new InconclusiveError(
    'too-large',
    `${basename(path)} has an entry of more than ${formatBytes(limit)}, so the backup was not compared with it. Test the backup with the application's own restore.`,
  );
}

/** @param field dotted path that also traverses arrays */
export function valuesOf(entry: unknown, field: string): string[] {
  const step = (values: unknown[], key: string): unknown[] =>
    values.flatMap((value): unknown => (typeof value === 'object' && value !== null ? Reflect.get(value, key) : []));
  return field
    .split('.')
    .reduce(step, [entry])
    .flatMap((value) => (typeof value === 'string' || typeof value === 'boolean' ? String(value) : []));
}
