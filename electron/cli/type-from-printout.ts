/**
 * Prompts for shares and keys that are typed from a printout. Input is hidden, but the user can reveal one group or
 * line at a time.
 */
import { EngineError } from '../contract/errors.ts';
import {
  type ShareFormat,
  FORMATS_IN_LINES,
  FORMATS_TYPED_TWICE,
  isWholeKeyFormat,
} from '../contract/recovery-keys.ts';
import { pluralize } from '../contract/wording.ts';
import { Questions, requireAnswer } from './run-in-terminal/questions.ts';
import type { ProcessContext } from './terminal.ts';
import { typeRestOfSheet } from './type-sheet.ts';

const GROUP = /\S(?:\s*\S){0,3}/gu;
const ERASE_LINE_ABOVE = '\u001b[A\r\u001b[K';
/** An empty line after one of these is part of the printout and does not end the input. */
const HEADING = /^\s*(?:#|To restore key|-----BEGIN|[A-Z][a-z]+: )/u;

export interface TypedEntry {
  label: string;
  text: string;
}

/**
 * Prompts for a printed key, either as a single line or as multiple lines terminated by an empty one.
 * @throws EngineError `waiting` on Ctrl-C
 */
export function typeKey(io: ProcessContext, format: ShareFormat | undefined): Promise<string> {
  const questions = new Questions(io);
  const prompt = 'Secret (input hidden): ';
  if (format === 'age') return requireAnswer(questions.hiddenLines(prompt, nextLineOfIdentity));
  const isInLines = format !== undefined && (FORMATS_IN_LINES.has(format) || format === 'pkcs8');
  if (!isInLines) return requireAnswer(questions.hidden(prompt));
  questions.say(
    'Type or paste each line as printed, including its number. Skip lines that start with #. Finish with an empty line.',
  );
  return requireAnswer(
    questions.hiddenLines(prompt, (typed) =>
      typed.at(-1)?.trim() === '' && !HEADING.test(typed.at(-2) ?? '') ? null : 'Next line (input hidden): ',
    ),
  );
}

/** A complete age identity has 71 alphanumeric characters. */
function nextLineOfIdentity(typed: readonly string[]): string | null {
  const solid = typed
    .filter((line) => !line.startsWith('#'))
    .join('')
    .replace(/[\s-]/gu, '');
  return solid.length >= 71 || typed.at(-1)?.trim() === ''
    ? null
    : 'Next line (input hidden; press Enter if there is none): ';
}

/**
 * Prompts for an unsplit key, or for shares until `total` is reached or the user enters an empty line.
 * @param total total number of shares, if known
 */
export async function typeEntries(
  io: ProcessContext,
  format: ShareFormat,
  total: number | undefined,
): Promise<TypedEntry[]> {
  const questions = new Questions(io);
  if (isWholeKeyFormat(format)) {
    const key = { label: 'the typed key', text: await typeKey(io, format) };
    if (FORMATS_TYPED_TWICE.has(format) && (await requireAnswer(questions.hidden('Confirm secret: '))) !== key.text)
      throw new EngineError('usage', 'The entries do not match. Nothing was enrolled.', {
        hint: 'Run the command again and enter the same value twice.',
      });
    return [key];
  }
  questions.say('Type each share as printed. Finish with an empty line.');
  if (format === 'ssss')
    questions.say(
      'For a Blackstart share sheet, type line 1 with its checksum. You are then asked for its other lines.',
    );
  const entries: TypedEntry[] = [];
  while (entries.length < (total ?? Infinity)) {
    const label = `entry ${entries.length + 1}`;
    const text = await requireAnswer(questions.hidden(`Share, ${label} (input hidden): `));
    if (text.trim() === '') break;
    const sheet = format === 'ssss' ? await typeRestOfSheet(io, text) : null;
    entries.push({ label, text: sheet ?? (await correctText(io, format, text)) });
  }
  return entries;
}

/** Lets the user correct rejected input. Returns the corrected entries, or null if the user cancels. */
export async function correctEntries(
  io: ProcessContext,
  format: ShareFormat,
  entries: readonly TypedEntry[],
): Promise<TypedEntry[] | null> {
  const which =
    entries.length === 1
      ? 'Type y to correct the entry'
      : `To correct an entry, type its number (1 to ${entries.length})`;
  const answer = (await requireAnswer(new Questions(io).line(`${which}, or press Enter to cancel: `))).trim();
  if (answer === '' || /^no?$/iu.test(answer)) return null;
  const chosen = entries.length === 1 ? entries[0] : entries[Number(answer) - 1];
  if (chosen === undefined) return correctEntries(io, format, entries);
  const text = await correctText(io, format, chosen.text);
  return entries.map((entry) => (entry === chosen ? { ...entry, text } : entry));
}

interface Part {
  /** What the user types to select this part. Numbered lines use their printed number. */
  name: string;
  start: number;
  text: string;
}

function partsOf(text: string, unit: 'group' | 'word' | 'line'): Part[] {
  const found = [...text.matchAll({ group: GROUP, word: /\S+/gu, line: /^[^#\n].*$/gmu }[unit])];
  const printed = found.map(([part]) => (unit === 'line' ? /^\s*(\d+|id)\s*:/u.exec(part)?.[1] : undefined));
  const isNumbered = printed.some((name) => name !== undefined);
  return found.flatMap(({ 0: part, index }, at) => {
    const name = isNumbered ? printed[at] : String(at + 1);
    return name === undefined ? [] : [{ name, start: index, text: part }];
  });
}

/** Reveals one part at a time and erases it from the screen afterwards. */
async function correctText(io: ProcessContext, format: ShareFormat, typed: string): Promise<string> {
  const questions = new Questions(io);
  const unit = FORMATS_IN_LINES.has(format) ? 'line' : format === 'slip39' ? 'word' : 'group';
  for (let text = typed; ;) {
    const parts = partsOf(text, unit);
    const size =
      unit === 'group'
        ? `${text.replace(/\s/gu, '').length} characters in ${parts.length} groups of four`
        : pluralize(parts.length, unit, `${unit}s`);
    // The answer is hidden, because people type the next share here by mistake.
    const name = (
      await requireAnswer(
        questions.hidden(`  ${size}. Type a ${unit} number to review it, or press Enter to continue: `),
      )
    ).trim();
    if (name === '') return text;
    const part = parts.find((one) => one.name === name);
    if (part === undefined) {
      questions.say(`  No such ${unit}. To insert a missing ${unit}, append it to the previous one.`);
      continue;
    }
    text =
      text.slice(0, part.start) +
      (await askAgain(io, `${unit} ${name}`, part.text, unit === 'line')) +
      text.slice(part.start + part.text.length);
  }
}

async function askAgain(io: ProcessContext, name: string, shown: string, isLine: boolean): Promise<string> {
  const plain = shown.replace(/\s+/gu, ' ');
  io.stderr.write(`${plain}\n`);
  try {
    const typed = await requireAnswer(new Questions(io).hidden(`  Retype ${name}, or press Enter to keep it: `));
    if (typed === '') return shown;
    if (!isLine) return typed;
    const number = /^\s*\w+\s*:/u.test(typed) ? '' : (/^\s*\w+\s*:/u.exec(shown)?.[0] ?? '');
    return `${number}${typed}`.replace(/(?<=\S)\s+(?=\d+:)/gu, '\n');
  } finally {
    io.stderr.write(ERASE_LINE_ABOVE.repeat(1 + Math.ceil(plain.length / (io.stderr.columns || 80))));
  }
}
