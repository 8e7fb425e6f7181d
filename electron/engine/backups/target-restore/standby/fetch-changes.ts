/**
 * Lets a standby fetch only what has changed. Its program restores those paths into a new folder, which then gets hard
 * links to the rest. So the held files are never written to.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { attempt } from '../../../base/platform/attempt.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { ListedEntry, RepositorySource } from '../../core/repository-source.ts';
import { tarOfFiles } from '../../transfer/write-tar.ts';
import { inputOf } from '../target-commands.ts';
import { withHeldIds } from './held-ids.ts';
import {
  type FolderChanges,
  isNameable,
  planChanges,
  selectEntries,
  type Versions,
  versionOf,
} from './plan-changes.ts';
import type { ReceiverCommand } from '../../core/data-receiver.ts';
import type { BackupFolder, FolderRestore } from '../folder-restore.ts';
import { withDigests } from './digests.ts';
import type { BackupContext } from '../../core/context.ts';

const READ_LISTINGS = withHeldIds(withDigests(scriptFile(new URL('./read-listings.sh', import.meta.url))));
const JOIN_HELD = scriptFile(new URL('./join-held.pl', import.meta.url));
const RECEIVE = 'cd "$work" && rm -rf changes && mkdir changes && tar -xzf - -C changes';

/** Returns the restore with the sizes of its changes. */
export async function prepareChanges(restore: FolderRestore, context: BackupContext): Promise<FolderRestore> {
  const { source, policy, commands, own, others } = restore;
  if (policy.standby === undefined) return restore;
  const { held, next } = policy.standby;
  const listings = await commands.ask({
    title: 'Read the listings of the standby',
    script: READ_LISTINGS,
    args: [held, String(next !== null), ...[own, ...others].map(({ prefix }) => prefix)],
  });
  if (listings('Damaged') !== undefined)
    context.progress("fetching a whole folder, because the standby's disk has damaged a file");
  const files = new Map([['join-held.pl', JOIN_HELD]]);
  const reduce = (folder: BackupFolder): BackupFolder => {
    const versions = attempt(() => parseListing(listings(folder.prefix) ?? ''));
    if (versions === null || source.hasChangeTimes === false) return folder;
    const entries = selectEntries(source.entries, folder.path);
    const changes = planChanges(versions, entries, source.program);
    if (changes === null) return folder;
    files.set(`${folder.id}.patterns`, formatPatterns(source.program, folder.path, changes, entries));
    files.set(`${folder.id}.plan`, formatPlan(`${held}/${folder.prefix}`, changes));
    return { ...folder, bytes: changes.bytes };
  };
  const reduced = { ...restore, own: reduce(own), others: others.map(reduce) };
  await commands.run({ title: 'Send the changed paths', script: RECEIVE, args: [], input: inputOf(pack(files)) });
  return reduced;
}

/** Stores what the next refresh compares with. Call it only if the folder is exactly as its backup has it. */
export function saveListing(item: string, source: RepositorySource, top: string): ReceiverCommand {
  const records = Array.from(selectEntries(source.entries, top), ([path, entry]) => `${versionOf(entry)} ${path}\0`);
  const input = inputOf(gzipSync(records.join(''), { level: 1 }));
  return { title: 'Save the listing on the standby', script: 'cat > "$1.listing"', args: [item], input };
}

export const discardHeld = (item: string): ReceiverCommand => ({
  title: "Remove the standby's earlier files",
  script: '[ ! -d "$1" ] || { rm -rf "$1.old"; mv "$1" "$1.old" && rm -rf "$1.old"; }',
  args: [item],
});

function parseListing(encoded: string): Versions {
  const records = gunzipSync(Buffer.from(encoded, 'base64')).toString().split('\0').slice(0, -1);
  const versions = new Map<string, string>();
  for (const record of records) {
    const space = record.indexOf(' ');
    versions.set(record.slice(space + 1), record.slice(0, space));
  }
  return versions;
}

function formatPatterns(
  program: RepositorySource['program'],
  top: string,
  { fetched, touched }: FolderChanges,
  entries: ReadonlyMap<string, ListedEntry>,
): string {
  const inBackup = (path: string): string => [top, path].filter((part) => part !== '').join('/');
  if (program === 'restic')
    return fetched.map((path) => `/${inBackup(path).replace(/[[\]*?\\]/gu, '\\$&')}\n`).join('');
  // Borg looks a full path up, but compares each name with each prefix.
  const inFetched = new Map(fetched.map((path) => [path, [path]]));
  for (const path of entries.keys())
    for (let end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1))
      inFetched.get(path.slice(0, end))?.push(path);
  const patterns = [...inFetched].flatMap(([path, all]) =>
    all.every(isNameable) ? all.map((one) => `pf:${inBackup(one)}`) : `pp:${inBackup(path)}`,
  );
  const folders = touched.map((path) => `pf:${inBackup(path) || '.'}`);
  return [...folders, ...patterns].map((pattern) => `+ ${pattern}\n`).join('');
}

function formatPlan(item: string, { fetched, touched, removed }: FolderChanges): string {
  const lines = [
    ...touched.map((path) => `touched ${path}`),
    ...[...fetched, ...removed].map((path) => `gone ${path}`),
  ];
  return [item, ...lines, ''].join('\n');
}

function pack(files: ReadonlyMap<string, string>): Buffer {
  const members = Array.from(files, ([name, text]) => ({
    name,
    size: Buffer.byteLength(text),
    content: [Buffer.from(text)],
  }));
  return gzipSync(Buffer.concat([...tarOfFiles(members)]));
}
