/** Updates Blackstart to the version in the imported kit, or rolls back to the previous version. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { refuseKit } from '../../runbooks/kit/kit-manifest.ts';
import {
  compareVersions,
  isOnDisk,
  readProgramChoice,
  type Program,
  type ProgramChoice,
} from '../../base/platform/chosen-program.ts';
import { choiceFile } from '../../base/platform/data-dir.ts';
import { putInPlace } from '../../backups/servers/put-in-place.ts';
import { findImportedProgram, THIS_SYSTEM } from './find-kit-program.ts';
import { programIn, unpackProgramArchive } from './program-archive.ts';
import { requireKnownEvents, tryProgram, type Trial } from './try-program.ts';

export interface ProgramChange extends Trial {
  journal: Journal;
  dataDir: string;
  programsDir: string;
  /** Null if Blackstart is not installed yet and is running as a temporary copy from the USB drive. */
  running: Program | null;
  by: string;
}

/**
 * Returns the versions available for rollback, most recent last. Empty if another version was installed over the
 * selected one.
 */
export function earlierPrograms(programsDir: string, running: Program | null): Program[] {
  const choice = readProgramChoice(programsDir);
  return choice !== null && choice.current.version === running?.version ? choice.earlier : [];
}

/**
 * @param olderBecause The reason for a downgrade.
 * @returns The version that is active after the update.
 * @throws EngineError `not-found`, `refused`, `disk`, or `bad` if the smoke test fails. The running version then stays
 * active.
 */
export async function updateProgram(change: ProgramChange, olderBecause?: string): Promise<Program> {
  const { journal, dataDir, programsDir, running, signal, progress } = change;
  const offered = findImportedProgram(journal, dataDir);
  if (offered === null)
    throw new EngineError(
      'not-found',
      `No imported recovery kit contains Blackstart for this platform (${THIS_SYSTEM}).`,
      {
        hint: 'On a laptop with the same platform and the new version, run: blackstart kit pack FOLDER',
      },
    );
  const { version, path, sha256 } = offered;
  if (version === running?.version) return running;
  const isOlder = running !== null && compareVersions(version, running.version) < 0;
  if (isOlder && (olderBecause ?? '').trim() === '')
    refuseKit(
      `The recovery kit contains Blackstart ${version}, which is older than ${running.version}.`,
      'To downgrade, add --allow-older REASON --by NAME.',
    );
  const file = join(kitRoot(dataDir), path);
  if ((await hashFile(file, { signal })).sha256 !== sha256)
    refuseKit(`${path} was modified after it was signed.`, 'Import the kit again from an unmodified copy.');
  const folder = join(programsDir, `${version}-${sha256.slice(0, 12)}`);
  progress(`Unpacking Blackstart ${version}`);
  await putInPlace(folder, async (into) => {
    await unpackProgramArchive(file, into, signal);
    if (isOlder) await requireKnownEvents(programIn(into, version), journal, change);
    await tryProgram(programIn(into, version), change);
  });
  const current = programIn(folder, version);
  const earlier = running === null ? [] : [...earlierPrograms(programsDir, running), running];
  choose(change, { current, earlier }, { sha256, reason: isOlder ? (olderBecause ?? '').trim() : null });
  return current;
}

/**
 * @throws EngineError `not-found` if there is no earlier version, `refused` if that version cannot read the audit log,
 * `bad` or `disk`.
 */
export async function rollBackProgram(change: ProgramChange, reason: string): Promise<Program> {
  const earlier = earlierPrograms(change.programsDir, change.running);
  const current = earlier.pop();
  if (current === undefined || !isOnDisk(current))
    throw new EngineError('not-found', 'No earlier version of Blackstart is available for rollback.', {
      hint: 'Import a recovery kit that contains one, then run: blackstart kit update --allow-older REASON --by NAME',
    });
  await requireKnownEvents(current, change.journal, change);
  await tryProgram(current, change);
  choose(change, { current, earlier }, { sha256: null, reason });
  return current;
}

function choose(
  { journal, programsDir, running, by }: ProgramChange,
  choice: Omit<ProgramChoice, 'newest'>,
  about: { sha256: string | null; reason: string | null },
): void {
  const to = choice.current.version;
  const versions = [to, running?.version ?? to, readProgramChoice(programsDir)?.newest ?? to];
  const newest = versions.toSorted(compareVersions).at(-1) ?? to;
  const data = { from: running?.version ?? null, to, by, ...about };
  journal.append({ type: 'program.changing', run: null, actor: 'engine', data });
  withDiskErrors('switching versions', () => {
    createPrivateFolder(programsDir);
    writeFileDurably(choiceFile(programsDir), `${JSON.stringify({ ...choice, newest }, null, 2)}\n`);
  });
  journal.append({ type: 'program.changed', run: null, actor: 'engine', data: { to } });
}
