/** Finds what a recovery plan states beside its steps: objectives, the exercise interval, approvers, contacts and times. */
import { capitalize } from '../../../../contract/wording.ts';
import type { Row } from './rows.ts';

const UNIT = String.raw`(seconds?|secs?|s|minutes?|mins?|m|hours?|hrs?|h|days?|d)\b`;
const DURATION = new RegExp(String.raw`(\d{1,4}(?:\.\d+)?)[ -]?${UNIT}`, 'giu');
const PLANNED = new RegExp(String.raw`\((?:~|about |approx\. )?(?:\d+ ?[-–] ?)?(\d{1,4}) ?${UNIT}\)`, 'iu');
const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
const OBJECTIVE = /\b(?:R[TP]O|recovery (?:time|point) objective)\b(?: \(R[TP]O\))?/giu;
const IS_RESULT = /\b(?:measured|achieved|actual|observed)\b/iu;

const INTERVALS: readonly [RegExp, string][] = [
  [/\b(?:semi-?annual|bi-?annual|twice a year|every (?:six|6) months|half-yearly)/iu, '6mo'],
  [/\b(?:quarterly|every (?:quarter|(?:three|3) months))/iu, '3mo'],
  [/\b(?:annual|yearly|every year|once a year)/iu, '1y'],
  [/\b(?:monthly|every month)/iu, '1mo'],
  [/\b(?:weekly|every week)/iu, '7d'],
];
const APPROVERS = [
  /\b(?:approval|sign-?off|authori[sz]ation|permission) (?:from|by|of) (?:the |an? |your )?([\p{L} -]{2,40}?)(?= before| to | is | for |[.,;:]|$)/iu,
  /^(?:the |an? )?([\p{L} -]{2,40}?) (?:must|has to|needs to) (?:first )?(?:approve|agree|authori[sz]e|sign off)\b/iu,
];
const PHONE = /\+\d[\d ().-]{6,20}\d/u;
const EMAIL = /(?<![\w/:.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+/u;

export interface Objectives {
  rto?: string;
  rpo?: string;
}

export interface Contact {
  name: string;
  phone?: string;
  email?: string;
}

const secondsOf = ([, amount, unit = '']: readonly string[]): number =>
  Math.round(Number(amount) * (SECONDS[unit.charAt(0).toLowerCase()] ?? 0));

export function toDuration(seconds: number): string {
  const [unit, size] = Object.entries(SECONDS).findLast(([name, one]) => name !== 'd' && seconds % one === 0) ?? [
    's',
    1,
  ];
  return `${seconds / size}${unit}`;
}

const linesOf = (rows: readonly Row[]): string[] =>
  rows.flatMap(({ kind, plain }) => (kind === 'code' ? [] : plain.split('\n')));
const nameOf = (words: string): keyof Objectives => (/rto|time/iu.test(words) ? 'rto' : 'rpo');
const wordsOf = (text: string): string[] => text.toLowerCase().match(/\p{L}{5,}/gu) ?? [];

/** In a table of objectives, the row that shares most words with `subject` counts. */
function readTable([head = '', ...lines]: readonly string[], subject: string): Objectives {
  const names = [...new Set([...head.matchAll(OBJECTIVE)].map(([words]) => nameOf(words)))];
  const fitOf = (line: string): number => wordsOf(line).filter((word) => wordsOf(subject).includes(word)).length;
  const filled = lines.filter((line) => [...line.matchAll(DURATION)].length >= names.length);
  const [line = ''] = filled.toSorted((a, b) => fitOf(b) - fitOf(a));
  const durations = [...line.matchAll(DURATION)].map((found) => toDuration(secondsOf(found)));
  return IS_RESULT.test(head)
    ? {}
    : Object.fromEntries(names.flatMap((name, index) => (durations[index] ? [[name, durations[index]]] : [])));
}

/** The first statement of each objective counts. A sentence comes before a table. */
export function findObjectives(rows: readonly Row[], subject = ''): Objectives {
  const found: Objectives = {};
  for (const line of linesOf(rows).filter((one) => !IS_RESULT.test(one)))
    for (const { 0: words, index } of line.matchAll(OBJECTIVE)) {
      const [after = ''] = line.slice(index + words.length, index + words.length + 80).split(OBJECTIVE);
      const [duration] = after.matchAll(DURATION);
      if (duration !== undefined && secondsOf(duration) > 0) found[nameOf(words)] ??= toDuration(secondsOf(duration));
    }
  const tables = rows.flatMap(({ kind, plain }) => (kind === 'text' ? readTable(plain.split('\n'), subject) : []));
  return tables.reduce((earlier, table) => ({ ...table, ...earlier }), found);
}

export function findDrillInterval(rows: readonly Row[]): string | undefined {
  const lines = linesOf(rows);
  const about = [/\b(?:drills?|rehearsals?)\b/iu, /\b(?:exercises?|DR\b)/iu, /\btest/iu].flatMap((subject) =>
    lines.filter((line) => subject.test(line)),
  );
  return about
    .map((line) => INTERVALS.find(([pattern]) => pattern.test(line))?.[1])
    .find((interval) => interval !== undefined);
}

export function findPlannedSeconds(text: string): number | undefined {
  const found = PLANNED.exec(text);
  return found === null ? undefined : secondsOf(found) || undefined;
}

export function findApprover(text: string): string | undefined {
  const role = APPROVERS.map((pattern) => pattern.exec(text)?.[1]).find((one) => one !== undefined);
  return role === undefined ? undefined : capitalize(role.trim());
}

export function findContacts(rows: readonly Row[]): Contact[] {
  const contacts = linesOf(rows).flatMap((line): Contact[] => {
    const phone = PHONE.exec(line)?.[0];
    const email = EMAIL.exec(line)?.[0];
    const name = /^[\s|]*(\p{L}[\p{L} .'’/-]{1,50}?)\s*(?:[:|,(<–—]| - |\s(?=\+\d|\S+@))/u.exec(line)?.[1];
    const isSentence = (name?.split(' ').length ?? 0) > 4;
    return name === undefined || isSentence || (phone ?? email) === undefined
      ? []
      : [{ name, ...(phone && { phone }), ...(email && { email }) }];
  });
  return [...new Map(contacts.map((contact) => [contact.name, contact])).values()];
}

export function findBackupLocation(text: string): string | undefined {
  return /\b(?:backups?|dumps?|snapshots?)\b/iu.test(text)
    ? /\bs3:\/\/[a-z\d][\w./-]*[\w/](?![\w<${*])/u.exec(text)?.[0]
    : undefined;
}
