/** The result of a restore test is a tree: the backup, and the dumps, databases and archives nested inside it. */
import { z } from 'zod';
import { BackupFormatId } from './check.ts';
import { KnownAnswer } from './known-answer.ts';
import { RESULT_WORDS } from './results.ts';

export const RestoreTestOutcome = z.enum(['pass', 'warn', 'fail', 'unknown']);
export type RestoreTestOutcome = z.infer<typeof RestoreTestOutcome>;

export const WORST_FIRST = ['fail', 'unknown', 'warn', 'pass'] as const;

export interface RestoreTestNode {
  /** For a nested part, its path inside the parent node. */
  name: string;
  /** For example "PostgreSQL 16 dump". */
  title: string;
  /** Set for a part that was opened. Absent in results from older versions. */
  engine?: BackupFormatId | undefined;
  /** Set if the part is a file that the backup's key has decrypted. */
  cipher?: KnownAnswer | undefined;
  /** When a nested dump or archive was created. */
  made_at?: string | undefined;
  /** A later part of the same series is stored next to it. */
  is_superseded?: boolean | undefined;
  /**
   * The worse of the node's own outcome and the outcome implied by its parts. `unknown` means that it was not opened.
   */
  outcome: RestoreTestOutcome;
  /** What was restored, what is wrong, or why the node was not opened. */
  summary: string;
  parts: RestoreTestNode[];
}

export const RestoreTestNode: z.ZodType<RestoreTestNode> = z.object({
  name: z.string(),
  title: z.string(),
  engine: BackupFormatId.optional(),
  cipher: KnownAnswer.optional(),
  made_at: z.string().optional(),
  is_superseded: z.boolean().optional(),
  outcome: RestoreTestOutcome,
  summary: z.string(),
  get parts() {
    return z.array(RestoreTestNode);
  },
});

/** Returns the nodes in display order (depth first). */
export function flattenTree(node: RestoreTestNode, depth = 0): (RestoreTestNode & { depth: number })[] {
  return [{ ...node, depth }, ...node.parts.flatMap((part) => flattenTree(part, depth + 1))];
}

export function describeNodeOutcome({ outcome, parts }: RestoreTestNode): string {
  if (outcome === 'fail') return parts.some((part) => part.outcome === 'fail') ? 'Part failed' : 'Failed';
  if (outcome === 'unknown') return parts.length === 0 ? 'Not opened' : RESULT_WORDS.inconclusive;
  return outcome === 'pass' ? RESULT_WORDS.verified : 'Warning';
}

/** Returns the display name of a part or folder. */
export const partDisplayName = (name: string): string => (name === '.' ? '(root folder)' : name);
