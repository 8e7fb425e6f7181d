/** `status` for systems. It is imported on demand, because the status of a run does not need the runbook parser. */
import type { ExitStatus } from '../contract/exit-codes.ts';
import { readSystems, type SystemsReader } from '../engine/data-folder/open/systems-reader.ts';
import { completeHome } from '../engine/features/recovery-plan/complete-home.ts';
import { loadHome } from '../engine/features/status/collect-home.ts';
import { printSystem, printSystems } from './print-systems.ts';
import type { BasicSession } from './session.ts';
import { requireSystem } from './system-argument.ts';

function openSystems(session: BasicSession): SystemsReader {
  return session.keep(readSystems(session.folderOptions));
}

export async function showSystems(session: BasicSession): Promise<ExitStatus> {
  const folder = openSystems(session);
  const now = Date.now();
  const home = await folder.library.withOneListing(async () => completeHome(folder, await loadHome(folder, now), now));
  return printSystems(session, home, folder);
}

/** @param asRun The error from looking up the name as a run. */
export async function showSystem(session: BasicSession, name: string, asRun: unknown): Promise<ExitStatus> {
  const folder = openSystems(session);
  return printSystem(session, folder, requireSystem(folder.library, name, asRun));
}
