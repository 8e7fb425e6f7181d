/** Finds the Blackstart version that a kit contains for this platform. */
import { join } from 'node:path';
import { valid } from 'semver';
import type { KitFile } from '../../../contract/kit.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { isFile } from '../../base/files/file-access.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { installedKitImport, openInstalledKit } from '../../runbooks/kit/judge-kit.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { compareVersions } from '../../base/platform/chosen-program.ts';

export const THIS_SYSTEM = `${process.platform}-${process.arch}`;
const NAME = /^program\/blackstart-(.+)-([a-z0-9]+-[a-z0-9]+)\.tar\.gz$/u;

export interface KitProgram extends Pick<KitFile, 'path' | 'sha256'> {
  version: string;
}

export const archivePath = (version: string): string => `program/blackstart-${version}-${THIS_SYSTEM}.tar.gz`;

/** Returns the latest version for this platform. A kit may contain builds for several platforms. */
function findKitProgram(files: readonly KitFile[], system = THIS_SYSTEM): KitProgram | null {
  const programs = files.flatMap(({ path, sha256 }) => {
    const [, version = '', builtFor] = NAME.exec(path) ?? [];
    return builtFor === system && valid(version) !== null ? [{ path, sha256, version }] : [];
  });
  return programs.toSorted((a, b) => compareVersions(a.version, b.version)).at(-1) ?? null;
}

/**
 * Returns null if no kit is imported or the kit has no build for this platform.
 * @throws EngineError `refused` if the kit was modified.
 */
export function findImportedProgram(journal: Pick<JournalReader, 'events'>, dataDir: string): KitProgram | null {
  const entry = installedKitImport(dataDir, readKitState(journal));
  if (entry === null) return null;
  const program = findKitProgram(openInstalledKit(dataDir, entry, []).files);
  const isLeftOut = entry.damage !== undefined && program !== null && !isFile(join(kitRoot(dataDir), program.path));
  return isLeftOut ? null : program;
}
