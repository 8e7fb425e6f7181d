/**
 * Adds what a new laptop needs to a kit folder: Blackstart itself, added runbooks, enrolled people and the public
 * device key.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { AddedRunbooks } from '../../../contract/added-runbooks.ts';
import { folderOf, readAdditions } from '../../runbooks/own-runbooks/added-state.ts';
import { stageFiles } from '../../runbooks/own-runbooks/copy-files.ts';
import { readEntries, surveyFiles } from '../../runbooks/own-runbooks/survey.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { isWrittenInKit } from '../../base/files/kit-place.ts';
import type { Journal } from '../../record/journal/journal.ts';
import { readPeople } from '../../record/people/people.ts';
import { formatPeopleFile, PEOPLE_FILE } from '../../record/people/people-file.ts';
import { VERSION } from '../../base/platform/version.ts';
import { archivePath, THIS_SYSTEM } from './find-kit-program.ts';
import { findElectronFolder, type WindowContext } from './find-window.ts';
import { installScript } from './first-install.ts';
import { partsOfInstallation, resourcesInArchive, writeProgramArchive } from './program-archive.ts';

export const SIGNER_FILE = 'signer.vkey';

/**
 * Replaces any existing build for this platform.
 * @returns The paths inside the kit.
 */
export async function packProgram(
  folder: string,
  place: WindowContext,
  signal: AbortSignal,
): Promise<{ archive: string; script: string }> {
  const { installation } = place;
  if (installation.kind === 'checkout' || !existsSync(join(installation.root, 'node_modules', 'better-sqlite3')))
    throw new EngineError('refused', 'Only an installed copy of Blackstart can be added to a recovery kit.', {
      hint: 'Install it from a package or with "npm install -g", or add --no-program.',
    });
  const archive = archivePath(VERSION);
  const [programs, partial] = [join(folder, 'program'), join(folder, `${archive}.part`)];
  mkdirSync(programs, { recursive: true });
  try {
    await writeProgramArchive(partsOfInstallation(installation, findElectronFolder(place)), partial, signal);
    for (const name of namesInFolder(programs))
      if (name.endsWith(`-${THIS_SYSTEM}.tar.gz`)) rmSync(join(programs, name));
    renameSync(partial, join(folder, archive));
  } finally {
    rmSync(partial, { force: true });
  }
  const { name, text } = installScript(process.platform, archive, resourcesInArchive(installation));
  writeFileDurably(join(folder, name), text, 0o755);
  return { archive, script: name };
}

/** Returns the names of the enrolled people. */
export function packPeople(folder: string, journal: Journal): string[] {
  const people = [...readPeople(journal).values()];
  writeFileDurably(join(folder, PEOPLE_FILE), formatPeopleFile(people), 0o644);
  writeFileDurably(join(folder, SIGNER_FILE), `${journal.device.vkey}\n`, 0o644);
  return people.filter(({ revoked_at }) => revoked_at === null).map(({ name }) => name);
}

export interface PackedRunbooks {
  packed: string[];
  /** `why` is null if the only problem is a missing signature. */
  left_out: { from: string; why: string | null }[];
  /** Backups that a packed runbook expects at a local path, which will not exist on another laptop. */
  outside: { runbook: string; at: string }[];
}

/**
 * Rebuilds `runbooks/added/`. Only signed runbooks are packed, because the kit's signature must not cover unreviewed
 * content.
 */
export async function packRunbooks(
  folder: string,
  { journal, dataDir, added }: { journal: Journal; dataDir: string; added: readonly AddedRunbooks[] },
): Promise<PackedRunbooks> {
  const target = join(folder, 'runbooks', 'added');
  rmSync(target, { recursive: true, force: true });
  const result: PackedRunbooks = { packed: [], left_out: [], outside: [] };
  for (const [index, addition] of readAdditions(journal).entries()) {
    const { from, file } = addition;
    if (added.find((one) => one.from === from)?.signature.state !== 'signed') {
      result.left_out.push({ from, why: existsSync(from) ? null : 'The path no longer exists.' });
      continue;
    }
    const place = { folder: folderOf(addition, dataDir), file };
    const entries = readEntries(place);
    const survey = surveyFiles(place, entries);
    if (survey.linkOnly !== null) {
      result.left_out.push({ from, why: survey.linkOnly });
      continue;
    }
    await stageFiles(place.folder, survey, join(target, `${index + 1}-${entries[0]?.id ?? basename(from)}`));
    for (const { front, checks } of entries.flatMap(({ runbook }) => runbook ?? [])) {
      result.packed.push(front.id);
      for (const { block } of checks)
        if (block.kind === 'backup' && isAbsolute(block.at) && !isWrittenInKit(block.at))
          result.outside.push({ runbook: front.id, at: block.at });
    }
  }
  return result;
}
