/** Prepares the demo: generates its sample data, enrolls its users and opens its data folder. */
import { findShopRunbook } from './shop/shop-files.ts';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import { openDataFolder, type DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { enrollDemoKey } from './enroll-demo-key.ts';
import { RELEASED_APPROVER } from './released.ts';
import { demoDataDir, prepareSampleData, sampleDataDir } from './sample-data.ts';
import { DEMO_APPROVER, DEMO_OPERATOR, DEMO_PASSPHRASE, DEMO_ID } from '../../../contract/demo.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { findDemoRunbook } from './examples/demo-runbook.ts';
import { shopScript } from './shop-data.ts';
import { writeSqlite } from './write-sqlite.ts';

interface OpenedDemo {
  folder: DataFolder;
  /** Whether this call generated the sample data. */
  made: boolean;
}

/** All demos share a subfolder of the real data folder, so their people, keys and results stay separate. */
export function demoFolderOptions(real: DataFolderOptions): DataFolderOptions {
  // A server that was added with `kit add` is stored in the real data folder.
  const { PATH } = withToolbox(toolEnvironment(real.env, []), real.dataDir);
  const options = { ...real, dataDir: demoDataDir(real.dataDir), env: { ...real.env, PATH } };
  return { ...options, findGenerated: (id) => findShopRunbook(options.dataDir, id) ?? findDemoRunbook(options, id) };
}

/** @param real Options for the real data folder. */
export async function openDemo(real: DataFolderOptions, fresh = false): Promise<OpenedDemo> {
  const folder = openDataFolder(demoFolderOptions(real));
  try {
    return { folder, made: await prepareDemo(folder, fresh) };
  } catch (thrown) {
    await folder.close();
    throw thrown;
  }
}

/**
 * The caller must hold the folder's lock.
 * @returns Whether the sample data was generated.
 */
export async function prepareDemo(folder: DataFolder, fresh = false): Promise<boolean> {
  const { dataDir, clock, nodePath } = folder.options;
  const made = await prepareSampleData({
    dataDir,
    runbookDir: dirname(folder.library.find(DEMO_ID).path),
    now: clock.now(),
    makeDatabase: ({ file, until, masterKeyFile }) =>
      writeSqlite(nodePath, file, shopScript(until, removeFinalNewline(readFileSync(masterKeyFile)))),
    fresh,
  });
  await enrollDemoUsers(folder);
  await enrollDemoKey(folder.escrow.host, sampleDataDir(dataDir));
  return made;
}

export async function enrollDemoUsers({ people }: DataFolder): Promise<void> {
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
