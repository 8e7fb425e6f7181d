/** Says what a recovery lacks without the files of a kit that did not match its manifest. */
import { joinWithAnd } from '../../../contract/wording.ts';
import { PEOPLE_FILE } from '../../audit-log/people/people-file.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { listPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS, staysOnDrive } from '../../runbooks/kit/kit-layout.ts';
import { allBlobsOf } from '../../snapshots/store/images.ts';
import { hexOf } from '../../snapshots/store/paths.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';

const EFFECTS: readonly [start: string, effect: string][] = [
  [KIT_PATHS.contents, 'None of the kit’s secrets, snapshots and backups can be used'],
  [
    KIT_PATHS.register,
    'The key shares cannot be checked; run "blackstart keys combine", and open the kit with --secret-file',
  ],
  [KIT_PATHS.repositoryAccess, 'The nightly server’s kits cannot be fetched'],
  [KIT_PATHS.knownHosts, 'The host keys of the backup stores must be accepted again'],
  [`${KIT_PATHS.baselines}/`, 'A rebuild may not be compared with production'],
  ['recover-', 'The recovery script can fail'],
  [KIT_PATHS.recipient, 'A recovery without Blackstart can fail'],
  [`${KIT_PATHS.tools}/`, 'A program must be installed from another source'],
  ['toolbox/', 'A program must be installed from another source'],
  [PEOPLE_FILE, 'The kit’s people are not registered'],
];

/** Keyed by the hexadecimal digest of a blob. */
function listUsersOfBlobs(store: SnapshotStore): Map<string, string[]> {
  const users = new Map<string, string[]>();
  for (const { system, id, stored_images: images } of store.listAll()) {
    const digests = images.flatMap((stored) => {
      const content = store.images.read(stored)?.content;
      return [
        stored.manifest,
        ...(content === undefined ? [] : allBlobsOf(stored, content).map(({ digest }) => digest)),
      ];
    });
    for (const hex of new Set(digests.map(hexOf))) users.set(hex, [...(users.get(hex) ?? []), `${id} of ${system}`]);
  }
  return users;
}

function describeEffect(path: string, contents: KitContents | null, users: ReadonlyMap<string, string[]>): string {
  const [, hex = ''] = /\/blobs\/sha256\/([0-9a-f]{64})/u.exec(path) ?? [];
  const snapshots = users.get(hex);
  if (snapshots !== undefined)
    return `A rebuild from snapshot ${listPaths(snapshots)} lacks software, unless this laptop already has it`;
  const [, system, id] = /^snapshots\/systems\/([^/]+)\/([^/]+)\//u.exec(path) ?? [];
  if (id !== undefined) return `Snapshot ${id} of ${system} cannot be used`;
  const secret = contents?.secrets.find(({ file }) => file === path);
  if (secret !== undefined) return `The secret ${secret.name} of ${secret.system} must be entered`;
  const storage = contents?.storage.find(({ file }) => file === path);
  if (storage !== undefined) return `The login of ${storage.at} must be entered`;
  const copy = path
    .split('/', 2)
    .join('/')
    .replace(/\.json$/u, '');
  const backups = staysOnDrive(path)
    ? (contents?.backups ?? []).filter((one) => `${one.path}/`.startsWith(`${copy}/`))
    : [];
  if (backups.length > 0)
    return `The drive’s copy of backup ${joinWithAnd(backups.map((one) => `${one.backup} of ${one.system}`))} is incomplete`;
  const [, runbook] = /^runbook[^/]*\/(?:added\/)?\d+-([^/]+)\//u.exec(path) ?? [];
  if (runbook !== undefined) return `Runbook ${runbook}, or another one in its folder, can be missing or fail`;
  return EFFECTS.find(([start]) => path.startsWith(start))?.[1] ?? 'These files are not available';
}

/** Returns one sentence for each effect, with its files. */
export function describeKitDamage(kit: string, paths: readonly string[]): string[] {
  const contents = readKitContents(kit);
  const users = listUsersOfBlobs(new SnapshotStore(kit));
  const byEffect = Map.groupBy(paths, (path) => describeEffect(path, contents, users));
  return [...byEffect].map(([effect, files]) => `${effect} (${listPaths(files)}).`);
}
