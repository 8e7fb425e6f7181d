/** One answer from the ways to write a key. What goes wrong on this laptop never counts as a wrong key. */
import { sampleUndecided, type SampleVerdict } from '../../escrow/proof/judge-plain.ts';
import { findingOf } from '../core/finding-of.ts';
import type { BackupContext } from '../core/context.ts';

/** As part of a longer sentence. */
export function describeObstacle(thrown: unknown, { signal, redactor }: BackupContext): string {
  return redactor.text(findingOf(thrown, signal).summary).replace(/\.$/u, '');
}

export async function trySpellings<T extends SampleVerdict>(
  secrets: readonly string[],
  context: BackupContext,
  tryOne: (secret: string) => Promise<T>,
): Promise<T | SampleVerdict> {
  const failed: SampleVerdict[] = [];
  for (const secret of secrets) {
    const verdict = await tryOne(secret).catch((thrown: unknown) => sampleUndecided(describeObstacle(thrown, context)));
    if (verdict.opens === true) return verdict;
    failed.push(verdict);
  }
  // A spelling that could not be tried may be the right one.
  return failed.find(({ opens }) => opens === null) ?? failed[0] ?? sampleUndecided('the key is empty');
}
