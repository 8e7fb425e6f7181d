/** Computes the verdict for an opened backup. Pure, and shared by `prove`, runbook checks and the nightly run. */
import { isVerified } from '../../../contract/nightly.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { type Judged, withProblems } from '../consistency/judge-together.ts';
import type { BackupNode } from '../read/node.ts';
import { describeFewRows } from './judge-demands.ts';
import { judgeNode } from './judge-node.ts';
import type { NodeVerdict } from './node-verdict.ts';
import { type PartDemands, withRestoredParts } from './judge-restored-parts.ts';
import { listWarnings } from './list-warnings.ts';
import { warnOfData } from '../../../contract/backup-facts.ts';

export interface Demands extends PartDemands, Pick<BackupSpec, 'rows' | 'only' | 'assert'> {
  /** A runbook check is decided by its own queries, and its summary omits counts. */
  isCheck?: boolean | undefined;
  /** A sentence that lists the `holds` and `only` paths missing from the backup. */
  missingPaths?: string | null;
  /** Results of the consistency checks between rows, files and keys. */
  together?: readonly Judged[];
}

/** A fault of the content comes before one of the age, because a wrong clock can excuse the age. */
export function judge(tree: BackupNode, demands: Demands): NodeVerdict {
  const verdict = findFirstFault(tree, demands);
  if (verdict.evidence.fault !== 'too-old' && verdict.evidence.reason !== 'clock') return verdict;
  const ofContent = findFirstFault(tree, { ...demands, rpo: undefined, wal_rpo: undefined, max_age: undefined });
  return ofContent.outcome === 'fail' ? ofContent : verdict;
}

function findFirstFault(tree: BackupNode, demands: Demands): NodeVerdict {
  const { isCheck, missingPaths = null, together = [] } = demands;
  const hasDemands = demands.assert !== undefined || (demands.rows ?? []).length > 0;
  const verdict = judgeNode(tree, { isCheck, hasDemands }, demands);
  if (verdict.evidence.reason === 'cancelled' && isCheck !== true)
    return { ...verdict, summary: 'The restore test was cancelled.' };
  const demanded = withMissing(verdict, [describeFewRows(demands, verdict.tables), missingPaths]);
  const problems = together.flatMap((one) => one.problems);
  const judged = withRestoredParts(withProblems(demanded, problems), tree, demands);
  const mayWarn = judged.outcome === 'warn' || judged.evidence.fault === 'too-old';
  const ofSeveral = [...problems.map(({ text }) => warnOfData(text)), ...(judged.evidence.observations ?? [])];
  return {
    ...verdict,
    ...judged,
    ...(mayWarn && { evidence: { ...judged.evidence, observations: listWarnings(tree, ofSeveral) } }),
    parts: [...verdict.parts, ...together.map(({ node }) => node)],
  };
}

/** An item that appears to be missing may be in a part that this laptop could not open. */
function withMissing(verdict: CheckVerdict, missing: readonly (string | null)[]): CheckVerdict {
  const sentences = missing.filter((one) => one !== null);
  if (sentences.length === 0 || !isVerified(verdict.outcome)) return verdict;
  const summary = [
    verdict.summary,
    'However, the backup does not meet the requirements of the check.',
    ...sentences,
  ].join(' ');
  return verdict.evidence.databases_not_restored === undefined
    ? backupFailed('wrong-content', summary, verdict.evidence)
    : unknown('part-not-opened', summary, verdict.evidence);
}
