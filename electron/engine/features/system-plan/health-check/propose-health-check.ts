/** Proposes a page of the live site, and a text on it that comes from the data. */
import type { LivePage, ReadPage } from '../../../snapshots/sources/live-site.ts';
import { isWritable } from '../../../base/files/writable-text.ts';
import type { KnownPage } from './backup-texts.ts';

export interface HealthEvidence {
  origins: readonly string[];
  /** Null without access to production. */
  readPage: ReadPage | null;
  pages: readonly KnownPage[];
  texts: readonly string[];
  config: string;
}

export interface ProposedHealthCheck {
  url: string;
  text: string;
  note: string;
}

const SHORTEST_TEXT = 6;
const MAX_ORIGINS = 6;
const MAX_LINKS = 5;
/** A link with a query string or a verb may change something. */
const LINK = /href=["'](\/(?!\/)[\w/-]+)["']/gu;
const ACTION = /log.?(?:in|out)|sign|regist|delete|remove|reset|install|admin|cart|subscri|setup|cron/iu;

/** A page escapes or replaces punctuation, so only the longest run of plain words is used. */
function plainPartOf(value: string): string {
  const runs = value.match(/[\p{L}\p{N}](?:[\p{L}\p{N}_]|[ .-](?=[\p{L}\p{N}]))*/gu) ?? [];
  return runs.toSorted((a, b) => b.length - a.length)[0] ?? '';
}

const isTelling = (text: string): boolean => text.length >= SHORTEST_TEXT && /\p{L}{3}/u.test(text) && isWritable(text);

/** Tags and scripts are full of words that also occur in data, such as "button". */
const visibleText = (body: string): string => body.replace(/<(script|style)\b[^]*?(?:<\/\1>|$)|<[^<>]*>/giu, '\n');

/** The page for a wrong address has the site's layout, but none of its data. */
export const readErrorPage = async (readPage: ReadPage, url: string): Promise<string> =>
  (await readPage(new URL('/blackstart-no-such-page', url).href))?.body ?? '';

export async function proposeHealthCheck(evidence: HealthEvidence): Promise<ProposedHealthCheck> {
  const { origins, readPage } = evidence;
  const pages = evidence.pages
    .map(({ path, text }) => ({ path, text: plainPartOf(text) }))
    .filter(({ text }) => text !== '');
  let reached: string | null = null;
  for (const origin of origins.slice(0, MAX_ORIGINS)) {
    if (readPage === null) break;
    const known = await findKnownPage(origin, pages, readPage);
    const front = known === null ? await readPage(`${origin}/`) : null;
    if (front !== null) reached ??= `${origin}/`;
    const found = known ?? (front && (await findText(front, evidence, readPage)));
    if (found !== null) return { ...found, note: 'The text is on the live page and in the backup.' };
  }
  const [origin] = origins;
  const [known] = pages;
  if (reached !== null) return { url: reached, text: '', note: 'No text from the backup was found on the live site.' };
  if (origin === undefined) return { url: '', text: '', note: 'No published port or Ingress host was found.' };
  if (known === undefined) return { url: `${origin}/`, text: '', note: 'The live site was not read.' };
  const url = new URL(known.path, origin).href;
  return { url, text: known.text, note: 'The text is in the backup. The live site was not read.' };
}

async function findKnownPage(origin: string, pages: readonly KnownPage[], readPage: ReadPage) {
  for (const { path, text } of pages) {
    const page = await readPage(`${origin}${encodeURI(path)}`);
    if (page === null) break;
    if (page.status === 200 && page.body.includes(text)) return { url: page.url, text };
  }
  return null;
}

async function findText(front: LivePage, { texts, config }: HealthEvidence, readPage: ReadPage) {
  const layout = `${await readErrorPage(readPage, front.url)}\n${config}`;
  const telling = [...new Set(texts.map(plainPartOf))].filter(isTelling);
  const links = [...new Set([...front.body.matchAll(LINK)].map(([, path = '']) => path))];
  const urls = links.filter((path) => !ACTION.test(path)).map((path) => new URL(path, front.url).href);
  for (const url of [front.url, ...urls.slice(0, MAX_LINKS)]) {
    const page = url === front.url ? front : await readPage(url);
    if (page?.status !== 200) continue;
    const shown = visibleText(page.body);
    const found = telling.filter((text) => shown.includes(text) && !layout.includes(text));
    // A single word is more likely to be a label of the application too.
    const text = found.find((one) => one.includes(' ')) ?? found[0];
    if (text !== undefined) return { url: page.url, text };
  }
  return null;
}

/** A typed text comes from the data if it is part of a value, or has a value in it, as "Order 1: Teapot" does. */
export function isInSample(text: string, texts: readonly string[]): boolean {
  return texts.some((value) => value.includes(text) || (isTelling(value) && text.includes(value)));
}
