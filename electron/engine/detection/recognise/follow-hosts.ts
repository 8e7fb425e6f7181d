/** Joins the backups at an address that contains a host name, such as /nas/srv1-*.tar, with those of the system's other hosts. */
import { EngineError } from '../../../contract/errors.ts';
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import {
  describeMove,
  groupByStay,
  hostPattern,
  type HostStay,
  isSameHost,
  shortName,
} from '../../backups/names/host-stays.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { isFileRepository } from '../formats/registry.ts';
import { isRepositoryAddress, parseRepositoryAddress } from '../../../contract/repository-address.ts';

type Recognise = (at: string) => Promise<RecognisedBackup>;

/** The server or bucket of a URL is never replaced, because its credentials must not go to another one. */
const AUTHORITY = /^(?:[a-z][a-z\d+.-]*:\/\/[^/]*)?/iu;

function pathOf(at: string): string {
  const address = parseRepositoryAddress(at);
  if (address === null) return at.replace(AUTHORITY, '');
  return address.backend === 's3' ? address.path.replace(/^[^/]*/u, '') : address.path;
}

export async function followHosts(
  at: string,
  stays: readonly HostStay[],
  recognise: Recognise,
): Promise<RecognisedBackup> {
  const current = stays.at(-1);
  const path = pathOf(at);
  const written = stays.length < 2 ? undefined : hostPattern(stays).exec(path)?.[0];
  if (written === undefined || current === undefined) return recognise(at);

  const found = new Map<string, RecognisedBackup>();
  for (const name of new Set(stays.map((stay) => stay.name))) {
    const paths = isSameHost(name, written) ? [path] : renameHost(path, stays, name);
    const backup = await findFirst(
      paths.map((renamed) => at.slice(0, -path.length) + renamed),
      recognise,
    );
    if (backup?.needs != null) return backup;
    if (backup !== null) found.set(name, backup);
  }
  const points = [...found].flatMap(([host, backup]) =>
    backup.copies.map((copy) => ({ host, backup, copy, madeMs: Date.parse(copy.made_at) })),
  );
  const own = groupByStay(points, stays).toReversed().flat();
  const [latest] = own;
  // Until another host has written under its own name, the name may be fixed, or that of the application.
  if (latest === undefined || own.every(({ host }) => isSameHost(host, written))) {
    const backup = points.find(({ host }) => isSameHost(host, written))?.backup ?? (await recognise(at));
    return latest?.copy === backup.copies[0] ? backup : withEarlierHost(backup, written, current);
  }
  const copies = own.map(({ host, backup, copy }) => {
    if (backup === latest.backup) return copy;
    const isTaken = copy.at !== undefined && own.some((other) => other.copy !== copy && other.copy.name === copy.name);
    return { ...copy, name: isTaken ? `${host}/${copy.name}` : copy.name, at: copy.at ?? backup.pattern };
  });
  return { ...latest.backup, copies, has_strays: latest.copy !== latest.backup.copies[0] };
}

/** The name may also occur by chance, as in /nas/wiki/wiki-*.sql, so each occurrence is also replaced on its own. */
function renameHost(path: string, stays: readonly HostStay[], host: string): string[] {
  const pattern = hostPattern(stays);
  const paths = [shortName(host), host].flatMap((name) => [
    path.replace(pattern, name),
    ...Array.from(
      path.matchAll(pattern),
      ({ index, 0: old }) => path.slice(0, index) + name + path.slice(index + old.length),
    ),
  ]);
  return [...new Set(paths)];
}

async function findFirst(addresses: readonly string[], recognise: Recognise): Promise<RecognisedBackup | null> {
  for (const at of addresses) {
    try {
      const backup = await recognise(at);
      // A repository's credentials are stored for one address.
      if (backup.needs !== 'store-keys' || !isRepositoryAddress(at)) return backup;
    } catch (thrown) {
      if (!isAbsent(thrown)) throw thrown;
    }
  }
  return null;
}

/** Credentials may only cover the address in the system file. An unreachable store must not hide a newer backup. */
function isAbsent(thrown: unknown): boolean {
  if (!(thrown instanceof EngineError)) return false;
  return thrown.cause instanceof InconclusiveError
    ? ['denied', 'credentials'].includes(thrown.cause.reason)
    : thrown.code === 'not-found';
}

function withEarlierHost(backup: RecognisedBackup, host: string, current: HostStay): RecognisedBackup {
  // A repository records the host of each restore point, so its path does not matter.
  if (isFileRepository(backup.engine) || isSameHost(current.name, host)) return backup;
  const note = `${describeMove(current)} The latest backup is still named after ${host}. Check that the old server did not write it.`;
  return { ...backup, host_note: note, earlier_host: host };
}
