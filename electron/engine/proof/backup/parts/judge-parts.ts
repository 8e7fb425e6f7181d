/** What the parts of a backup mean for the whole. */
import { posix } from 'node:path';
import type { ProofNode, ProofOutcome } from '../../../../contract/proof-tree.ts';
import type { CountedTable } from '../../../../contract/prove.ts';
import { BackupFault, type ProbeResult } from '../../../../contract/readiness.ts';
import { capitalize, pluralize } from '../../../../contract/wording.ts';
import type { PartsVerdict } from '../../examine/probe.ts';
import { repositoryOf } from '../formats.ts';
import type { FoundPart } from './find-parts.ts';

export interface OpenedPart {
  found: FoundPart;
  /** As it is shown. */
  name: string;
  title: string;
  /** Null when its bytes are of no format that is opened. */
  holds: 'files' | 'database' | null;
  isDatabase: boolean;
  result: ProbeResult;
  /** Of its own summary: "2 tables with 320 rows". */
  amount: string;
  /** Whether it is a database with rows, or holds one. */
  hasRows: boolean;
  tables: CountedTable[];
  parts: ProofNode[];
}

/** Databases that are empty on most servers. */
const MAINTENANCE =
  /(?<![a-z])(?:postgres|template[01]|globals|roles|mysql|sys|caches?|sessions?|queues?|te?mp)(?![a-z])/iu;

/** @returns a node for each part that is worth showing, and what the ladder is told */
export function judgeParts(opened: readonly OpenedPart[]): { nodes: ProofNode[]; verdict: PartsVerdict } {
  const hasData = opened.some(({ hasRows }) => hasRows);
  const judged = opened.flatMap((part) => {
    const node = toNode(part, hasData);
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
  return { nodes, verdict: { outcome: 'pass' } };
}

function describePart({ name, outcome, summary }: ProofNode): string {
  const state = { fail: 'fails', unknown: 'is not proven', warn: 'has a warning', pass: 'is proven' }[outcome];
  return `Its part ${name} ${state}. ${summary}`;
}

/** @param hasData whether some database of the backup has rows */
function toNode(part: OpenedPart, hasData: boolean): ProofNode | null {
  const { found, name, title, holds, result, amount, parts } = part;
  const node = (outcome: ProofOutcome, text: string): ProofNode => ({
    name,
    title,
    outcome,
    summary: capitalize(text),
    parts,
  });
  const isEmpty = result.evidence['fault'] === 'empty' && !parts.some(({ outcome }) => outcome === 'fail');
  const isMaintenance = hasData && MAINTENANCE.test(posix.basename(name));
  if (result.outcome === 'warn' && isMaintenance && part.tables.length === 0) return node('pass', 'It holds no table.');
  const { note } = result.evidence;
  if (result.outcome === 'pass')
    return node('pass', `${amount} came back.${typeof note === 'string' ? ` ${note}` : ''}`);
  if (!isEmpty) return node(result.outcome, result.summary);
  if (!found.isOwn) return null;
  // GitLab packs an archive for each of its features, also for those that nobody uses.
  const isArchive = holds === 'files' && repositoryOf(found.folder?.engine) === null;
  if (isArchive && found.share < 1) return node('pass', 'It holds no file.');
  if (holds === 'database' && isMaintenance) return node('pass', 'It holds no rows.');
  // An empty dump is a job that failed. An empty database beside a full one may never have been used.
  const mayBeUnused = hasData && found.layout === undefined && (holds === 'database' || found.named === 'database');
  return node(mayBeUnused ? 'warn' : 'fail', result.summary);
}

/** The main content decides the whole; of a side part it is enough to warn. */
function meaningOf({ found, isDatabase }: OpenedPart, { outcome }: ProofNode, hasData: boolean): ProofOutcome {
  if (outcome === 'pass' || outcome === 'warn') return outcome;
  const isMain = found.share > 0.5 || found.layout?.isLocked === true || (isDatabase && !hasData);
  return found.isOwn && (outcome === 'fail' || isMain) ? outcome : 'warn';
}
