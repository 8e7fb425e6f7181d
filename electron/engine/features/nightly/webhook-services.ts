/** Builds the request that makes each webhook service show the nightly result as plain text. No network access. */
import type { NightlyResult, WebhookService } from '../../../contract/nightly.ts';
import { VERSION } from '../../base/platform/version.ts';
import { formatShortMessage, formatSubject, toWebhookDocument } from './format-result.ts';

export interface Webhook {
  address: URL;
  service: WebhookService;
}

export interface WebhookRequest {
  address: URL;
  headers: Record<string, string>;
  body: string;
  /** Some services return HTTP 200 and report a dropped request in the response body. */
  refusal?: { answer: RegExp; problem: string };
}

const TEAMS_WORKFLOW = /^[\w.-]+\.(?:logic\.azure\.(?:com|us)|api\.powerplatform\.com)\/(?:.*\/)?workflows\//u;
const ADDRESSES: readonly (readonly [WebhookService, RegExp])[] = [
  ['healthchecks', /^(?:hc-ping\.com|hchk\.io)\//u],
  // A topic with a template builds its own message from the JSON payload.
  ['ntfy', /^ntfy\.sh\/(?!.*[?&](?:tpl|template|x-template)=)/u],
  ['slack', /^hooks\.slack(?:-gov)?\.com\/services\//u],
  ['teams', /^[\w.-]+\.webhook\.office\.com\//u],
  ['teams', TEAMS_WORKFLOW],
  ['discord', /^(?:(?:ptb|canary)\.)?discord(?:app)?\.com\/api\/(?:v\d+\/)?webhooks\//u],
];

const withoutScheme = ({ hostname, pathname, search }: URL): string => `${hostname}${pathname}${search}`;

export function recogniseService(address: URL): WebhookService {
  return ADDRESSES.find(([, pattern]) => pattern.test(withoutScheme(address)))?.[0] ?? 'json';
}

/** Only used for a warning, because other services can have similar URLs. */
export function guessSelfHostedService({ hostname, pathname }: URL): WebhookService | null {
  if (/\/ping\/[\w-]{22}/u.test(pathname)) return 'healthchecks';
  return /^ntfy\.(?!sh$)/u.test(hostname) ? 'ntfy' : null;
}

export function composeRequest({ address, service }: Webhook, result: NightlyResult): WebhookRequest {
  return COMPOSERS[service](new URL(address), result);
}

/** @param address A copy of the URL, which the composer may modify. */
type Composer = (address: URL, result: NightlyResult) => WebhookRequest;

const PLAIN_TEXT = { 'content-type': 'text/plain; charset=utf-8' };

const asJson = (address: URL, document: object, headers: Record<string, string> = {}): WebhookRequest => ({
  address,
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(document),
});

function formatWithSubject(result: NightlyResult, mostBytes: number): string {
  const subject = `${formatSubject(result)}\n`;
  return `${subject}${formatShortMessage(result, mostBytes - Buffer.byteLength(subject))}`;
}

/** Matches a signal suffix on a ping URL. The check is identified by a UUID, or by a ping key and a slug. */
const PING_SIGNAL = /(?<=\/[\da-f-]{36}|\/[\w-]{22}\/[\w-]+)\/(?:fail|start|log|\d+)$/iu;

/**
 * A Healthchecks check is either up or down. A warning, such as a backup that lost most of its rows, must mark it as
 * down.
 */
const toHealthchecks: Composer = (address, result) => {
  const check = address.pathname.replace(/\/$/u, '').replace(PING_SIGNAL, '');
  address.pathname = result.outcome === 'pass' ? check : `${check}/fail`;
  return {
    address,
    headers: PLAIN_TEXT,
    body: formatWithSubject(result, 10_000),
    refusal: {
      answer: /^OK \((?:not found|rate limited)\)/u,
      problem: 'Healthchecks ignored the result: the check was not found, or the request was rate limited.',
    },
  };
};

const NTFY_LOOKS = {
  pass: { priority: 'low', tags: 'white_check_mark' },
  warn: { priority: 'default', tags: 'warning' },
  unknown: { priority: 'high', tags: 'question' },
  fail: { priority: 'high', tags: 'rotating_light' },
};

/** ntfy turns messages of 4,096 bytes or more into attachments. Parameters already set in the URL take precedence. */
const toNtfy: Composer = (address, result) => {
  for (const [name, value] of Object.entries({ title: formatSubject(result), ...NTFY_LOOKS[result.outcome] }))
    if (!address.searchParams.has(name)) address.searchParams.set(name, value);
  address.pathname = address.pathname.replace(/\/$/u, '');
  return { address, headers: PLAIN_TEXT, body: formatShortMessage(result, 4_000) };
};

/** Slack uses angle brackets for mentions and links, so they are escaped. It truncates text at 40,000 characters. */
const toSlack: Composer = (address, result) =>
  asJson(address, {
    text: formatWithSubject(result, 4_000).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
  });

const TEAMS_COLOURS = { pass: 'good', warn: 'warning', unknown: 'attention', fail: 'attention' };

/** Builds an Adaptive Card of at most 28 KB. Uses TextRun, because TextBlock is rendered as Markdown. */
const toTeams: Composer = (address, result) => {
  const paragraph = (text: string, look = {}) => ({
    type: 'RichTextBlock',
    inlines: [{ type: 'TextRun', text, ...look }],
  });
  const lines = formatShortMessage(result, 3_000).split(/\n+/u);
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [
      paragraph(formatSubject(result), { weight: 'bolder', color: TEAMS_COLOURS[result.outcome] }),
      ...lines.map((line) => paragraph(line)),
    ],
  };
  return {
    ...asJson(address, {
      // A custom workflow that expects the plain JSON payload has the same URL format. The built-in workflow posts only
      // the card.
      ...(TEAMS_WORKFLOW.test(withoutScheme(address)) ? toWebhookDocument(result) : {}),
      type: 'message',
      attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
    }),
    refusal: { answer: /endpoint returned HTTP error/u, problem: 'Teams accepted the result but failed to post it.' },
  };
};

/**
 * Sends at most 2,000 characters, in a code block that names cannot break out of. Without `wait`, Discord does not
 * report a lost message.
 */
const toDiscord: Composer = (address, result) => {
  address.pathname = address.pathname.replace(/\/slack\/?$/u, '');
  address.searchParams.set('wait', 'true');
  const content = ['```', formatWithSubject(result, 1_990).replaceAll('`', "'"), '```'].join('\n');
  return asJson(
    address,
    { content, allowed_mentions: { parse: [] } },
    { 'user-agent': `DiscordBot (Blackstart, ${VERSION})` },
  );
};

const COMPOSERS: Readonly<Record<WebhookService, Composer>> = {
  healthchecks: toHealthchecks,
  ntfy: toNtfy,
  slack: toSlack,
  teams: toTeams,
  discord: toDiscord,
  json: (address, result) => asJson(address, toWebhookDocument(result)),
};
