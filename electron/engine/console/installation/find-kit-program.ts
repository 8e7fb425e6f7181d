/** Which version of Blackstart a kit carries for this system. */
import { valid } from 'semver';
import type { KitFile } from '../../../contract/kit.ts';
import type { JournalReader } from '../../record/journal/journal.ts';
import { installedKitImport, openInstalledKit } from '../../runbooks/kit/judge-kit.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { compareVersions } from '../../base/platform/chosen-program.ts';

export const THIS_SYSTEM = `${process.platform}-${process.arch}`;
const NAME = /^program\/blackstart-(.+)-([a-z0-9]+-[a-z0-9]+)\.tar\.gz$/u;

export interface KitProgram extends Pick<KitFile, 'path' | 'sha256'> {
  version: string;
}

export const archivePath = (version: string): string => `program/blackstart-${version}-${THIS_SYSTEM}.tar.gz`;

/** The newest for this system; a kit may carry several systems. */
export function findKitProgram(files: readonly KitFile[], system = THIS_SYSTEM): KitProgram | null {
  const programs = files.flatMap(({ path, sha256 }) => {
    const [, version = '', builtFor] = NAME.exec(path) ?? [];
    return builtFor === system && valid(version) !== null ? [{ path, sha256, version }] : [];
  });
  return programs.toSorted((a, b) => compareVersions(a.version, b.version)).at(-1) ?? null;
}

/** Null without a kit, or when it has none for this system. @throws EngineError `refused` when the kit was altered */
export function findImportedProgram(journal: Pick<JournalReader, 'events'>, dataDir: string): KitProgram | null {
  const entry = installedKitImport(dataDir, readKitState(journal));
  return entry === null ? null : findKitProgram(openInstalledKit(dataDir, entry, []).files);
}
