/** Adds Blackstart itself, the registered people and the public device key to a kit folder. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { readPeople } from '../../audit-log/people/people.ts';
import { formatPeopleFile, PEOPLE_FILE } from '../../audit-log/people/people-file.ts';
import { VERSION } from '../../base/platform/version.ts';
import { archivePath, THIS_SYSTEM } from './find-kit-program.ts';
import { findElectronFolder, findWindowContext, type WindowContext } from './find-window.ts';
import { installScript } from './first-install.ts';
import { makeNodePortable } from './portable-node.ts';
import { partsOfInstallation, resourcesInArchive, writeProgramArchive } from './program-archive.ts';
import type { ToolSource } from './stock-tools.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';

const isPackable = ({ installation }: WindowContext): boolean =>
  installation.kind !== 'checkout' && existsSync(join(installation.root, 'node_modules', 'better-sqlite3'));

export const canPackProgram = (env: Parameters<typeof findWindowContext>[0]): boolean =>
  isPackable(findWindowContext(env));

/** @throws EngineError `refused` in a checkout */
export function requirePackableProgram(place: WindowContext): void {
  if (!isPackable(place))
    throw new EngineError('refused', 'Only an installed copy of Blackstart can be added to a recovery kit.', {
      hint: 'Install it from a package or with "npm install -g", or add --no-program.',
    });
}

/**
 * Replaces any existing build for this platform.
 * @returns The paths inside the kit.
 */
export async function packProgram(
  folder: string,
  place: WindowContext,
  source: ToolSource,
): Promise<{ archive: string; script: string }> {
  const { installation } = place;
  const archive = archivePath(VERSION);
  const programs = join(folder, 'program');
  const partial = join(folder, `${archive}.part`);
  mkdirSync(programs, { recursive: true });
  try {
    const runtime = await makeNodePortable(installation.node, source);
    const parts = partsOfInstallation(installation, findElectronFolder(place), runtime);
    await writeProgramArchive(parts, partial, source.signal);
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

/** Returns the names of the registered people. */
export function packPeople(folder: string, journal: Journal): string[] {
  const people = [...readPeople(journal).values()];
  writeFileDurably(join(folder, PEOPLE_FILE), formatPeopleFile(people), 0o644);
  writeFileDurably(join(folder, KIT_PATHS.signer), `${journal.device.vkey}\n`, 0o644);
  return people.filter(({ revoked_at }) => revoked_at === null).map(({ name }) => name);
}
