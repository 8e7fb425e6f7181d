/** Keeps the credential store and the prerequisites in step with the scripts that the system files name. */
import { findProgram } from '../../base/tool/find-program.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import { requireStored } from './change-system.ts';
import { isScriptEntry, type ReadScript } from './read-script.ts';
import { credentialsOf } from './view-settings.ts';

export interface Work {
  by: string;
  signal: AbortSignal;
}

const listCredentials = (folder: DataFolder): string[] =>
  listOwnSystemFiles(folder.library).flatMap(({ runbooks }) => runbooks.flatMap(credentialsOf));

/**
 * Stores the scripts, saves each system, and removes the scripts that no system uses any more.
 * @param save Returns whether the system is signed, as this does for all.
 */
export async function withStoredScripts(
  folder: DataFolder,
  scripts: readonly ReadScript[],
  systems: readonly string[],
  save: (system: string) => Promise<boolean>,
  { by }: Work,
): Promise<boolean> {
  const before = listCredentials(folder).filter(isScriptEntry);
  for (const { entry, bytes } of scripts) await folder.credentials.set(entry, bytes, `person/${by}`);
  let isSigned = true;
  for (const system of systems) isSigned = (await save(system)) && isSigned;
  const inUse = listCredentials(folder);
  const stored = folder.credentials.list().map(({ name }) => name);
  for (const name of new Set(before))
    if (!inUse.includes(name) && stored.includes(name)) await folder.credentials.remove(name, `person/${by}`);
  return isSigned;
}

export function describeMissingPrograms(folder: DataFolder, scripts: readonly ReadScript[]): string[] {
  const { env } = folder.runs.sandboxAccess();
  const programs = new Set(scripts.flatMap(({ check }) => check.programs ?? []));
  const missing = [...programs].filter((name) => 'problem' in findProgram(name, env, folder.dataDir));
  return missing.length === 0 ? [] : [`This laptop lacks programs that the script needs: ${missing.join(', ')}.`];
}

/** A script's programs are prerequisites, which would otherwise stay "Not checked". */
export async function checkPrograms(folder: DataFolder, systems: readonly string[], { signal }: Work): Promise<void> {
  for (const runbook of systems.flatMap((system) => requireStored(folder, system).runbooks)) {
    const { checks } = folder.readiness.view(runbook);
    const only = checks.flatMap(({ id, kind, checked_at: at }) => (kind === 'tool' && at === null ? id : []));
    if (only.length > 0) await runReadinessChecks(folder, runbook, { only, signal });
  }
}
