/** Tells another page from the same page with other content. No side effects. */
import type { MeasuredPage } from './measured.ts';

export type PageFault = 'status' | 'redirect' | 'form' | 'title' | 'content';

const MONTHS =
  'jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?';
const DATE_WORDS = new RegExp(
  String.raw`\b(?:${MONTHS}|(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?|[ap]m)\b`,
  'gu',
);
/** A date such as "3. März 2026" in any language, with its weekday. */
const WRITTEN_DATE = /(?:\p{L}+, )?\d{1,2}\.? (?:de )?\p{L}+\.? (?:de )?\d{4}/gu;

/** Removes counters, dates, versions and addresses, and the plural that depends on a counter. */
export function steadyText(text: string): string {
  const undated = text.toLowerCase().replace(WRITTEN_DATE, ' ').replace(DATE_WORDS, ' ');
  const terms = undated.match(/[\p{L}\p{N}]+/gu) ?? [];
  const steady = terms.map((term) => (/^[a-z\d]*\d[a-z\d]*$/u.test(term) ? '' : term.replace(/\p{N}|s$/gu, '')));
  return steady.filter((term) => term !== '').join(' ');
}

const countShared = (a: readonly string[], b: readonly string[]): number =>
  a.filter((entry) => b.includes(entry)).length;
const isMostlyIn = (part: readonly string[], whole: readonly string[]): boolean =>
  2 * countShared(part, whole) > part.length;
const isSameSet = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && countShared(a, b) === a.length;

export const destinationOf = ({ redirects }: MeasuredPage): string => redirects.at(-1)?.to ?? '/';
const parentOf = (page: MeasuredPage): string => destinationOf(page).replace(/[^/]+\/?$/u, '');

const hasSameTitle = (a: MeasuredPage, b: MeasuredPage): boolean =>
  a.title === null || b.title === null || steadyText(a.title) === steadyText(b.title);

const titleParts = ({ title }: MeasuredPage): string[] =>
  (title ?? '')
    .split(/ [-–—|·›»] |: /u)
    .map(steadyText)
    .filter((part) => part !== '');

/** Any two pages of plain text have the same layout. */
const hasSameLayout = (a: MeasuredPage, b: MeasuredPage): boolean =>
  isSameSet(a.layout, b.layout) || (isMostlyIn(a.layout, b.layout) && isMostlyIn(b.layout, a.layout));

/** Content can bring a form of its own, such as a poll. It never asks for a password, and leaves the rest of the page. */
function hasOtherForm(production: MeasuredPage, found: MeasuredPage): boolean {
  if (production.asks_for_password !== found.asks_for_password) return true;
  if (isSameSet(production.fields, found.fields)) return false;
  return found.asks_for_password || !isMostlyIn(found.texts, production.texts) || !hasSameLayout(production, found);
}

export function findPageFault(production: MeasuredPage, found: MeasuredPage): PageFault | null {
  if (production.status !== found.status) return 'status';
  if (hasOtherForm(production, found)) return 'form';
  if (destinationOf(production) !== destinationOf(found)) return 'redirect';
  if (!hasSameTitle(production, found)) return 'title';
  if (production.media_type !== found.media_type || (found.is_empty && !production.is_empty)) return 'content';
  const smaller = Math.min(found.layout.length, production.layout.length);
  const hasFrame = smaller > 0 && 2 * countShared(found.layout, production.layout) > smaller;
  const isRelated = hasSameLayout(production, found) || isMostlyIn(found.texts, production.texts);
  return isRelated || (hasFrame && countShared(found.texts, production.texts) > 0) ? null : 'content';
}

/** Whether only the latest content, such as an article, gives the page another title or address. */
export function showsOtherContent(
  production: MeasuredPage,
  found: MeasuredPage,
  history: readonly MeasuredPage[],
): boolean {
  if (production.status !== found.status || hasOtherForm(production, found)) return false;
  if (found.asks_for_password || !hasSameLayout(production, found)) return false;
  const isSibling = parentOf(production) === parentOf(found) && parentOf(found) !== '/';
  if (destinationOf(production) !== destinationOf(found) && !isSibling) return false;
  if (isSameSet(production.texts, found.texts) && isSibling) return false;
  const working = [production, ...history].filter(({ status }) => status === production.status);
  const titles = new Set(working.map(({ title }) => steadyText(title ?? '')));
  const keepsSiteName = countShared(titleParts(found), titleParts(production)) > 0;
  const keepsTexts = isMostlyIn(found.texts, production.texts);
  const hasOtherTexts = !isSameSet(production.texts, found.texts);
  // A single change of the title may be a new name of the site.
  return titles.size > 2 || (keepsSiteName && hasOtherTexts && (keepsTexts || isSibling));
}
