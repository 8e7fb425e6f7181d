/** Suggests corrections for invalid field values, such as `90m` for `90 min`. */
import { z } from 'zod';
import { Day, Duration, Id, Name, Period, Size, Timestamp } from '../../../contract/scalars.ts';
import { parseTypedDuration, parseTypedPeriod } from '../../../contract/typed-duration.ts';
import { parseTypedDay, parseTypedTime } from '../../../contract/typed-time.ts';
import { closestWord } from './lint-finding.ts';

/** Parsers keyed by the field's pattern. Each returns several suggestions if the input is ambiguous. */
const readers = (): ReadonlyMap<unknown, (written: string) => string[]> =>
  new Map(
    (
      [
        [Duration, (written) => readDuration(written, parseTypedDuration)],
        [Period, (written) => readDuration(written, parsePeriodOrMonths)],
        [Size, readSize],
        [Day, readDay],
        [Timestamp, readTimestamp],
        [Id, (written) => slug(written, '-')],
        [Name, (written) => slug(written, '_')],
      ] satisfies [z.ZodType, (written: string) => string[]][]
    ).map(([schema, read]) => [textPatternOf(schema), read]),
  );

export function textPatternOf(schema: z.ZodType): unknown {
  return z.toJSONSchema(schema, { io: 'input' }).pattern;
}

/** @param pattern the field's pattern from its JSON Schema */
export function suggestTexts(pattern: unknown, written: string): string[] {
  return (readers().get(pattern)?.(written) ?? []).filter((one) => new RegExp(String(pattern), 'u').test(one));
}

/** Returns the standard form of a duration, period or date that has only one meaning. `pattern` is as in `suggestKey`. */
export function readTypedText(pattern: string | undefined, written: string): string | undefined {
  const source = sourceOfPattern(pattern);
  const schema = [Duration, Period, Day].find((one) => textPatternOf(one) === source);
  // In a period, "3 M" may mean months or minutes.
  if (schema === undefined || (schema === Period && /m$/iu.test(written))) return undefined;
  const meanings = suggestTexts(source, written);
  return meanings.length === 1 ? meanings[0] : undefined;
}

const sourceOfPattern = (pattern = ''): string | undefined => /^\/(.*)\/[a-z]*$/u.exec(pattern)?.[1];

/** For a number without a unit, each unit is suggested. */
function readDuration(written: string, parse: (text: string) => string | null): string[] {
  if (/^\d{1,6}$/u.test(written)) return ['s', 'm', 'h'].map((unit) => `${written}${unit}`);
  const read = parse(written.replace(/^(?:~|≈|ca\.?|about|max\.?|<=?) ?/iu, ''));
  return read === null ? [] : [read];
}

/** "3 M" is only suggested as months, and never read so. */
const parsePeriodOrMonths = (text: string): string | null => parseTypedPeriod(text.replace(/(?<=^\d+ ?)m$/iu, 'mo'));

function readSize(written: string): string[] {
  const [, amount, unit = '', binary] = /^(\d+(?:\.\d+)?) ?([kmgt])(i?)b?$/iu.exec(written.trim()) ?? [];
  const letter = unit.toUpperCase();
  if (/^\d+$/u.test(written)) return [`${written}B`, `${written}MB`];
  if (amount === undefined) return /^\d+ ?bytes?$/iu.test(written) ? [`${Number.parseInt(written, 10)}B`] : [];
  return [`${amount}${binary === '' ? (letter === 'K' ? 'k' : letter) : `${letter}i`}B`];
}

function readDay(written: string): string[] {
  const read = parseTypedDay(written, null);
  return 'day' in read ? [read.day] : [...(read.days ?? [])];
}

function readTimestamp(written: string): string[] {
  const read = parseTypedTime(written, null);
  return 'at' in read ? [new Date(read.at).toISOString().replace('.000Z', 'Z')] : [];
}

/**
 * Converts `Wiki Restore` to `wiki-restore`. Input with non-Latin letters gets no suggestion, because the intended
 * letters are unknown.
 */
function slug(written: string, between: '-' | '_'): string[] {
  if (/(?!\p{Script=Latin})\p{L}/u.test(written)) return [];
  const words = written
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .split(/[^a-z0-9]+/u);
  const joined = words.filter((word) => word !== '').join(between);
  return [joined.replace(/^[\d_-]+/u, '').slice(0, 64)];
}

/**
 * Suggests a valid form of a user-chosen name, such as a step ID.
 * @param pattern the pattern as the validation issue reports it: `/^[a-z]…$/u`
 */
export function suggestKey(pattern: string | undefined, written: string): string | null {
  return suggestTexts(sourceOfPattern(pattern), written)[0] ?? null;
}

/** Extracts a number, such as 1200 from `1,200 rows`. */
export function suggestNumber(written: string): number | null {
  const digits = /^\D*?(\d{1,3}(?:[ ,.'’_\u00a0\u202f]\d{3})+|\d+)(?:\s\D*|)$/u.exec(written)?.[1];
  return digits === undefined ? null : Number(digits.replace(/\D/gu, ''));
}

/** Splits a command line into an argv. If it uses shell syntax, it is wrapped in `sh -c` instead. */
export function splitCommandLine(line: string): string[] {
  if (/[|&;<>*~`]|\$[\w({]/u.test(line.replace(/'[^']*'|"[^"$`]*"/gu, ''))) return ['sh', '-c', line];
  const words = [...line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/gu)].map(([word]) => word);
  return words.map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'/gu, (_, double?: string, single?: string) => double ?? single ?? ''),
  );
}

/** Groups of synonyms. The first one that the field accepts is suggested. */
const SAME: readonly (readonly string[])[] = [
  ['run', 'command', 'cmd', 'shell', 'exec', 'execute', 'script', 'bash'],
  ['manual', 'confirm', 'human', 'person', 'task', 'instruction'],
  ['decide', 'decision', 'choice', 'question', 'enum', 'select', 'list'],
  ['approve', 'approval', 'gate', 'signoff'],
  ['wait', 'sleep', 'pause', 'delay'],
  ['notify', 'notification', 'message', 'inform'],
  ['call', 'include', 'subrunbook'],
  ['backup', 'dump', 'snapshot'],
  ['newest', 'latest', 'last', 'recent'],
  ['oldest', 'first', 'earliest'],
  ['string', 'text', 'str'],
  ['int', 'integer', 'number'],
  ['bool', 'boolean', 'flag'],
  ['datetime', 'date', 'time', 'timestamp'],
  ['directory', 'folder', 'dir'],
  ['file', 'path', 'filename'],
  ['host', 'hostname', 'server', 'ip'],
  ['url', 'link', 'uri'],
  ['critical', 'urgent', 'blocker', 'highest', 'sev1', 'p1'],
  ['high', 'major', 'sev2', 'p2'],
  ['medium', 'moderate', 'normal', 'sev3', 'p3'],
  ['low', 'minor', 'sev4', 'p4'],
  ['retry', 'again', 'repeat'],
  ['abort', 'stop', 'cancel', 'quit'],
  ['skip', 'ignore'],
  ['openpgp', 'gpg', 'pgp', 'gnupg'],
  ['phone', 'tel', 'telephone', 'mobile', 'cell', 'number'],
  ['email', 'mail', 'e-mail'],
  ['organisation', 'organization', 'company', 'org'],
  ['role', 'function', 'position'],
  ['confirm', 'message', 'instruction', 'text'],
  ['kind', 'type'],
  ['budget', 'duration', 'estimate'],
  ['note', 'comment'],
  ['by', 'who', 'person'],
];

/** Returns the most likely candidate: one within an edit distance of 2, or a synonym. */
export function suggestWord(written: string, candidates: readonly string[]): string | null {
  const word = written.normalize('NFKC').toLowerCase();
  const same = SAME.filter((words) => words.includes(word)).flatMap((words) =>
    words.filter((one) => candidates.includes(one)),
  );
  const [begin = ''] = word.split(/[^a-z]|sql$/u); // "postgres" for postgresql and postgres-custom.
  const longer = begin.length < 5 ? undefined : candidates.find((one) => one.startsWith(begin));
  return closestWord(word, candidates) ?? closestWord(written, candidates) ?? same[0] ?? longer ?? null;
}
