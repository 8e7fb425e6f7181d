/** Takes the plain listing of a server's disks for the comparison. */
import { finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import type { StoragePart } from '../../../../contract/server-storage.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { type ListedPath, MAX_LISTED_PATHS, packListing } from '../../../comparison/host/disk-listing.ts';
import type { MeasuredDisk } from '../../../comparison/host/measured.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { SLOW_ANSWER } from '../read/disk-listing.ts';
import { parseLayout } from '../read/layout.ts';
import { readPackageOwners } from '../read/package-files.ts';

const RECORD = /^(\S) (\d+) (\d+) ([0-7]+) (\d+) (-?\d+) (\d+) (\S+) (\/.*)$/su;
const CAPABILITIES = /^(\/.*?) ((?:= )?(?:cap_\w+,?)*[=+-][\w,=+ -]*)$/gmu;
const MAX_RECORD = 65_536;
/** The files of a larger folder are only compared by the rows for its data. */
const MAX_FILES_IN_FOLDER = 100_000;

function parseRecord(record: string): ListedPath | null {
  const [, type = '', uid, gid, mode = '', size, modified, links, inode = '', path] = RECORD.exec(record) ?? [];
  if (path === undefined) return null;
  return {
    path,
    type,
    uid: Number(uid),
    gid: Number(gid),
    mode,
    size: type === 'd' ? 0 : Number(size),
    modified: Number(modified),
    inode: type === 'f' && links !== '1' ? inode : '',
    capabilities: '',
    package: '',
  };
}

/** Returns the time at which the listing began, or null if it is incomplete. */
export async function listDisk(
  host: ProductionHost,
  skipped: readonly string[],
  visit: (entry: ListedPath) => void,
): Promise<number | null> {
  const patterns = skipped.map((path) => path.replace(/[*?[\\]/gu, '\\$&'));
  const programs = await host.ask('state_capabilities', patterns, SLOW_ANSWER);
  const matches = programs.stdout.toString().matchAll(CAPABILITIES);
  const capabilities = new Map(Array.from(matches, ([, path = '', value = '']) => [path, value]));
  const records = createGunzip().setEncoding('utf8');
  let rest = '';
  let last = '';
  records.on('data', (text: string) => {
    const complete = (rest + text).split('\0');
    rest = complete.pop() ?? '';
    last = complete.at(-1) ?? last;
    for (const entry of complete.flatMap((record) => parseRecord(record) ?? []))
      visit({ ...entry, capabilities: capabilities.get(entry.path) ?? '' });
    if (rest.length > MAX_RECORD) records.destroy();
  });
  const isIntact = finished(records).then(
    () => true,
    () => false,
  );
  const onOutput = (chunk: Buffer): void => void records.write(chunk);
  await host.ask('state_disk', patterns, { ...SLOW_ANSWER, maxBytes: 8 * 1024 ** 3, onOutput });
  records.end();
  return (await isIntact) && /^end \d+$/u.test(last) ? Number(last.slice('end '.length)) : null;
}

/** Other systems, database servers and swap have parts without a number of files. */
function listFoldersToSkip({ storage }: Pick<Deployment, 'storage'>): string[] {
  const isSkipped = ({ files, class: kind }: StoragePart): boolean =>
    files === null || (kind === 'data' && files > MAX_FILES_IN_FOLDER);
  return storage?.parts.filter(isSkipped).map(({ path }) => path) ?? [];
}

/** Returns undefined if production could not be listed. */
export async function measureDisk(
  host: ProductionHost,
  deployment: Pick<Deployment, 'storage'>,
): Promise<MeasuredDisk | undefined> {
  const layout = parseLayout((await host.ask('layout')).stdout.toString());
  const owners = await readPackageOwners(host, layout.merged);
  const skipped = [...new Set([...layout.unlisted, ...layout.engineFolders, ...listFoldersToSkip(deployment)])];
  const entries: ListedPath[] = [];
  let unlisted = 0;
  const at = await listDisk(host, skipped, (entry) => {
    if (entries.length >= MAX_LISTED_PATHS) unlisted += 1;
    else entries.push({ ...entry, package: owners.ownerOf(entry.path)?.id ?? '' });
  });
  return at === null ? undefined : { entries: packListing(entries), at, skipped, unlisted };
}
