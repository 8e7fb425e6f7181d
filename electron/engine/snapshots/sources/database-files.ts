/** Finds the databases that are files in a volume or folder, and adds a data item for each. */
import { posix } from 'node:path';
import { type DatabaseId, isDatabaseId } from '../../../contract/databases.ts';
import { AbsolutePath, type DataItem } from '../../../contract/snapshot.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { applicationOfImage } from '../../applications/detect.ts';
import { isDated } from '../../backups/names/series.ts';
import { ENGINES, engineOfServer } from '../../databases/registry.ts';
import { usersOf } from '../inventory/disposable.ts';
import { databaseNamedBy } from '../inventory/recognise.ts';
import type { Reading } from '../store/source.ts';
import type { ProductionHost } from './production-host.ts';
import { locatePath } from '../store/locate-path.ts';

interface FoundFile extends Pick<DataItem, 'owner'> {
  engine: DatabaseId;
  /** Relative to the volume or folder. */
  path: string;
}

/** A folder with more has one for each user or tenant. They come and go, and its backup is judged as a whole. */
const MAX_FILES = 10;
/** Copies, caches and what users have uploaded are not the application's live data. */
const NOT_LIVE =
  /(?<![a-z])(?:backups?|bak|old|copy|dumps?|caches?|te?mp|thumbnails|logs?|blackstart)(?![a-z])|(?:^|\/)(?:uploads?|attachments|files|documents|node_modules|vendor|tests?)\//iu;

const holdersIn = ({ deployment }: Reading): DataItem[] =>
  deployment.data.filter(({ kind, files_of }) => kind !== 'database' && files_of === null);

function itemsOf(holder: DataItem, found: readonly FoundFile[]): DataItem[] {
  const live = found.filter(
    ({ path }) => !NOT_LIVE.test(path) && !isDated(path) && AbsolutePath.safeParse(`/${path}`).success,
  );
  return (live.length > MAX_FILES ? [] : live).map(({ engine, path, owner }) => {
    const name = `${holder.name}/${path}`;
    const file = { engine, holder: holder.id, path };
    return {
      id: `database:${name}`,
      kind: 'database',
      name,
      path: null,
      workloads: holder.workloads,
      owner,
      size: null,
      files_of: null,
      file,
    };
  });
}

function withItems(reading: Reading, items: readonly DataItem[]): Reading {
  const distinct = new Map(items.map((item) => [item.id, item]));
  return {
    ...reading,
    deployment: { ...reading.deployment, data: [...reading.deployment.data, ...distinct.values()] },
  };
}

function parseFile(line: string): FoundFile[] {
  const [, engine, uid, gid, mode = '', path = ''] =
    /^(\w+) (\d{1,10}) (\d{1,10}) ([0-7]{1,4}) \.\/(.+)$/u.exec(line) ?? [];
  const owner = { uid: Number(uid), gid: Number(gid), mode: Number.parseInt(mode, 8) };
  return isDatabaseId(engine) ? [{ engine, path, owner }] : [];
}

export async function withDatabaseFiles(reading: Reading, host: ProductionHost): Promise<Reading> {
  const search = async (holder: DataItem): Promise<DataItem[]> => {
    if (holder.path === null) return [];
    const { stdout } = await host.ask('database_files', [holder.path], { timeoutMs: 900_000 });
    return itemsOf(holder, nonEmptyLines(stdout.toString()).flatMap(parseFile));
  };
  const found = await Promise.all(holdersIn(reading).map(search));
  return withItems(reading, found.flat());
}

/** Returns the files that a container uses, with their paths inside it. */
function namedFiles({ deployment, values }: Reading, service: string, image: string): FoundFile[] {
  const variables = Object.entries(values.workloads[service]?.environment ?? {});
  // The setting of a file often stays in place after a move to a server.
  if (variables.some(([name, value]) => databaseNamedBy(name, value) !== null)) return [];
  const mayUseOther =
    deployment.database_servers.some((server) => engineOfServer(server).sql !== undefined) ||
    variables.some(([name]) => /DATABASE_(?:URL|PATH)|DATA_(?:FOLDER|DIR)/u.test(name));
  const usual = mayUseOther ? '' : (applicationOfImage(image)?.database_file ?? '');
  return ENGINES.flatMap(({ id: engine, file }) => {
    const named = variables.flatMap(([name, value]) => file?.namedBy(name, value) ?? []);
    const isUsual = named.length === 0 && file?.endings.includes(posix.extname(usual)) === true;
    return (isUsual ? [usual] : named).map((path) => ({ engine, path, owner: null }));
  });
}

/** Where the data cannot be listed, only the settings of the containers tell. */
export function withNamedDatabaseFiles(reading: Reading): Reading {
  const { deployment } = reading;
  const items = holdersIn(reading).flatMap((holder) =>
    usersOf(deployment, holder).flatMap(({ service, image, isJob }) => {
      const files = (isJob ? [] : namedFiles(reading, service, image)).flatMap((file) => {
        const stored = locatePath(deployment, service, file.path);
        return stored?.holder === holder ? { ...file, path: stored.path } : [];
      });
      return itemsOf(holder, files);
    }),
  );
  return withItems(reading, items);
}
