/**
 * The built-in example runbooks, and the setting that includes them in outstanding work. They are hidden by default,
 * and can still be read and run.
 */
import { existsSync, rmSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import type { LibraryEntry } from './library.ts';

/** Describes an example's demo. It is not part of a copy of the example. */
export const DEMO_FILE = 'demo.yaml';
/** Says how a scanned system adopts an example. It is not part of a copy either. */
export const TEMPLATE_FILE = 'template.yaml';

/** Listed by name, so a user's system in the same folder is never hidden. */
const EXAMPLE_SYSTEMS: ReadonlySet<string> = new Set(['akko', 'ampora', 'demo-shop', 'kravn', 'kredete', 'veza']);
/** Stored as a file rather than a journal entry, so the CLI can set it while the window has the data folder locked. */
const SWITCH_FILE = 'show-examples';

/** A copy of an example in a kit or another folder counts as the user's own runbook. */
export function isExample({ path, runbook }: Pick<LibraryEntry, 'path' | 'runbook'>): boolean {
  return EXAMPLE_SYSTEMS.has(runbook?.front.system ?? '') && path.startsWith(`${findInstallation().runbooks}${sep}`);
}

/** Returns the id of a generated runbook. A system can be named like an example, whose ids stay in use. */
export function ownRunbookId(system: string, name: string): string {
  const id = `${system}-${name}`;
  const isTaken =
    EXAMPLE_SYSTEMS.has(system) && existsSync(join(findInstallation().runbooks, system, `${id}.runbook.md`));
  return isTaken ? `${system}-own-${name}` : id;
}

/** The user's own system replaces an example of the same name, whose runbooks can still be found by their ids. */
export function withoutReplacedExamples(entries: readonly LibraryEntry[]): LibraryEntry[] {
  const own = new Set(ownRunbooksIn(entries).map(({ front }) => front.system));
  return entries.filter((entry) => !isExample(entry) || !own.has(entry.runbook?.front.system ?? ''));
}

/** Returns the valid runbooks, excluding the examples even if they are not hidden. */
export function ownRunbooksIn(entries: readonly LibraryEntry[]): Runbook[] {
  return entries.flatMap((entry) => (isExample(entry) ? [] : (entry.runbook ?? [])));
}

export function areExamplesHidden(dataDir: string): boolean {
  return !existsSync(join(dataDir, SWITCH_FILE));
}

/** @throws EngineError `disk` */
export function setExamplesHidden(dataDir: string, hidden: boolean): void {
  withDiskErrors('saving the setting', () => {
    createPrivateFolder(dataDir);
    const path = join(dataDir, SWITCH_FILE);
    if (hidden) rmSync(path, { force: true });
    else writeFileDurably(path, 'To undo this, run: blackstart examples hide\n');
  });
}

export function withoutHiddenExamples(dataDir: string, entries: LibraryEntry[]): LibraryEntry[] {
  return areExamplesHidden(dataDir) ? entries.filter((entry) => !isExample(entry)) : withoutReplacedExamples(entries);
}
