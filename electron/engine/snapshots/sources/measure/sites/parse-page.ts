/** Reduces the responses of a site to what identifies its page. They are untrusted, so every pattern runs in linear time. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { attempt } from '../../../../base/platform/attempt.ts';
import { steadyText } from '../../../../comparison/sites/compare-pages.ts';
import { type MeasuredCertificate, type MeasuredPage, SITE_LIMITS } from '../../../../comparison/sites/measured.ts';
import { shortDigest } from '../../../../comparison/short-digest.ts';

const HIDDEN_PARTS = /<!--[^]*?(?:-->|$)|<(script|style|svg)\b[^]*?(?:<\/\1>|$)/giu;
const TAG = /<([a-z][\w-]{0,40})(\s[^<>]*)?\/?>/giu;
/** Every page has these. */
const FRAME_TAGS = ['html', 'head', 'body', 'title', 'meta', 'link'];
const FIELD_TAGS = ['input', 'select', 'textarea'];
/** Anything but a few words could be a token or an id. */
const PLAIN_SEGMENT = /^[_.@]?(?:[A-Za-z][a-z]{0,13}\d?(?:[A-Z][a-z]{1,13})?(?:[-_.]|$)){0,4}$/u;
const ENTITIES = new Map(
  Object.entries({
    amp: '&',
    lt: '<',
    gt: '>',
    quot: '"',
    nbsp: ' ',
    ndash: '–',
    mdash: '—',
    rsaquo: '›',
    raquo: '»',
    middot: '·',
  }),
);

const shorten = (text: string): string => text.slice(0, SITE_LIMITS.text).toWellFormed();
const withoutNumbers = (name: string): string => name.replace(/[a-z\d]+/giu, (part) => (/\d/u.test(part) ? '*' : part));

interface Response {
  status: number;
  header(name: string): string;
  body: string;
}

function parseResponse(text: string): Response | null {
  const final = text.replace(/^(?:HTTP\/[\d.]+ 1\d\d[^]*?\r\n\r\n){1,3}/u, '');
  const [, status, head = '', body = ''] = /^HTTP\/[\d.]+ (\d{3})(.*?)\r?\n\r?\n(.*)$/su.exec(final) ?? [];
  if (status === undefined) return null;
  const header = (name: string): string => new RegExp(`^${name}: *(\\S+)`, 'imu').exec(head)?.[1] ?? '';
  return { status: Number(status), header, body };
}

function attributeOf(attributes: string, name: string): string {
  const [, double, single, bare] =
    new RegExp(`\\s${name}=(?:"([^"]*)|'([^']*)|([^\\s/]*))`, 'iu').exec(attributes) ?? [];
  return double ?? single ?? bare ?? '';
}

function decodeEntity(entity: string, name: string): string {
  if (!name.startsWith('#')) return ENTITIES.get(name) ?? entity;
  return attempt(() => String.fromCodePoint(Number(`0${name.slice(1)}`))) ?? entity;
}

function keysOfJson(body: string): string[] {
  const value = attempt((): unknown => JSON.parse(body));
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
}

function describeBody(body: string, key: Buffer): Omit<MeasuredPage, 'redirects' | 'status' | 'media_type'> {
  const html = body.replace(HIDDEN_PARTS, '');
  const tags = [...html.matchAll(TAG)].map(([, name = '', attributes = '']) => ({
    name: name.toLowerCase(),
    attributes,
  }));
  const fields = tags
    .filter(({ name }) => FIELD_TAGS.includes(name))
    .map(({ attributes }) => ({
      name: attributeOf(attributes, 'name'),
      type: attributeOf(attributes, 'type').toLowerCase(),
    }))
    .filter(({ type }) => type !== 'hidden');
  const names = new Set(fields.map(({ name }) => shorten(withoutNumbers(name))).filter((name) => name !== ''));
  const elements = tags
    .filter(({ name }) => !FRAME_TAGS.includes(name))
    .map(
      ({ name, attributes }) => `${name}.${withoutNumbers(attributeOf(attributes, 'class').split(' ', 1).join(''))}`,
    );
  const [titleElement = '', title = ''] = /<title\b[^<>]*>([^<]*)/iu.exec(html) ?? [];
  const texts = html
    .replace(titleElement, '')
    .split(/<[^<>]*>|\n/u)
    .map((text) => steadyText(shorten(text.trim())));
  const digests = (values: readonly string[]): string[] =>
    [...new Set(values)]
      .filter((value) => value !== '')
      .slice(0, SITE_LIMITS.digests)
      .map((value) => shortDigest(key, value));
  return {
    is_empty: body.trim() === '',
    title: shorten(
      title
        .replace(/&(#?\w{1,8});/gu, decodeEntity)
        .replace(/\s+/gu, ' ')
        .trim(),
    ),
    fields: [...names].slice(0, SITE_LIMITS.fields),
    asks_for_password: fields.some(({ type }) => type === 'password'),
    layout: digests([...keysOfJson(body).map(withoutNumbers), ...elements]),
    texts: digests(texts),
  };
}

/** An IP address is left out, because the new host has another. */
function describeLocation(target: URL, site: URL): string {
  const segments = target.pathname.split('/').map((segment) => segment.replace(/;.*/u, ''));
  const path = segments.map((segment) => (PLAIN_SEGMENT.test(segment) ? segment : '*')).join('/');
  const isAddress = isIP(target.hostname) !== 0 || target.hostname.startsWith('[');
  return shorten(target.origin === site.origin || isAddress ? path : `${target.origin}${path}`);
}

/** @param answer The output of the verb `site`. Returns null unless every request got an HTTP response. */
export function parsePage(answer: string, site: URL, key: Buffer): MeasuredPage | null {
  const lines = answer.split('\n').slice(0, -1).slice(0, SITE_LIMITS.redirects);
  const responses = lines.map((line) => parseResponse(Buffer.from(line, 'base64').toString()));
  const last = responses.at(-1) ?? null;
  if (last === null) return null;
  const isRedirect = ({ status }: Response): boolean => status >= 300 && status < 400;
  const redirects: MeasuredPage['redirects'] = [];
  let current = site;
  for (const response of responses) {
    if (response === null || !isRedirect(response)) continue;
    current = URL.parse(response.header('location'), current.href) ?? current;
    redirects.push({ status: response.status, to: describeLocation(current, site) });
  }
  return {
    redirects,
    status: last.status,
    media_type: shorten(last.header('content-type').replace(/;.*/u, '').toLowerCase()),
    // The body of a redirect repeats its location with the tokens.
    ...describeBody(isRedirect(last) ? '' : last.body, key),
  };
}

/** Keeps what two requests have in common, which removes random field names, titles and tokens. */
export function commonPart(first: MeasuredPage, second: MeasuredPage | null): MeasuredPage {
  if (second?.status !== first.status) return first;
  const redirects = first.redirects.map(({ status, to }, hop) => {
    const others = (second.redirects[hop]?.to ?? to).split('/');
    const segments = to.split('/').map((segment, index) => (segment === others[index] ? segment : '*'));
    return { status, to: shorten(segments.join('/')) };
  });
  return {
    ...first,
    redirects,
    title: steadyText(first.title ?? '') === steadyText(second.title ?? '') ? first.title : null,
    fields: first.fields.filter((name) => second.fields.includes(name)),
  };
}

export function parseCertificate(answer: string, name: string, now: number): MeasuredCertificate | null {
  const [pem = ''] = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/u.exec(answer) ?? [];
  return attempt(() => {
    const leaf = new X509Certificate(pem);
    return {
      subject: shorten(leaf.subjectAltName?.replaceAll('DNS:', '') ?? leaf.subject.replaceAll('\n', ', ')),
      covers_name: isIP(name) === 0 && leaf.checkHost(name) !== undefined,
      is_self_signed: leaf.verify(leaf.publicKey),
      is_expired: leaf.validToDate.getTime() < now,
    };
  });
}
