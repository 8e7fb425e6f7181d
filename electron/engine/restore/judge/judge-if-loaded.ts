/** Evaluates a backup whose dumps were read in full, but could not be loaded into a server on this laptop. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { BackupNode } from '../read/node.ts';
import { type Demands, judge } from './judge.ts';
import { isNotLoadedWarning } from '../read/read-dump.ts';

/** Returns nothing if the backup has another problem, such as its age or queries that could not run. */
export function judgeIfLoaded(tree: BackupNode, demands: Demands): BackupFacts {
  const { outcome } = judge(asLoaded(tree), demands);
  return outcome === 'pass' || outcome === 'warn' ? { if_loaded: outcome } : {};
}

function asLoaded(node: BackupNode): BackupNode {
  if (node.state !== 'opened') return node;
  const { restored } = node.levels;
  if (node.facts.not_loaded === true && restored?.ok === null) {
    const warning = isNotLoadedWarning(restored.warning) ? undefined : restored.warning;
    return { ...node, levels: { ...node.levels, restored: { ...restored, warning } } };
  }
  if (node.content === null) return node;
  const parts = node.content.parts.map((part) => ({ ...part, node: asLoaded(part.node) }));
  return { ...node, content: { ...node.content, parts } };
}
