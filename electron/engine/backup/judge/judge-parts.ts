/** What the parts of a backup mean for the whole. */
import { posix } from 'node:path';
import type { ProofNode, ProofOutcome } from '../../../contract/proof-tree.ts';
import type { CountedTable } from '../../../contract/prove.ts';
import { BackupFault, type ProbeResult } from '../../../contract/readiness.ts';
import { capitalize, DAY_MS, pluralize, toSentence } from '../../../contract/wording.ts';
import type { PartsVerdict } from '../core/context.ts';
import { repositoryOf } from '../formats/formats.ts';
import type { FoundPart } from '../parts/find-parts.ts';
import { STALE_DAYS } from '../../../contract/tried-copies.ts';
import { excuseEmptyDump } from '../contents/servers-own.ts';
import { isPassingTable } from '../names/comes-and-goes.ts';
import type { Content } from '../contents/content.ts';
import type { BackupEngine } from '../../../contract/check.ts';

export interface OpenedPart {
  found: FoundPart;
  /** As it is shown. */
  name: string;
  title: string;
  engine?: BackupEngine;
  /** Null when its bytes are of no format that is opened. */
  content: Content | null;
  isDatabase: boolean;
  result: ProbeResult;
  /** Of its own summary: "2 tables with 320 rows". */
  amount: string;
  /** Whether it is a database with rows, or holds one. */
  hasRows: boolean;
  tables: CountedTable[];
  parts: ProofNode[];
}

/** @returns a node for each part that is worth showing, and what the ladder is told */
export function judgeParts(opened: readonly OpenedPart[]): { nodes: ProofNode[]; verdict: PartsVerdict } {
  const hasData = opened.some(({ hasRows }) => hasRows);
  const judged = opened.flatMap((part) => {
    const node = toNode(excused(part, opened), hasData);
    return node === null ? [] : [{ part, node, means: meaningOf(part, node, hasData) }];
  });
  const nodes = judged.map(({ node }) => node);
  const notRestored = judged.filter(({ part, node }) => part.isDatabase && node.outcome === 'unknown').length;
  for (const outcome of ['fail', 'unknown', 'warn'] as const) {
    const [worst, ...more] = judged.filter(({ means }) => means === outcome);
    if (worst === undefined) continue;
    const { fault, reason } = worst.part.result.evidence;
    const others = more.length === 0 ? '' : ` The same holds for ${pluralize(more.length, 'more part', 'more parts')}.`;
    return {
      nodes,
      verdict: {
        outcome,
        notRestored,
        fault: BackupFault.safeParse(fault).data ?? 'damaged',
        reason: typeof reason === 'string' ? reason : 'unsupported',
        text: `${describePart(worst.node)}${others}`,
      },
    };
  }
  return { nodes, verdict: judgeAge(opened) };
}

/** The job that packs the files may go on long after the one that dumps the database has stopped. */
function judgeAge(opened: readonly OpenedPart[]): PartsVerdict {
  const [freshest] = opened
    .filter(({ hasRows }) => hasRows)
    .toSorted((a, b) => (a.found.lagMs ?? 0) - (b.found.lagMs ?? 0));
  const days = Math.floor((freshest?.found.lagMs ?? 0) / DAY_MS);
  if (freshest === undefined || days < STALE_DAYS) return { outcome: 'pass' };
  const text = `Its newest dump, ${freshest.name}, is ${days} days older than its newest file. Check the job that dumps the database.`;
  return { outcome: 'warn', text, fault: 'too-old', reason: 'unsupported', notRestored: 0 };
}

function excused(part: OpenedPart, all: readonly OpenedPart[]): OpenedPart {
  const isBesideData = all.some(({ content, hasRows }) => hasRows && content === part.content);
  if (part.hasRows || part.content?.dialect === undefined || !isBesideData) return part;
  const result = excuseEmptyDump(part.result, part.name, part.tables);
  return result === part.result ? part : { ...part, result, amount: '' };
}

function describePart({ name, outcome, summary }: ProofNode): string {
  const state = { fail: 'fails', unknown: 'is not proven', warn: 'has a warning', pass: 'is proven' }[outcome];
  return `Its part ${name} ${state}. ${toSentence(summary)}`;
}

/** @param hasData whether some database of the backup has rows */
function toNode(part: OpenedPart, hasData: boolean): ProofNode | null {
  const { found, name, title, engine, content, result, amount, parts } = part;
  const node = (outcome: ProofOutcome, text: string): ProofNode => ({
    name,
    title,
    ...(engine === undefined ? {} : { engine }),
    outcome,
    summary: text.startsWith(posix.basename(name)) ? text : capitalize(text),
    parts,
  });
  const isEmpty = result.evidence['fault'] === 'empty' && !parts.some(({ outcome }) => outcome === 'fail');
  const holds = content === null ? null : content.isFiles === true ? 'files' : 'database';
  const { note } = result.evidence;
  if (result.outcome === 'pass')
    return node(
      'pass',
      amount === '' ? result.summary : `${amount} came back.${typeof note === 'string' ? ` ${note}` : ''}`,
    );
  if (!isEmpty) return node(result.outcome, result.summary);
  // Far from the top, a database without rows may be a program's template. A dump without any text is a job that failed.
  if (!found.isOwn) return content === null && found.named === 'dump' ? node('fail', result.summary) : null;
  const isArchive = holds === 'files' && repositoryOf(found.folder?.engine) === null;
  // GitLab packs an archive for each of its features, also for those that nobody uses. A git repository may be new.
  if (isArchive && found.share < 1)
    return found.layout === undefined && found.folder === undefined
      ? node('warn', 'It holds no file. Check that its folder was mounted when it was packed.')
      : node('pass', 'It holds no file.');
  if (holds === 'database' && hasData && isPassingTable(posix.basename(name))) return node('pass', 'It holds no rows.');
  // An empty dump is a job that failed. An empty database beside a full one may never have been used.
  const mayBeUnused = hasData && found.layout === undefined && (holds === 'database' || found.named === 'database');
  return node(mayBeUnused ? 'warn' : 'fail', result.summary);
}

/** The main content decides the whole; of a side part it is enough to warn. */
function meaningOf({ found, isDatabase }: OpenedPart, { outcome }: ProofNode, hasData: boolean): ProofOutcome {
  if (outcome === 'pass' || outcome === 'warn') return outcome;
  const isMain = found.share > 0.5 || found.layout?.isLocked === true || (isDatabase && !hasData);
  return found.isOwn && found.isSuperseded !== true && (outcome === 'fail' || isMain) ? outcome : 'warn';
}
