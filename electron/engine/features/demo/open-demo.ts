/** Prepares the demo: generates its sample data, enrolls its users and opens its data folder. */
import { findShopRunbook } from './shop/shop-files.ts';
import { delimiter, dirname } from 'node:path';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import { openDataFolder, type DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { demoDataDir } from './demo-data-dir.ts';
import { createPracticeData, needsPracticeData } from './practice-data.ts';
import { DEMO_APPROVER, DEMO_OPERATOR, DEMO_PASSPHRASE } from '../../../contract/demo.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { findDemoRunbook } from './examples/demo-runbook.ts';

interface OpenedDemo {
  folder: DataFolder;
  /** Whether this call generated the sample data. */
  made: boolean;
}

/** All demos share a subfolder of the real data folder, so their people, keys and results stay separate. */
export function demoFolderOptions(real: DataFolderOptions): DataFolderOptions {
  const env = toolEnvironment(real.env, []);
  // The shop runs on Blackstart's own Node, because the laptop may have no other.
  const withNode = { ...env, PATH: [dirname(real.nodePath), env['PATH'] ?? []].flat().join(delimiter) };
  // A server that was added with `kit add` is stored in the real data folder.
  const { PATH } = withToolbox(withNode, real.dataDir);
  // The prompt is for the credential file of the real data folder.
  const own = { dataDir: demoDataDir(real.dataDir), askVaultPassphrase: undefined };
  const options = { ...real, ...own, env: { ...real.env, PATH } };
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
  await enrollDemoUsers(folder);
  if (!fresh && !needsPracticeData(folder.dataDir, folder.options.clock.now())) return false;
  await createPracticeData(folder);
  return true;
}

export async function enrollDemoUsers({ people }: DataFolder): Promise<void> {
  for (const { id, name, roles } of [DEMO_OPERATOR, DEMO_APPROVER]) {
    if (people.find(id) === null) await people.enroll({ name, roles, passphrase: DEMO_PASSPHRASE });
  }
}

/** The environment that the demo's answers file needs to run unattended. */
export const DEMO_ENVIRONMENT = { BLACKSTART_DEMO_PASSPHRASE: DEMO_PASSPHRASE } as const;
