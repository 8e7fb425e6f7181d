/** A target with another release, or one that is in use, only gets the server's jobs. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { splitMembers } from '../../../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { script } from '../../../databases/core/load-target.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import { listStoredLayers } from '../../../snapshots/store/layer-images.ts';
import { createAccounts } from '../../systemd/rebuild/accounts.ts';
import { END_OF_ARCHIVE, readLayers } from './call-merge.ts';
import { serverOf } from './server-snapshot.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { findValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { JOBS } from '../../jobs/rebuild/rebuild-jobs.ts';

export const isJobsOnly = ({ values }: RebuildContext): boolean => findValue(values, 'jobs_only') === 'true';

const pathsOfJobs = (snapshot: Snapshot): string[] =>
  serverOf(snapshot).jobs.flatMap(({ file, files }) => [file, ...files]);

/** Returns the snapshot that a system of only these jobs would have. */
function asHostJobs(snapshot: Snapshot): Snapshot {
  const { jobs, time_zone, ...server } = serverOf(snapshot);
  const paths = pathsOfJobs(snapshot);
  const files = snapshot.files.filter(({ kind, path }) => kind === 'folder' || paths.includes(path));
  const accounts = server.accounts.filter(
    ({ name, uid }) => uid !== 0 && (jobs.some(({ user }) => user === name) || files.some((file) => file.uid === uid)),
  );
  const names = accounts.flatMap(({ group, groups }) => [group, ...groups]);
  const groups = server.groups.filter(
    ({ name, gid }) => names.includes(name) || files.some((file) => file.gid === gid),
  );
  const runtime = { kind: 'jobs', jobs, time_zone, accounts, groups, package_manager: 'dpkg' } as const;
  return { ...snapshot, runtime, files, images: [], data: [] };
}

function forJobs(context: RebuildContext): RebuildContext {
  const snapshot = asHostJobs(context.snapshot());
  const paths = new Set(snapshot.files.map(({ path }) => path));
  const open: RebuildContext['open'] = async () => {
    const opened = await context.open();
    return { ...opened, files: opened.files.filter(({ path }) => paths.has(path)) };
  };
  return { ...context, snapshot: () => snapshot, open };
}

export const installJobs = (context: RebuildContext): Promise<void> => JOBS.install(forJobs(context));

export async function installJobPrograms(context: RebuildContext): Promise<void> {
  await createAccounts(forJobs(context));
  const snapshot = context.snapshot();
  const programs = pathsOfJobs(snapshot).filter((path) => !snapshot.files.some((file) => file.path === path));
  const layers = listStoredLayers(context.store.images, snapshot).filter(({ kind }) => kind === 'files');
  if (programs.length === 0) return;
  const readMembers = () => splitMembers(new ByteSource(readLayers(context, layers)));
  const isWanted = (path: string): boolean => programs.some((program) => isInside(path.slice(1), program));
  // A hard link needs the file that it refers to.
  for await (const { path, member } of readMembers())
    if (member.type === 'link' && isWanted(path)) programs.push(member.target.slice(1));
  const input = async function* (): AsyncGenerator<Uint8Array> {
    for await (const { path, bytes } of readMembers()) if (isWanted(path)) yield bytes;
    yield END_OF_ARCHIVE;
  };
  const extract = script(['umask 022', 'tar -x -p --skip-old-files -f - -C /']);
  await context.host.run("Extract the jobs' programs that the target lacks", extract, { stream: input() });
}
