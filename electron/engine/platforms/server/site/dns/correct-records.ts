/** Corrects the old addresses in the DNS servers of a rebuilt host. A failure stops nothing: the hand-over lists what remains. */
import { CORRECT_DNS, DNS_PROGRAMS, isCorrectionWanted } from '../../../../../contract/dns-correction.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { lastWords } from '../../../../base/tool/last-words.ts';
import { type RebuildTask, type TaskContext, waitUntil } from '../../../../rebuild/task.ts';
import { readValue } from '../../../../runbooks/system-file/rebuild/task-values.ts';
import { hasMoved, isCorrectable, searchServers, SHELL_SETTINGS } from './search-servers.ts';

const FLUSH_CACHES = scriptFile(new URL('./flush-caches.sh', import.meta.url));
/** Samba accepts a change some seconds after it has started. */
const PATIENCE_SECONDS = 45;
const COMMAND_MS = 60_000;
const CORRECTION_MS = 10 * 60_000;

/** A rehearsal needs no consent, because its hosts are thrown away. */
const isDue = (context: TaskContext): boolean =>
  (!context.isLive || isCorrectionWanted(readValue(context.values, CORRECT_DNS))) && hasMoved(context);

async function flush({ run }: TaskContext): Promise<void> {
  await run({ bytes: Buffer.from(`${FLUSH_CACHES}\n`) }, COMMAND_MS);
}

export const correctRecords: RebuildTask = async (context) => {
  if (!isDue(context)) return {};
  const { print, run } = context;
  const printed = new Set<string>();
  let cause = '';
  // Each round plans again, because Samba changes some of its records while it starts.
  const correct = async (): Promise<string | null> => {
    const due = (await searchServers(context)).servers.filter(isCorrectable);
    const commands = due.flatMap((one) => one.commands);
    if (commands.length === 0) return null;
    for (const command of commands.filter((one) => !printed.has(one))) print(command);
    for (const command of commands) printed.add(command);
    const script = [
      SHELL_SETTINGS,
      'status=0',
      ...commands.map((one) => `${one} </dev/null || status=1`),
      'exit $status',
      '',
    ];
    const { ok, stderr } = await run({ bytes: Buffer.from(script.join('\n')) }, CORRECTION_MS);
    cause = ok ? '' : lastWords(stderr);
    return `${due.map(({ server }) => DNS_PROGRAMS[server.program]).join(' and ')} had old addresses.`;
  };
  const left = await waitUntil({ ...context, print: () => undefined }, PATIENCE_SECONDS, correct);
  if (left !== null && cause !== '') print(`Warning: a command that corrects DNS records has failed: ${cause}`);
  if (printed.size > 0) await flush(context);
  return {};
};

/** This follows the corrections on all servers of the site. */
export const flushCaches: RebuildTask = async (context) => {
  if (isDue(context)) await flush(context);
  return {};
};
