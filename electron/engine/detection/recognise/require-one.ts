/** A restore test covers every backup at a location, but other operations must not guess which one is meant. */
import { EngineError } from '../../../contract/errors.ts';
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import { quoteArgument } from '../../../contract/quoting.ts';

export function requireOneBackup({ source, pattern, others }: RecognisedBackup): void {
  if (others.length > 0)
    throw new EngineError('usage', `Found ${others.length + 1} different backups at ${source.at}.`, {
      hint: `Specify one of: ${[pattern, ...others].map((at) => quoteArgument(at, process.platform)).join(' ')}`,
    });
}

export function requireOneSeries({ source, other_stanzas: stanzas = [] }: RecognisedBackup): void {
  if (stanzas.length > 0)
    throw new EngineError('usage', `The repository contains ${stanzas.length + 1} different backups.`, {
      hint: `Select one with --stanza: ${[source.stanza ?? [], stanzas].flat().join(', ')}.`,
    });
}
