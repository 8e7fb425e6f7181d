/** Prepares the demo: generates its sample data, enrolls its users and opens its data folder. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../contract/errors.ts';
import type { DataFolderOptions } from '../data-folder/folder-options.ts';
import { openDataFolder, type DataFolder } from '../data-folder/open-data-folder.ts';
import { enrollDrillKey } from './enroll-drill-key.ts';
import { FIRST_DRILL_PEOPLE, firstDrillDataDir, prepareDrillMaterial } from './first-drill.ts';
import { FIRST_DRILL_ID } from '../../../contract/drill.ts';
import { toSentence } from '../../../contract/wording.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';

interface OpenedDrill {
  folder: DataFolder;
  /** Whether this call generated the sample data. */
  made: boolean;
}

/** @param real Options for the real data folder. The demo uses a subfolder, so its people and keys stay separate. */
export async function openFirstDrill(real: DataFolderOptions, fresh = false): Promise<OpenedDrill> {
  const folder = openDataFolder({ ...real, dataDir: firstDrillDataDir(real.dataDir) });
  try {
    return { folder, made: await prepareFirstDrill(folder, real, fresh) };
  } catch (thrown) {
    await folder.close();
    throw thrown;
  }
}

/**
 * The caller must hold the folder's lock.
 * @returns Whether the sample data was generated.
 */
export async function prepareFirstDrill(
  folder: DataFolder,
  { clock, nodePath }: DataFolderOptions,
  fresh = false,
): Promise<boolean> {
  const { dataDir } = folder;
  const made = await prepareDrillMaterial({
    dataDir,
    runbookDir: dirname(folder.library.find(FIRST_DRILL_ID).path),
    now: clock.now(),
    makeDatabase: async (request) => makeDatabase(nodePath, request),
    fresh,
  });
  await enrollPeople(folder);
  await enrollDrillKey(folder.escrow.host, join(dataDir, 'lanterns'));
  return made;
}

const CHILD = fileURLToPath(new URL('./make-database-child.ts', import.meta.url));

async function makeDatabase(
  node: string,
  { file, until, masterKeyFile }: { file: string; until: number; masterKeyFile: string },
): Promise<void> {
  const argv = [node, '--no-warnings', CHILD, file, String(until), masterKeyFile];
  const { problem } = await runQuietly(argv, {
    cwd: process.cwd(),
    env: toolEnvironment(process.env, []),
    marker: 'drill/database',
  });
  if (problem !== null) throw new EngineError('internal', `Failed to create the demo database: ${toSentence(problem)}`);
}

async function enrollPeople({ people }: DataFolder): Promise<void> {
  const enrolled = new Set(people.list().map(({ name }) => name));
  for (const { name, roles, passphrase } of FIRST_DRILL_PEOPLE) {
    if (!enrolled.has(name)) await people.enroll({ name, roles, passphrase });
  }
}

/** Returns the environment variables that the demo's answers file needs to run unattended. */
export function drillEnvironment(): Record<string, string> {
  return Object.fromEntries(FIRST_DRILL_PEOPLE.map(({ env, passphrase }) => [env, passphrase]));
}
