/** Collects the settings of a lost server's DNS server: from its own backup, and from the systems that are added. */
import type { Resolver } from '../../../contract/links.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { textOf } from '../../rebuild/addresses.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import type { CopyHost } from './copy-host.ts';
import type { RestoredRoot } from './restore-root.ts';
import { DNS_FILE, type DnsFile } from './site-names.ts';

async function readFromBackup(host: CopyHost, root: RestoredRoot): Promise<DnsFile[]> {
  const paths = [...root.paths.keys()].filter((path) => DNS_FILE.test(`/${path}`));
  const files: DnsFile[] = [];
  for (const path of paths) files.push({ path: `/${path}`, text: await host.read(root.folder + path) });
  return files;
}

async function readFromSnapshots(folder: DataFolder, { servers }: Resolver): Promise<DnsFile[]> {
  const store = new SnapshotStore(folder.dataDir);
  const asked = store
    .systems()
    .flatMap((system) => store.latest(system) ?? [])
    .filter(({ host }) => host?.ip_addresses.some((address) => servers.includes(address)));
  const key = asked.length === 0 ? null : await readSnapshotKey(folder);
  if (key === null) return [];
  try {
    // Its own checks report a snapshot that cannot be opened.
    const opened = await Promise.all(asked.map((snapshot) => store.open(snapshot, key).catch(() => null)));
    const files = opened.flatMap((one) => one?.files ?? []).filter(({ path }) => DNS_FILE.test(path));
    return files.map((file) => ({ path: file.path, text: textOf(file) ?? '' }));
  } finally {
    key.fill(0);
  }
}

export async function findDnsFiles(
  folder: DataFolder,
  host: CopyHost,
  root: RestoredRoot,
  resolver: Resolver,
): Promise<DnsFile[]> {
  return [...(await readFromBackup(host, root)), ...(await readFromSnapshots(folder, resolver))];
}
