/** Brings the result of a night to a person, by the channels that were asked for. One that fails does not stop the others. */
import { accessSync, chmodSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { NightlyResult, ResultDelivery, type WebhookService } from '../../../contract/nightly.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { lastErrorLine } from '../../backup/core/run-program.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { formatMessage, formatMetrics, formatSubject } from './format-result.ts';
import { runSystemProgram, type SystemHost } from './run-system-program.ts';
import { composeRequest, type Webhook } from './webhook-services.ts';
import { postWebhook, readWebhook } from './webhook.ts';

export interface ResultChannels {
  prometheus?: string | undefined;
  mail: readonly string[];
  webhookFile?: string | undefined;
  webhookService?: WebhookService | undefined;
  /** No message after a night without a problem. Healthchecks still gets one, since it takes silence for a failure. */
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
  { prometheus, mail, webhookFile, webhookService, onlyProblems = false }: ResultChannels,
): Promise<DeliveredResult> {
  const deliveries: ResultDelivery[] = [];
  const deliver = async (channel: ResultDelivery['channel'], sending: Promise<string | null>): Promise<void> => {
    deliveries.push({ channel, problem: await sending.catch(describeError) });
  };
  if (prometheus !== undefined) await deliver('prometheus', writeMetrics(prometheus, result));
  const isWanted = !onlyProblems || result.outcome !== 'pass';
  if (isWanted && mail.length > 0) await deliver('mail', sendMail(host, mail, result));
  if (webhookFile !== undefined) {
    const read = (): Webhook => readWebhook(webhookFile, webhookService);
    if (isWanted || (webhookService ?? attempt(read)?.service) === 'healthchecks')
      await deliver('webhook', callWebhook(host, read, result));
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
  if (webhookFile !== undefined) readWebhook(webhookFile);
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

async function callWebhook(
  { env, clock }: DeliveryHost,
  read: () => Webhook,
  result: NightlyResult,
): Promise<string | null> {
  const request = composeRequest(read(), result);
  for (const pause of RETRY_AFTER_MS) {
    if ((await postWebhook(request, env)) === null) return null;
    await clock.sleep(pause);
  }
  return postWebhook(request, env);
}
