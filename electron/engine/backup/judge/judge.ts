/** The verdict on an opened backup. It is a pure function, shared by `prove`, a runbook's checks and the nightly run. */
import { isProven } from '../../../contract/nightly.ts';
import { backupFailed } from '../core/fault.ts';
import { unknown, type Verdict } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';
import { type Judged, withProblems } from '../together/judge-together.ts';
import type { BackupNode } from '../tree/node.ts';
import type { AgeDemands } from './judge-age.ts';
import { describeFewRows } from './judge-demands.ts';
import { judgeNode } from './judge-node.ts';
import type { NodeVerdict } from './node-verdict.ts';

export interface Demands extends AgeDemands, Pick<BackupSpec, 'rows' | 'only' | 'database'> {
  /** A runbook's check is decided by its own queries, and its summary has no counts. */
  isCheck?: boolean | undefined;
  /** A sentence on the paths of `holds` and `only` that the backup lacks. */
  missingPaths?: string | null;
  /** What the backup's rows, files and keys say about each other. */
  together?: readonly Judged[];
}

export function judge(tree: BackupNode, demands: Demands): NodeVerdict {
  const { isCheck, missingPaths = null, together = [] } = demands;
  const verdict = judgeNode(tree, { isCheck }, demands);
  if (verdict.evidence.reason === 'cancelled' && isCheck !== true)
    return { ...verdict, summary: 'The proof was cancelled.' };
  const demanded = withMissing(verdict, [describeFewRows(demands, verdict.tables), missingPaths]);
  const problems = together.flatMap((one) => one.problems);
  return {
    ...verdict,
    ...withProblems(demanded, problems),
    parts: [...verdict.parts, ...together.map(({ node }) => node)],
  };
}

/** What seems to be missing may be in a part that this laptop could not open. */
function withMissing(verdict: Verdict, missing: readonly (string | null)[]): Verdict {
  const sentences = missing.filter((one) => one !== null);
  if (sentences.length === 0 || !isProven(verdict.outcome)) return verdict;
  const summary = [verdict.summary, 'But it is not as its check demands.', ...sentences].join(' ');
  return verdict.evidence.databases_not_restored === undefined
    ? backupFailed('wrong-content', summary, verdict.evidence)
    : unknown('part-not-opened', summary, verdict.evidence);
}
