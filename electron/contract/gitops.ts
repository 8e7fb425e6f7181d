/** What Argo CD and Flux had deployed from Git, and what a snapshot keeps of it. All of it is stored in clear. */
import { z } from 'zod';

/** For each repository, with the whole history of its deployed commits. A bundle is encrypted in memory. */
export const MAX_BUNDLE_BYTES = 64 * 1024 ** 2;

const Text = z.string().max(4096);

export const Commit = z.string().regex(/^(?:[0-9a-f]{40}|[0-9a-f]{64})$/u);

export const shortCommit = (commit: string): string => commit.slice(0, 12);

export const GitRevision = z.object({
  /** Without a password. Null if another namespace has the address, or if it is not one that Blackstart gives to git. */
  repository: Text.nullable(),
  /** The branch, tag or commit that the controller follows. Null for a range of versions. */
  ref: Text.nullable(),
  /** Null if the controller reports none. */
  commit: Commit.nullable(),
});
export type GitRevision = z.infer<typeof GitRevision>;

export const MissingBundle = z.enum(['no-git', 'unreachable', 'no-commit', 'too-large']);
export type MissingBundle = z.infer<typeof MissingBundle>;

export const GitBundle = z.object({
  repository: Text,
  /** Those in the bundle. Without a bundle, those that it should have. */
  commits: z.array(Commit).max(5_000),
  /** The SHA-256 and the size of the encrypted file, or why there is none. */
  file: z.union([z.object({ sha256: z.string().regex(/^[0-9a-f]{64}$/u), size: z.int().min(0) }), MissingBundle]),
});
export type GitBundle = z.infer<typeof GitBundle>;

/** Only an answer from Git, or a commit that is pinned, gives `same`. */
export const GitComparison = z.object({ state: z.enum(['same', 'moved', 'unknown']), text: z.string() });
export type GitComparison = z.infer<typeof GitComparison>;
