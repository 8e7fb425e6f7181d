/** Sends the nightly result to the configured channels. A failure in one channel does not affect the others. */
import { accessSync, chmodSync, constants, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { NightlyResult, ResultDelivery, type WebhookService } from '../../../contract/nightly.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { lastErrorLine } from '../../backups/core/run-program.ts';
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
  /**
   * Skips notifications if there were no problems. Healthchecks is still pinged, because it treats a missing ping as a
   * failure.
   */
  onlyProblems?: boolean | undefined;
}

type DeliveryHost = SystemHost & { dataDir: string; clock: Clock };

const DeliveredResult = NightlyResult.extend({ deliveries: z.array(ResultDelivery) });
export type DeliveredResult = z.infer<typeof DeliveredResult>;

/** Stored as a file instead of an event, because there must be a result even if the journal was locked. */
const LAST_RESULT = 'nightly.json';
/** The network may not be up yet if the laptop has just woken from sleep. */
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
  // An unwritable data folder has already been reported, so ignore the error.
  attempt(() => writeFileDurably(join(host.dataDir, LAST_RESULT), JSON.stringify(delivered)));
  return delivered;
}

export function readLastResult(dataDir: string): DeliveredResult | null {
  return attempt(() => DeliveredResult.parse(JSON.parse(readFileSync(join(dataDir, LAST_RESULT), 'utf8'))));
}

/** Validates the channels up front instead of failing during the nightly run. Sends nothing. */
export function requireChannels(host: SystemHost, { prometheus, mail, webhookFile }: ResultChannels): void {
  if (prometheus !== undefined) requireMetricsFile(prometheus);
  if (mail.length > 0) sendmailCommand(host, mail);
  if (webhookFile !== undefined) readWebhook(webhookFile);
}

function requireMetricsFile(file: string): void {
  if (!file.endsWith('.prom'))
    throw new EngineError('usage', `The Prometheus textfile collector would ignore ${file}.`, {
      hint: 'Use a file name that ends in ".prom".',
    });
  if (attempt(() => accessSync(dirname(file), constants.W_OK)) === null)
    throw new EngineError('refused', `Folder ${dirname(file)} does not exist or is not writable.`, {
      hint: 'Create it and give the current user write access.',
    });
}

async function writeMetrics(file: string, result: NightlyResult): Promise<null> {
  requireMetricsFile(file);
  withDiskErrors(`writing ${file}`, () => {
    writeFileDurably(file, formatMetrics(result), 0o644);
    // The collector runs as a different user, so the file must be readable regardless of the umask.
    chmodSync(file, 0o644);
  });
  return null;
}

function sendmailCommand({ env }: SystemHost, recipients: readonly string[]): string[] {
  const wrong = recipients.find((recipient) => !/^\w[\w.+'=-]*(?:@[\w.-]+)?$/u.test(recipient));
  if (wrong !== undefined)
    throw new EngineError('usage', `${JSON.stringify(wrong)} is not a valid email address.`, {
      hint: 'Pass one address or local user name per --mail option.',
    });
  const program = findProgramPath('sendmail', { PATH: env['PATH'] ?? '' }) ?? findProgramPath('/usr/sbin/sendmail', {});
  if (program === null)
    throw new EngineError('not-found', 'The sendmail program was not found.', {
      hint: 'Install it (on Debian: msmtp-mta or postfix), or use --webhook-file.',
    });
  return [program, '-i', ...recipients];
}

/** Omits the sender, so sendmail uses the one that its relay accepts. */
async function sendMail(host: SystemHost, to: readonly string[], result: NightlyResult): Promise<string | null> {
  const argv = sendmailCommand(host, to);
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer');
  const composer = new MailComposer({
    subject: formatSubject(result),
    text: `${formatMessage(result)}\n`,
    newline: 'unix',
    headers: { 'Auto-Submitted': 'auto-generated' },
  });
  // MailComposer drops recipients without a domain, such as root.
  const message = Buffer.concat([Buffer.from(`To: ${to.join(',\n ')}\n`), await composer.compile().build()]);
  const outcome = await runSystemProgram(host, argv, message);
  return outcome.ok ? null : `The sendmail program failed (${lastErrorLine(outcome)}).`;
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
