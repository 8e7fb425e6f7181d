/** A proof is a tree: the copy, and the dumps, databases and archives that were found inside it. */
import { z } from 'zod';
import { BackupEngine } from './check.ts';

export const ProofOutcome = z.enum(['pass', 'warn', 'fail', 'unknown']);
export type ProofOutcome = z.infer<typeof ProofOutcome>;

export const WORST_FIRST = ['fail', 'unknown', 'warn', 'pass'] as const;

export interface ProofNode {
  /** Of a part: its path inside the node above it. */
  name: string;
  /** "PostgreSQL 16 dump" */
  title: string;
  /** Of a part that was opened. Proofs of older versions have none. */
  engine?: BackupEngine | undefined;
  /** `unknown`: it was not opened. The worst of its own and what its parts mean for it. */
  outcome: ProofOutcome;
  /** What came back, what is wrong, or why it was not opened. */
  summary: string;
  parts: ProofNode[];
}

export const ProofNode: z.ZodType<ProofNode, ProofNode> = z.object({
  name: z.string(),
  title: z.string(),
  engine: BackupEngine.optional(),
  outcome: ProofOutcome,
  summary: z.string(),
  get parts() {
    return z.array(ProofNode);
  },
});

/** The nodes from the top down, as they are shown. */
export function flattenTree(node: ProofNode, depth = 0): (ProofNode & { depth: number })[] {
  return [{ ...node, depth }, ...node.parts.flatMap((part) => flattenTree(part, depth + 1))];
}

export function describeNodeOutcome({ outcome, parts }: ProofNode): string {
  if (outcome === 'fail') return parts.some((part) => part.outcome === 'fail') ? 'Failed inside' : 'Failed';
  if (outcome === 'unknown') return parts.length === 0 ? 'Not opened' : 'Not proven';
  return outcome === 'pass' ? 'Proven' : 'Warning';
}

/** Of a part or a folder. */
export const nameForPeople = (name: string): string => (name === '.' ? '(top folder)' : name);
