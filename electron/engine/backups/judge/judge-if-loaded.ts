/** Evaluates a backup whose dumps were read in full, but did not fit into a server on this laptop. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupNode } from '../tree/node.ts';
import { type Demands, judge } from './judge.ts';

/** Returns nothing if the backup has another problem, such as its age. The rehearsal's comparison counts the rows. */
export function judgeIfLoaded(tree: BackupNode, demands: Demands): BackupFacts {
  if (!hasUnloaded(tree)) return {};
  const { outcome, evidence } = judge(withoutLoading(tree), { ...demands, rows: undefined });
  if (outcome !== 'pass' && outcome !== 'warn') return {};
  const { made_at, age_s } = evidence;
  return made_at === undefined || age_s === undefined ? {} : { if_loaded: outcome, made_at, age_s };
}

const isUnloaded = (node: BackupNode): boolean =>
  node.state === 'opened' &&
  node.interruption?.evidence.reason === 'no-space' &&
  node.levels.listed?.ok === true &&
  node.facts.sent_bytes !== undefined;

function hasUnloaded(node: BackupNode): boolean {
  return (
    isUnloaded(node) || (node.state === 'opened' && (node.content?.parts ?? []).some((part) => hasUnloaded(part.node)))
  );
}

function withoutLoading(node: BackupNode): BackupNode {
  if (node.state !== 'opened') return node;
  if (isUnloaded(node)) return { ...node, wanted: 'listed', interruption: null, content: null };
  if (node.content === null) return node;
  const parts = node.content.parts.map((part) => ({ ...part, node: withoutLoading(part.node) }));
  return { ...node, content: { ...node.content, parts } };
}
