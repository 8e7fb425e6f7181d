/** Sets up a laptop from a kit. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { InstalledKit } from '../../../contract/kit.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { listAddedServers } from '../../backups/servers/added-servers.ts';
import { listBuildsIn, SERVER_NAMES, SERVERS } from '../../backups/servers/pinned-builds.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { importPeople, PEOPLE_FILE, type PeopleImport } from '../../audit-log/people/people-file.ts';
import type { KitManager } from '../../runbooks/kit/kits.ts';
import { listAddedEntries } from '../../runbooks/own-runbooks/added-entries.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { decryptWithStoredKey } from './decrypt-kit.ts';
import { locateKitBackups } from '../test-and-restore/locate-backups.ts';

export interface KitSetup {
  kit: InstalledKit;
  people: PeopleImport | null;
  /** The database servers that were installed from the kit. */
  servers: { title: string; version: string }[];
  /** The ids of this laptop's own runbooks that the kit overrides. Their files are not changed. */
  overridden: string[];
}

/** Imports the kit, enrolls and revokes people to match it, and installs its database servers. */
export async function setUpKit(folder: DataFolder, request: Parameters<KitManager['import']>[0]): Promise<KitSetup> {
  const { journal, dataDir, options } = folder;
  const kit = await folder.kits.import(request);
  await decryptWithStoredKey(folder);
  locateKitBackups(folder, kit.from);
  const root = kitRoot(dataDir);
  const file = join(root, PEOPLE_FILE);
  const people = existsSync(file)
    ? importPeople(journal, readTextFile(file, { largest: SIZE_LIMITS.document }).text, kit.sheet.root)
    : null;
  const present = SERVER_NAMES.flatMap((name) => listAddedServers(dataDir, name)).map(({ version }) => version);
  const builds = listBuildsIn(root).filter(({ version }) => !present.includes(version));
  for (const build of builds) {
    const { addServer } = await import('../../backups/servers/add-server.ts');
    const signal = request.signal ?? new AbortController().signal;
    await addServer(build, {
      dataDir,
      from: join(root, 'servers'),
      env: options.env,
      progress: () => undefined,
      signal,
    });
  }
  const listed = new Set(folder.library.list().map(({ path }) => path));
  const own = options.withKit === false ? [] : listAddedEntries({ journal, dataDir });
  return {
    kit,
    people,
    servers: builds.map(({ name, version }) => ({ title: SERVERS[name].title, version })),
    overridden: own.flatMap(({ id, path }) => (id === null || listed.has(path) ? [] : id)),
  };
}
