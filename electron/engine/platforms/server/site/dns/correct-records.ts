/** Corrects the old addresses in the DNS servers of a rebuilt host. A failure stops nothing: the hand-over lists what remains. */
import { CORRECT_DNS, DNS_PROGRAMS, isCorrectionWanted } from '../../../../../contract/dns-correction.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { lastWords } from '../../../../base/tool/last-words.ts';
import { hasMoved, isCorrectable, searchServers, SHELL_SETTINGS } from './search-servers.ts';
import type { RebuildContext } from '../../../../rebuild/context.ts';
import { waitUntil } from '../../../../rebuild/wait-until.ts';
import { readValue } from '../../../../runbooks/system-file/rebuild/rebuild-values.ts';

const FLUSH_CACHES = scriptFile(new URL('./flush-caches.sh', import.meta.url));
/** Samba accepts a change some seconds after it has started. */
const PATIENCE_SECONDS = 45;
const COMMAND_MS = 60_000;
const CORRECTION_MS = 10 * 60_000;

/** A rehearsal needs no consent, because its hosts are thrown away. */
const isDue = (context: RebuildContext): boolean =>
  (!context.isLive || isCorrectionWanted(readValue(context.values, CORRECT_DNS))) && hasMoved(context);

async function flush({ host }: RebuildContext): Promise<void> {
  await host.shell(FLUSH_CACHES, { timeoutMs: COMMAND_MS });
}

export async function correctRecords(context: RebuildContext): Promise<void> {
  const { print, host } = context;
  await context.begin("Correct the old addresses in this server's DNS zones, if you have agreed to that");
  if (!isDue(context)) return;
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
    ];
    const { ok, stderr } = await host.shell(script.join('\n'), { timeoutMs: CORRECTION_MS });
    cause = ok ? '' : lastWords(stderr);
    return `${due.map(({ server }) => DNS_PROGRAMS[server.program]).join(' and ')} had old addresses.`;
  };
  const left = await waitUntil({ ...context, print: () => undefined }, PATIENCE_SECONDS, correct);
  if (left !== null && cause !== '') print(`Warning: a command that corrects DNS records has failed: ${cause}`);
  if (printed.size > 0) await flush(context);
}

/** This follows the corrections on all servers of the site. */
export async function flushCaches(context: RebuildContext): Promise<void> {
  // The end of the previous action tells the other servers that this one has corrected its records.
  await context.begin('Empty the DNS caches after a correction');
  await context.waitForOthers();
  if (isDue(context)) await flush(context);
}
