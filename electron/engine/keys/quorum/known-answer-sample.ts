/** Extracts the sample from a known-answer test. */
import type { KnownAnswer } from '../../../contract/known-answer.ts';

/**
 * Returns the sample's file, or its inline content for a public key. Returns null for a command or if no sample is
 * specified.
 */
export function sampleOf(answer: KnownAnswer): { file: string } | { inline: string } | null {
  if (answer.kind === 'command') return null;
  if (answer.file !== undefined) return { file: answer.file };
  if (answer.kind !== 'public-key-match' || answer.public === undefined) return null;
  return answer.public.includes('-----BEGIN') || answer.public.startsWith('{')
    ? { inline: answer.public }
    : { file: answer.public };
}
