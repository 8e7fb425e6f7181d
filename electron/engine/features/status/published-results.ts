/** The results that a nightly server publishes, and when they stand in for this laptop's own. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { type Finding, isOpen, SINGLE_POINT_CODES, worstFirst } from '../../../contract/findings.ts';
import { SystemRow } from '../../../contract/home.ts';
import type { NightlyServerStatus } from '../../../contract/nightly-server.ts';
import { NIGHTLY_RUN_OVERDUE_MS, type NightlyResult } from '../../../contract/nightly.ts';
import { SystemVerdict, VERDICT_LABELS } from '../../../contract/prerequisites.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { Suspicion } from '../../../contract/suspicion.ts';
import { formatAgo } from '../../../contract/wording.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { listFetchedKits, readNightlyServer, toServerStatus } from '../../runbooks/kit/nightly-server-events.ts';

const TestedSystem = SystemRow.pick({
  system: true,
  verdict: true,
  answer: true,
  because: true,
  prerequisites: true,
  findings: true,
  ransomware: true,
  rehearsed_at: true,
  was_live: true,
  recovery_time: true,
  standby: true,
  lost_s: true,
  backup: true,
  checked: true,
});

export const PublishedResults = z.object({
  host: z.string().max(255),
  at: z.iso.datetime(),
  /** `digest` is that of the system's files on the server. */
  systems: z.array(z.object({ digest: z.string(), result: TestedSystem, suspicions: z.array(Suspicion).optional() })),
});
export type PublishedResults = z.infer<typeof PublishedResults>;

export interface NightlyServerFacts {
  status: NightlyServerStatus;
  results: PublishedResults | undefined;
}

/** These depend on what this laptop and its kit have, which the server cannot know. */
const OF_THIS_LAPTOP: readonly Finding['code'][] = [...SINGLE_POINT_CODES, 'loop', 'kit-locked', 'laptop-disk'];
/** The two clocks may differ by this much. */
const CLOCK_SKEW_MS = 10 * 60_000;

function digestSystem(system: string, runbooks: readonly Runbook[]): string {
  const own = runbooks.filter(({ front }) => front.system === system);
  return hash(
    'sha256',
    JSON.stringify(own.map((one) => JSON.stringify([one.sha256, one.system?.definition])).toSorted()),
  );
}

export function toPublishedResults(
  night: NightlyResult,
  rows: readonly SystemRow[],
  runbooks: readonly Runbook[],
  suspicions: Suspicions,
): PublishedResults {
  const systems = rows.map((row) => ({
    digest: digestSystem(row.system, runbooks),
    result: TestedSystem.parse(row),
    suspicions: suspicions.get(row.system) ?? [],
  }));
  // They are read on a laptop, where "this laptop" would name the wrong machine.
  const text = JSON.stringify({ host: night.host, at: night.ended_at, systems }).replace(
    /\b([Tt])his laptop/gu,
    '$1he nightly server',
  );
  return PublishedResults.parse(JSON.parse(text));
}

export function readNightlyServerFacts(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  dataDir: string,
): NightlyServerFacts | undefined {
  const server = readNightlyServer({ journal, dataDir });
  if (server === null || server.knownAs === 'server') return undefined;
  const fetched = listFetchedKits({ journal, dataDir }, server).at(-1);
  const text = fetched?.results == null ? null : readBlobText(journal.blobs, fetched.results.sha256);
  return { status: toServerStatus(server, fetched), results: PublishedResults.safeParse(parseJson(text ?? '')).data };
}

interface OwnEvidence {
  runbooks: readonly Runbook[];
  /** When this laptop last tested one of the system's backups, or ran any check of a system without backups. */
  testedAt: string;
  now: number;
}

/** The server's results only count if they are current, newer than this laptop's, and of the same files. */
export function withPublishedResults<Row extends SystemRow>(
  row: Row,
  server: NightlyServerFacts | undefined,
  own: OwnEvidence,
): Row {
  const { system } = row;
  const { results, status } = server ?? {};
  const tested = results?.systems.find(({ result }) => result.system === system);
  if (results === undefined || tested === undefined || status?.unreviewed.includes(system) === true) return row;
  const { host, at } = results;
  const age = own.now - Date.parse(at);
  const isCurrent = age > -CLOCK_SKEW_MS && age < NIGHTLY_RUN_OVERDUE_MS && at > own.testedAt;
  const hasOwnAlarm = row.verdict === 'down' || (row.ransomware ?? row.suspicion) !== undefined;
  if (!isCurrent || hasOwnAlarm || tested.digest !== digestSystem(system, own.runbooks)) return row;

  const { result } = tested;
  const local = row.findings.filter(({ code }) => OF_THIS_LAPTOP.includes(code));
  // A finding of the server can only be fixed or accepted there.
  const remote = result.findings
    .filter(({ id }) => !local.some((one) => one.id === id))
    .map(({ can_accept: _canAccept, ...finding }) => ({ ...finding, action: null }));
  const [worst] = worstFirst(local.filter(isOpen));
  const level = SystemVerdict.safeParse(worst?.level).data ?? 'ready';
  const isWorseHere = SystemVerdict.options.indexOf(level) < SystemVerdict.options.indexOf(result.verdict);
  const judged = isWorseHere ? { verdict: level, answer: VERDICT_LABELS[level], because: worst?.text } : result;
  return {
    ...row,
    ...result,
    verdict: judged.verdict,
    answer: judged.answer,
    because: `${judged.because} Tested ${formatAgo(at, own.now)} by the nightly server ${host}.`,
    fix: null,
    findings: worstFirst([...remote, ...local]),
    lost_s: result.lost_s === null ? null : result.lost_s + Math.max(0, Math.round(age / 1000)),
    tested_by: { host, at },
  };
}
