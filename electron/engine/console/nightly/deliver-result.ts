/** Brings the result of a night to a person, by the channels that were asked for. One that fails does not stop the others. */
import { accessSync, chmodSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { NightlyResult, ResultDelivery } from '../../../contract/nightly.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { attempt, errorCode } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { lastErrorLine } from '../../proof/examine/run-program.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { formatMessage, formatMetrics, formatSubject, formatWebhookBody } from './format-result.ts';
import { runSystemProgram, type SystemHost } from './run-system-program.ts';
import { networkVariablesOf } from '../../../contract/network-environment.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';

/** A webhook's address is its password: it comes from a file, and no message holds any part of it. */
const TIMEOUT_MS = 20_000;

function readWebhookAddress(file: string): URL {
  // The reader's own errors name the file, and people give the address in its place.
  const text = attempt(() => readTextFile(file, { largest: 8192 }).text.trim());
  const address = text === null || /\s/u.test(text) ? null : attempt(() => new URL(text));
  if (address !== null && ['https:', 'http:'].includes(address.protocol)) return address;
  throw new EngineError(
    'refused',
    text === null ? 'The file of the webhook cannot be read.' : 'The file of the webhook contains no web address.',
    { hint: 'The address is a secret. Save it as the only line of a file, and name that file with --webhook-file.' },
  );
}

/** Redirects are not followed. @returns null when it was accepted, else why not */
export async function postWebhook(address: URL, body: string, env: SystemHost['env']): Promise<string | null> {
  const { Agent, request } = address.protocol === 'https:' ? await import('node:https') : await import('node:http');
  return new Promise<string | null>((resolve, reject) => {
    const options = {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'user-agent': 'Blackstart' },
      agent: new Agent({ proxyEnv: networkVariablesOf(env) }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    request(address, options, (response) => {
      const status = response.statusCode ?? 0;
      resolve(status >= 200 && status < 300 ? null : `The webhook answered with HTTP status ${status}.`);
      response.destroy();
    })
      .on('error', reject)
      .end(body);
  }).catch((thrown: unknown) => `The webhook did not answer (${errorCode(thrown).replace('ABORT_ERR', 'timeout')}).`);
}

export interface ResultChannels {
  prometheus?: string | undefined;
  mail: readonly string[];
  webhookFile?: string | undefined;
  /** No mail and no webhook after a night without a problem. */
  onlyProblems?: boolean | undefined;
}

type DeliveryHost = SystemHost & { dataDir: string; clock: Clock };

const DeliveredResult = NightlyResult.extend({ deliveries: z.array(ResultDelivery) });
export type DeliveredResult = z.infer<typeof DeliveredResult>;

/** A file and no event: a night on which the journal was locked has a result too. */
const LAST_RESULT = 'nightly.json';
/** A laptop that has just woken may have no network yet. */
const RETRY_AFTER_MS = [2_000, 10_000];

export async function deliverResult(
  host: DeliveryHost,
  result: NightlyResult,
  { prometheus, mail, webhookFile, onlyProblems = false }: ResultChannels,
): Promise<DeliveredResult> {
  const deliveries: ResultDelivery[] = [];
  const deliver = async (channel: ResultDelivery['channel'], sending: Promise<string | null>): Promise<void> => {
    deliveries.push({ channel, problem: await sending.catch(describeError) });
  };
  if (prometheus !== undefined) await deliver('prometheus', writeMetrics(prometheus, result));
  if (!onlyProblems || result.outcome !== 'pass') {
    if (mail.length > 0) await deliver('mail', sendMail(host, mail, result));
    if (webhookFile !== undefined) await deliver('webhook', callWebhook(host, webhookFile, result));
  }
  const delivered = { ...result, deliveries };
  // A data folder that cannot be written has been reported by now.
  attempt(() => writeFileDurably(join(host.dataDir, LAST_RESULT), JSON.stringify(delivered)));
  return delivered;
}

export function readLastResult(dataDir: string): DeliveredResult | null {
  return attempt(() => DeliveredResult.parse(JSON.parse(readFileSync(join(dataDir, LAST_RESULT), 'utf8'))));
}

/** Refuses now what would fail at night. Sends nothing. */
export function requireChannels(host: SystemHost, { prometheus, mail, webhookFile }: ResultChannels): void {
  if (prometheus !== undefined) requireMetricsFile(prometheus);
  if (mail.length > 0) sendmailCommand(host, mail);
  if (webhookFile !== undefined) readWebhookAddress(webhookFile);
}

function requireMetricsFile(file: string): void {
  if (!file.endsWith('.prom'))
    throw new EngineError('usage', `The textfile collector would not read ${file}.`, {
      hint: 'Use a name that ends with ".prom".',
    });
  if (attempt(() => accessSync(dirname(file), constants.W_OK)) === null)
    throw new EngineError('refused', `The folder ${dirname(file)} is missing or cannot be written.`, {
      hint: 'Create it, and let this account write there.',
    });
}

async function writeMetrics(file: string, result: NightlyResult): Promise<null> {
  requireMetricsFile(file);
  withDiskErrors(`writing ${file}`, () => {
    writeFileDurably(file, formatMetrics(result), 0o644);
    // The collector runs under another account, whatever the umask of this one is.
    chmodSync(file, 0o644);
  });
  return null;
}

function sendmailCommand({ env }: SystemHost, recipients: readonly string[]): string[] {
  const wrong = recipients.find((recipient) => !/^\w[\w.+'=-]*(?:@[\w.-]+)?$/u.test(recipient));
  if (wrong !== undefined)
    throw new EngineError('usage', `${JSON.stringify(wrong)} is not a mail address.`, {
      hint: 'Give one address, or one account of this laptop, with each --mail.',
    });
  const program = findProgramPath('sendmail', { PATH: env['PATH'] ?? '' }) ?? findProgramPath('/usr/sbin/sendmail', {});
  if (program === null)
    throw new EngineError('not-found', 'This laptop has no sendmail.', {
      hint: 'Install one (on Debian: msmtp-mta or postfix), or use --webhook-file.',
    });
  return [program, '-i', ...recipients];
}

/** Without a sender: sendmail knows the one that its relay accepts. */
async function sendMail(host: SystemHost, to: readonly string[], result: NightlyResult): Promise<string | null> {
  const argv = sendmailCommand(host, to);
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer');
  const composer = new MailComposer({
    subject: formatSubject(result),
    text: `${formatMessage(result)}\n`,
    newline: 'unix',
    headers: { 'Auto-Submitted': 'auto-generated' },
  });
  // The composer drops a recipient without a domain, such as root.
  const message = Buffer.concat([Buffer.from(`To: ${to.join(',\n ')}\n`), await composer.compile().build()]);
  const outcome = await runSystemProgram(host, argv, message);
  return outcome.ok ? null : `The program sendmail failed (${lastErrorLine(outcome)}).`;
}

async function callWebhook({ env, clock }: DeliveryHost, file: string, result: NightlyResult): Promise<string | null> {
  const [address, body] = [readWebhookAddress(file), formatWebhookBody(result)];
  for (const pause of RETRY_AFTER_MS) {
    if ((await postWebhook(address, body, env)) === null) return null;
    await clock.sleep(pause);
  }
  return postWebhook(address, body, env);
}
