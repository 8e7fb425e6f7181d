/**
 * Maps an exception during a test or check to an unknown outcome. It never counts as a pass, or as a fault of the item
 * under test.
 */
import { dirname } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { InconclusiveError, unknown, type CheckVerdict } from './outcome.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { TempDiskFull } from './laptop-faults.ts';
import type { BackupContext } from './context.ts';

export function verdictFromError(thrown: unknown, signal: AbortSignal): CheckVerdict {
  if (signal.aborted) return unknown('cancelled', 'The check was cancelled.');
  if (thrown instanceof InconclusiveError) return unknown(thrown.reason, thrown.message, thrown.evidence);
  if (thrown instanceof EngineError)
    return unknown(thrown.code === 'disk' ? 'no-space' : thrown.code, describeError(thrown));
  const code = errorCode(thrown);
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return unknown('no-space', "The check stopped because this laptop's disk is full. Free up space and try again.");
  if (code === 'EACCES' || code === 'EPERM')
    return unknown(
      'no-permission',
      `Permission denied reading a file that the check needs (${thrown instanceof Error ? thrown.message : code}). Grant your user read access, or run the check as root.`,
    );
  return unknown('fault', `The check failed with an internal Blackstart error: ${errorMessage(thrown)}.`);
}

/**
 * A restore to a folder keeps its temporary files inside the target, which may be on a different disk than the data
 * folder.
 */
export function verdictFromReadError(thrown: unknown, { signal, dataDir, scratchDir }: BackupContext): CheckVerdict {
  const isFull = thrown instanceof TempDiskFull || ['ENOSPC', 'EDQUOT'].includes(errorCode(thrown));
  if (!isFull || signal.aborted || pathBelow(dataDir, scratchDir) !== null) return verdictFromError(thrown, signal);
  return unknown(
    'no-space',
    `The disk that contains ${dirname(scratchDir)} is full. Free up space or choose another folder.`,
  );
}
