/** Tries each encoding of a key and combines the results. Local errors never count as a wrong key. */
import { sampleUndecided, type SampleVerdict } from '../../keys/verify/judge-plain.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupContext } from '../../backups/core/context.ts';

/** Describes an error without a trailing full stop, for use inside a longer sentence. */
export function describeObstacle(thrown: unknown, { signal, redactor }: BackupContext): string {
  return redactor.text(verdictFromError(thrown, signal).summary).replace(/\.$/u, '');
}

export async function tryKeyEncodings<T extends SampleVerdict>(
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
  // An encoding that could not be tested may be the correct one.
  return failed.find(({ opens }) => opens === null) ?? failed[0] ?? sampleUndecided('the key is empty');
}
