/** Saves a runbook to the user's folder without overwriting changes that they have not seen. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createFolderDurably, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { RUNBOOK_SUFFIX } from '../format/library.ts';
import { readRunbookBytes } from '../format/read-runbook.ts';
import { lintRunbook, type LintOptions } from '../format/lint.ts';
import { parseOutline } from '../format/outline.ts';
import { parseOrReuse } from '../format/parse-recent.ts';
import type { LintFinding, Runbook } from '../../../contract/runbook.ts';

/**
 * @param replaces Digest of the file when it was opened, or null for a new file.
 * @param beside Files that the runbook depends on, keyed by path. They are written first, so a power failure cannot
 * leave the runbook without them.
 * @returns The digest of the saved file.
 */
export function saveRunbook(
  path: string,
  text: string,
  replaces: string | null,
  beside: Readonly<Record<string, string>> = {},
): string {
  const exists = existsSync(path);
  if (!path.endsWith(exists ? '.md' : RUNBOOK_SUFFIX))
    throw new EngineError('usage', `A runbook file name must end in ${RUNBOOK_SUFFIX}.`, {
      hint: `Choose a name such as wiki${RUNBOOK_SUFFIX}.`,
    });
  if (exists && replaces === null)
    throw new EngineError('refused', `The file ${path} already exists.`, {
      hint: 'Choose a different name, or move the existing file.',
    });
  if (exists && hash('sha256', readRunbookBytes(path)) !== replaces)
    throw new EngineError('refused', `The file ${path} has changed since you opened it.`, {
      hint: 'Reopen the file, or save under a different name.',
    });
  withDiskErrors('saving the runbook', () => writeAllOrNone([...Object.entries(beside), [path, text]]));
  return hash('sha256', text);
}

function writeFile(path: string, content: string | Uint8Array): void {
  createFolderDurably(dirname(path));
  if (existsSync(path)) writeFileDurably(realpathSync(path), content, statSync(path).mode & 0o777);
  else writeFileDurably(path, content, 0o644);
}

/** @returns A function that puts the files back as they are now, as far as the disk allows. */
export function rememberFiles(paths: readonly string[]): () => void {
  const before = paths.map((path) => [path, existsSync(path) ? readFileSync(path) : null] as const).toReversed();
  return () => {
    for (const [path, bytes] of before) attempt(() => (bytes === null ? rmSync(path) : writeFile(path, bytes)));
  };
}

/** @returns A function that undoes it. */
export function writeAllOrNone(files: readonly (readonly [path: string, text: string])[]): () => void {
  const undo = rememberFiles(files.map(([path]) => path));
  try {
    for (const [path, text] of files) writeFile(path, text);
    return undo;
  } catch (thrown) {
    undo();
    throw thrown;
  }
}

interface CheckedText {
  id: string | null;
  runbook: Runbook | null;
  findings: LintFinding[];
}

/** Lints and parses a runbook that is not saved yet. */
export function checkRunbookText(text: string, path: string | null, options: LintOptions): CheckedText {
  const bytes = Buffer.from(text);
  const file = path ?? 'unsaved.runbook.md';
  const { id, findings } = lintRunbook(bytes, file, options);
  return { id, findings, runbook: parseOrReuse(bytes, file).runbook };
}

/** Returns the text without the `unreviewed` flags of its steps. */
export function markReviewed(text: string): string {
  const { lines, sections } = parseOutline(text);
  const steps = sections.flatMap(({ fences }) => fences).filter(({ info }) => info === 'yaml step');
  const flags = steps.flatMap((fence) =>
    fence.text
      .split('\n')
      .flatMap((line, index) => (line.startsWith('unreviewed:') ? fence.contentLine - 1 + index : [])),
  );
  return lines.filter((_, index) => !flags.includes(index)).join('\n');
}

/** Sorts runbooks last, so a power failure during a save cannot leave a runbook without the files it references. */
export function withRunbooksLast(files: ReadonlyMap<string, string>): [file: string, text: string][] {
  return [...files].toSorted(([a], [b]) => Number(a.endsWith(RUNBOOK_SUFFIX)) - Number(b.endsWith(RUNBOOK_SUFFIX)));
}
