/** Reboots a rebuilt server, and checks that what ran before starts by itself. The caller has asked for consent. */
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { iso, toSentence } from '../../../contract/wording.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type NewSite, recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { formatMinute, rebootItem } from '../../recovery/incident/normal-list.ts';
import { findItem } from './find-item.ts';
import { createRequest } from './release-job.ts';

const LIST_RUNNING = scriptFile(new URL('./list-running.sh', import.meta.url));
const REBOOT = 'PATH=$PATH:/usr/sbin:/sbin; if [ "$(id -u)" = 0 ]; then reboot; else sudo -n reboot; fi';
const REBOOTING = 'normal.rebooting';
const Rebooting = z.object({ rebuild: z.string(), running: z.object({ sha256: z.string() }) });
const COMMAND_MS = 30_000;
const POLL_MS = 3000;
const DEFAULT_WAIT_MS = 10 * 60_000;
const MAX_TEXT_LENGTH = 1000;

interface RebootRequest {
  incident: string;
  server: string;
  by: string;
  signal: AbortSignal;
  waitMs?: number | undefined;
}

interface ServerState {
  boot: string;
  running: string[];
}

function parseState({ stdout }: ToolOutcome): ServerState {
  const [boot = ''] = /^[\da-f-]{36} \d*$/mu.exec(stdout.text) ?? [];
  return { boot, running: stdout.text.match(/^(?:container|service|port) .+/gmu) ?? [] };
}

/**
 * Does nothing if the item is done. The list shows the result.
 * @throws EngineError `not-found`, or `bad` if it is too early or the server cannot be read
 */
export async function testReboot(folder: DataFolder, request: RebootRequest): Promise<void> {
  const { incident, server, by, signal, waitMs = DEFAULT_WAIT_MS } = request;
  const item = rebootItem(server);
  const { sites } = findItem(folder, incident, item);
  const [site] = sites;
  if (site === undefined) return;
  const refusal = (why: string, hint: string) => new EngineError('bad', `${server} was not rebooted. ${why}`, { hint });
  if (folder.incidents.show(incident).members.some(({ run }) => run?.finished_at === null))
    throw refusal('The recovery is still in progress.', 'Finish it first.');
  const run = (command: string) =>
    folder.runTool({ ...createRequest(folder, site.rebuild, command), timeoutMs: COMMAND_MS, signal });
  const record = (state: 'done' | 'failed', full: string): void => {
    const result = { item, state, text: full.slice(0, MAX_TEXT_LENGTH).toWellFormed(), is_manual: false };
    for (const { rebuild } of sites)
      recordSiteEvent(folder.journal, { type: 'normal.result', data: { rebuild, ...result } }, by);
  };

  const listed = await run(LIST_RUNNING);
  const before = parseState(listed);
  if (!listed.ok || before.boot === '')
    throw refusal(
      toSentence(listed.reason ?? 'Its boot ID is unknown'),
      'Reboot it manually, and mark the item as done.',
    );
  const running = recordExpected(folder, site, before.running, by);
  record('failed', 'The reboot was requested, but its outcome is unknown. Check the server.');
  const { ok, how, ssh, reason } = await run(REBOOT);
  // The reboot may cut the connection before the command has ended.
  if (!ok && how !== 'timed-out' && ssh?.kind !== 'lost')
    return record('failed', `The reboot command failed. ${toSentence(reason ?? 'It was stopped')}`);
  const problem = await waitUntilBack(() => run(LIST_RUNNING), { ...before, running }, waitMs, signal);
  if (problem !== null) return record('failed', problem);
  const at = formatMinute(iso(folder.options.clock.now()));
  record('done', `Rebooted by ${by} on ${at}. Its services, containers and TCP ports came back.`);
}

/** What an earlier test has lost is still expected. Otherwise repeating the test would pass it. */
function recordExpected({ journal }: DataFolder, { rebuild }: NewSite, running: string[], by: string): string[] {
  const earlier = [...journal.events({ types: [REBOOTING] })]
    .map(({ data }) => Rebooting.parse(data))
    .filter((one) => one.rebuild === rebuild)
    .flatMap((one) => Buffer.from(journal.blobs.read(one.running.sha256)).toString().split('\n'));
  const { sha256, size } = journal.blobs.put(Buffer.from(running.join('\n')));
  journal.append({ type: REBOOTING, run: null, actor: `person/${by}`, data: { rebuild, running: { sha256, size } } });
  return [...new Set([...earlier, ...running])].filter((name) => name !== '');
}

/** Returns the problem, or null. Two readings in a row must pass, because a service may crash just after its start. */
async function waitUntilBack(
  read: () => Promise<ToolOutcome>,
  before: ServerState,
  waitMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  const deadline = performance.now() + waitMs;
  for (let wasBack = false; ;) {
    const problem = findProblem(await read(), before);
    if (problem === null ? wasBack : performance.now() >= deadline) return problem;
    wasBack = problem === null;
    await delay(Math.min(POLL_MS, waitMs));
    signal.throwIfAborted();
  }
}

function findProblem(outcome: ToolOutcome, before: ServerState): string | null {
  const { boot, running } = parseState(outcome);
  if (!outcome.ok || boot === '')
    return `The server has not come back. ${toSentence(outcome.reason ?? 'Its boot ID is unknown')} Check its console.`;
  if (boot === before.boot) return 'The server has not rebooted. Check its console.';
  const missing = before.running.filter((name) => !running.includes(name));
  if (missing.length === 0) return null;
  return `Down since the reboot: ${missing.join(', ')}. Start them, enable them at boot, and test again.`;
}
