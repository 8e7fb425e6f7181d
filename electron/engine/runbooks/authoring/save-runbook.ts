/** Writes a runbook into a person's own folder, and never over a text that they have not seen. */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { RUNBOOK_SUFFIX } from '../format/library.ts';
import { readRunbookBytes } from '../format/read-runbook.ts';

/**
 * @param replaces digest of the file as it was opened; null for a new file
 * @returns the digest of what was written
 */
export function saveRunbook(path: string, text: string, replaces: string | null): string {
  const exists = existsSync(path);
  if (!path.endsWith(exists ? '.md' : RUNBOOK_SUFFIX))
    throw new EngineError('usage', `The name of a runbook must end in ${RUNBOOK_SUFFIX}.`, {
      hint: `Choose a name such as wiki${RUNBOOK_SUFFIX}.`,
    });
  if (exists && replaces === null)
    throw new EngineError('refused', `The file ${path} already exists.`, {
      hint: 'Choose another name, or move that file away.',
    });
  if (exists && hash('sha256', readRunbookBytes(path)) !== replaces)
    throw new EngineError('refused', `The file ${path} has changed since you opened it.`, {
      hint: 'Open it again, or save under another name.',
    });
  withDiskErrors('saving the runbook', () => {
    mkdirSync(dirname(path), { recursive: true });
    if (exists) writeFileDurably(realpathSync(path), text, statSync(path).mode & 0o777);
    else writeFileDurably(path, text, 0o644);
  });
  return hash('sha256', text);
}
