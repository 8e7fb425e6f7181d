/** Aggregates the results of a backup's parts into a verdict for the whole backup. */
import { posix } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { RestoreTestNode, RestoreTestOutcome } from '../../../contract/restore-test-tree.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { BackupFault } from '../../../contract/readiness.ts';
import { capitalize, DAY_MS, iso, toSentence } from '../../../contract/wording.ts';
import { repositoryOf, FORMATS } from '../../detection/formats/registry.ts';
import { isUnusable } from '../../backups/core/fault.ts';
import { STALE_DAYS } from '../../../contract/tried-backups.ts';
import { excuseEmptyDump } from '../../backups/contents/system-dumps.ts';
import { isTransientTable } from '../../backups/names/transient-data.ts';
import type { Content } from '../../backups/contents/content.ts';
import type { PartNode, BackupNode } from '../read/node.ts';
import type { NodeVerdict } from './node-verdict.ts';
import { MAX_SHARE } from '../../detection/parts/role-of-part.ts';
import { isSuperseded } from '../../detection/parts/find-parts.ts';
import { timeOfPart } from '../../detection/parts/date-parts.ts';
import { listSome } from '../../backups/contents/list-some.ts';

export interface JudgedPart extends PartNode {
  /** Null if the part was not opened. */
  content: Content | null;
  isDatabase: boolean;
  result: NodeVerdict;
}

/** Effect of the parts on the enclosing backup. `notRestored` is the number of databases that could not be opened. */
export interface PartsVerdict {
  outcome: 'warn' | 'unknown' | 'fail';
  text: string;
  fault: BackupFault;
  reason: string;
  notRestored: number;
}

export interface JudgedParts extends Pick<NodeVerdict, 'tables' | 'hasRows'> {
  /** The parts to display. */
  listed: (JudgedPart & { shown: RestoreTestNode })[];
  /** Null if no part has a problem. */
  verdict: PartsVerdict | null;
  /** Facts that also apply to the whole backup. */
  facts: Pick<
    BackupFacts,
    'server_isolated' | 'server_image' | 'failed_parts' | 'not_loaded' | 'not_started' | 'databases_not_restored'
  >;
}

export function judgeParts(parts: readonly PartNode[], judgeNode: (node: BackupNode) => NodeVerdict): JudgedParts {
  const all = parts.map((part) => withResult(part, judgeNode(part.node)));
  const hasRows = all.some(({ result }) => result.hasRows);
  const listed = all.flatMap((part) => {
    const shown = toNode(excused(part, all), hasRows);
    return shown === null ? [] : [{ ...part, shown }];
  });
  const tables = all.flatMap(tablesOf);
  const isolated = all.flatMap(({ result }) => result.evidence.server_isolated ?? []);
  const [image] = all.flatMap(({ result }) => result.evidence.server_image ?? []);
  const facts: BackupFacts = isolated.length === 0 ? {} : { server_isolated: !isolated.includes(false) };
  if (image !== undefined) facts.server_image = image;
  const unloaded = all.filter(({ result }) => result.evidence.not_loaded === true);
  const uncounted = unloaded.filter(({ result }) => result.evidence.databases_not_restored !== undefined);
  if (unloaded.length > 0) facts.not_loaded = true;
  if (unloaded.some(({ result }) => result.evidence.not_started === true)) facts.not_started = true;
  if (uncounted.length > 0) facts.databases_not_restored = uncounted.length;
  const failed = listed.filter(({ shown }) => shown.outcome === 'fail').map(({ name }) => name);
  const verdict = findWorst(listed, hasRows) ?? judgeLag(all);
  if (verdict?.outcome === 'fail') facts.failed_parts = failed;
  return { listed, tables, hasRows, facts, verdict };
}

function withResult(part: PartNode, result: NodeVerdict): JudgedPart {
  const content = part.node.state === 'opened' ? FORMATS[part.node.engine].content : null;
  const isDatabase = part.looksLikeDatabase || (result.evidence.databases_not_restored ?? 0) > 0;
  return { ...part, content, isDatabase, result };
}

function tablesOf({ name, content, result }: JudgedPart): CountedTable[] {
  return result.tables.map((table) => ({
    ...table,
    part: table.part === undefined ? name : `${name}/${table.part}`,
    units: table.units ?? content?.units,
  }));
}

function findWorst(listed: JudgedParts['listed'], hasData: boolean): PartsVerdict | null {
  const notRestored = listed.filter(
    ({ found, isDatabase, shown }) => found.role !== 'listed' && isDatabase && shown.outcome === 'unknown',
  ).length;
  for (const outcome of ['fail', 'unknown', 'warn'] as const) {
    const [worst, ...more] = listed
      .filter((part) => meaningOf(part, part.shown, hasData) === outcome)
      .toSorted((a, b) => Number(isUnusable(b.result)) - Number(isUnusable(a.result)));
    if (worst === undefined) continue;
    const { fault = 'damaged', reason = 'unsupported' } = worst.result.evidence;
    const others = more.length === 0 ? '' : ` Also check ${listSome(more.map(({ name }) => name))}.`;
    return { outcome, notRestored, fault, reason, text: `${describePart(worst.shown)}${others}` };
  }
  return null;
}

/** Detects a stale dump. The archive job can keep running long after the dump job has stopped. */
function judgeLag(opened: readonly JudgedPart[]): PartsVerdict | null {
  const [freshest] = opened.filter(({ result }) => result.hasRows).toSorted((a, b) => a.found.lagMs - b.found.lagMs);
  const days = Math.floor((freshest?.found.lagMs ?? 0) / DAY_MS);
  if (freshest === undefined || days < STALE_DAYS) return null;
  const text = `The latest dump, ${freshest.name}, is ${days} days older than the latest file in the backup. Check the database dump job.`;
  return { outcome: 'warn', text, fault: 'too-old', reason: 'unsupported', notRestored: 0 };
}

function excused(part: JudgedPart, all: readonly JudgedPart[]): JudgedPart {
  const isBesideData = all.some(({ content, result }) => result.hasRows && content === part.content);
  if (part.result.hasRows || part.content?.dialect === undefined || !isBesideData) return part;
  const result = excuseEmptyDump(part.result, part.name, part.result.tables);
  return result === part.result ? part : { ...part, result: { ...part.result, ...result, amount: '' } };
}

export function describePart({ name, outcome, summary }: RestoreTestNode): string {
  const state = { fail: 'failed', unknown: 'is not verified', warn: 'has a warning', pass: 'is verified' }[outcome];
  const subject = name === '.' ? 'The content of the backup' : `The part ${name}`;
  return `${subject} ${state}. ${toSentence(summary)}`;
}

/** @param hasData whether any database in the backup has rows */
function toNode(part: JudgedPart, hasData: boolean): RestoreTestNode | null {
  const { name, title, result } = part;
  const { amount, parts } = result;
  const time = part.node.state === 'opened' ? timeOfPart(part.found, part.node.timing) : undefined;
  const node = (outcome: RestoreTestOutcome, text: string): RestoreTestNode => ({
    ...(part.cipher && { cipher: part.cipher }),
    name,
    title,
    ...(part.node.state === 'opened' ? { engine: part.node.engine } : {}),
    ...(time === undefined ? {} : { made_at: iso(time.at) }),
    ...(part.found.rank > 0 ? { is_superseded: true } : {}),
    outcome,
    summary: text.startsWith(posix.basename(name)) ? text : capitalize(text),
    parts,
  });
  const isEmpty = result.evidence.fault === 'empty' && !parts.some(({ outcome }) => outcome === 'fail');
  const { note } = result.evidence;
  if (result.outcome === 'pass')
    return node('pass', amount === '' ? result.summary : `Contains ${amount}.${note === undefined ? '' : ` ${note}`}`);
  if (!isEmpty) return node(result.outcome, result.summary);
  const empty = judgeEmpty(part, hasData);
  return empty && node(empty.outcome, empty.summary ?? result.summary);
}

/** Returns null if the empty part should be hidden. */
function judgeEmpty(part: JudgedPart, hasData: boolean): { outcome: RestoreTestOutcome; summary?: string } | null {
  const { found, name, content } = part;
  const holds = content === null ? null : content.isFiles === true ? 'files' : 'database';
  if (found.mayBeUnused)
    return { outcome: 'pass', summary: 'Contains no rows. This is normal for an unused database or a cache.' };
  // A zero-length dump indicates a failed job, regardless of its location.
  if (found.role !== 'main') return content === null && found.named === 'dump' ? { outcome: 'fail' } : null;
  const isArchive = holds === 'files' && repositoryOf(found.folder?.engine) === null;
  // GitLab creates an archive for every feature, even unused ones. A git repository may simply be new.
  if (isArchive && found.share < 1)
    return found.layout === undefined && found.folder === undefined
      ? {
          outcome: 'warn',
          summary: 'The archive contains no files. Check that the source folder was mounted when it was created.',
        }
      : { outcome: 'pass', summary: 'Contains no files.' };
  if (holds === 'database' && hasData && isTransientTable(posix.basename(name)))
    return { outcome: 'pass', summary: 'Contains no rows.' };
  // An empty dump indicates a failed job. An empty database next to a populated one may just be unused.
  const isBesideData = hasData && found.layout === undefined && (holds === 'database' || found.named === 'database');
  return { outcome: isBesideData ? 'warn' : 'fail' };
}

/** Main content determines the overall outcome. A side part can only cause a warning. */
export function meaningOf(
  { found, isDatabase, result }: JudgedPart,
  { outcome }: RestoreTestNode,
  hasData: boolean,
): RestoreTestOutcome {
  if (found.role === 'listed') return 'pass';
  // An application's schema or seed data does not have to load on its own, so only truncation counts as a fault.
  if (found.mayBeUnused && found.sniffed === 'dump' && result.evidence.fault !== 'cut-off') return 'pass';
  if (outcome === 'pass' || outcome === 'warn') return outcome;
  const isMain = found.share > MAX_SHARE || found.layout?.isLocked === true || (isDatabase && !hasData);
  return found.role === 'main' && !isSuperseded(found) && (outcome === 'fail' || isMain) ? outcome : 'warn';
}
