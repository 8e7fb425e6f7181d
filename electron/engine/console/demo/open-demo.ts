/** Prepares the demo: generates its sample data, enrolls its users and opens its data folder. */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../contract/errors.ts';
import type { DataFolderOptions } from '../data-folder/folder-options.ts';
import { openDataFolder, type DataFolder } from '../data-folder/open-data-folder.ts';
import { enrollDemoKey } from './enroll-demo-key.ts';
import { RELEASED_APPROVER } from './released.ts';
import { demoDataDir, prepareSampleData, sampleDataDir } from './sample-data.ts';
import { DEMO_APPROVER, DEMO_OPERATOR, DEMO_PASSPHRASE, DEMO_ID } from '../../../contract/demo.ts';
import { toSentence } from '../../../contract/wording.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';

interface OpenedDemo {
  folder: DataFolder;
  /** Whether this call generated the sample data. */
  made: boolean;
}

/** @param real Options for the real data folder. The demo uses a subfolder, so its people and keys stay separate. */
export async function openDemo(real: DataFolderOptions, fresh = false): Promise<OpenedDemo> {
  const folder = openDataFolder({ ...real, dataDir: demoDataDir(real.dataDir) });
  try {
    return { folder, made: await prepareDemo(folder, real, fresh) };
  } catch (thrown) {
    await folder.close();
    throw thrown;
  }
}

/**
 * The caller must hold the folder's lock.
 * @returns Whether the sample data was generated.
 */
export async function prepareDemo(
  folder: DataFolder,
  { clock, nodePath }: DataFolderOptions,
  fresh = false,
): Promise<boolean> {
  const { dataDir } = folder;
  const made = await prepareSampleData({
    dataDir,
    runbookDir: dirname(folder.library.find(DEMO_ID).path),
    now: clock.now(),
    makeDatabase: async (request) => makeDatabase(nodePath, request),
    fresh,
  });
  await enrollPeople(folder);
  await enrollDemoKey(folder.escrow.host, sampleDataDir(dataDir));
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
    marker: 'demo/database',
  });
  if (problem !== null) throw new EngineError('internal', `Failed to create the demo database: ${toSentence(problem)}`);
}

async function enrollPeople({ people }: DataFolder): Promise<void> {
  for (const { id, name, roles } of [DEMO_OPERATOR, DEMO_APPROVER]) {
    if (people.find(id) === null) await people.enroll({ name, roles, passphrase: DEMO_PASSPHRASE });
  }
}

/**
 * Lets answers files from earlier releases approve the restore. Only the released commands call this, so that the
 * interactive demo offers a single approver. The caller must hold the folder's lock.
 */
export async function enrollReleasedApprover({ people }: DataFolder): Promise<void> {
  const known = people.findNamed(RELEASED_APPROVER.name);
  const roles = new Set([...(known?.roles ?? []), ...RELEASED_APPROVER.roles]);
  if (known !== null && (known.revoked_at !== null || roles.size === known.roles.length)) return;
  // A role can only be added by enrolling again. Interrupted runs still need the former role.
  if (known !== null) await people.revoke(known.id);
  await people.enroll({ ...RELEASED_APPROVER, roles: [...roles] });
}

/** The environment that the demo's answers file needs to run unattended. */
export const DEMO_ENVIRONMENT = { BLACKSTART_DEMO_PASSPHRASE: DEMO_PASSPHRASE } as const;
