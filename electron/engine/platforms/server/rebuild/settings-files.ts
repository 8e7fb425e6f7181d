/** Adapts production's settings to the new server, and pauses its jobs. No side effects. */
import { posix } from 'node:path';
import { engineOfServer } from '../../../databases/registry.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { withPauses } from '../../jobs/crontab.ts';
import { listInstalledFiles } from '../../jobs/rebuild/installed-files.ts';
import { ACCOUNT_FILES } from '../account-files.ts';
import { pathMatcher } from '../name-patterns.ts';
import { OWN_PATHS } from '../not-restored.ts';
import { serverOf } from './server-snapshot.ts';
import { findSharedPaths } from '../../jobs/rebuild/rebuild-jobs.ts';
import type { SelectFiles } from '../../../rebuild/install-files.ts';

/** A job may have named one of these. */
const matchUninstalled = pathMatcher([...OWN_PATHS, ...ACCOUNT_FILES.map((name) => `/etc/${name}`)]);

/** What is still active in a crontab belongs to an excluded job. */
function withoutActiveJobs(file: ConfigFile): ConfigFile {
  const { path, kind, content } = file;
  const isCrontab = /^\/(?:etc\/crontab|var\/spool\/cron\/crontabs\/\w[^/]*)$/u.test(path);
  return kind === 'file' && isCrontab ? { ...file, content: withPauses(path, content, () => undefined) } : file;
}

export const listSettings: SelectFiles = (context, opened) => {
  const snapshot = context.snapshot();
  const timers = serverOf(snapshot).jobs.map(({ unit }) => unit);
  const startsTimer = (path: string): boolean => path.includes('.wants/') && timers.includes(posix.basename(path));
  const isShared = findSharedPaths(context.store, snapshot);
  let files = opened.files.filter(({ path }) => matchUninstalled(path) === '' && !startsTimer(path));
  for (const server of snapshot.database_servers)
    files = engineOfServer(server).server.packaged?.withoutArchiving?.(server, files) ?? files;
  const paused = listInstalledFiles(snapshot, files, (path) => !/^\/(?:etc|usr)\//u.test(path) && isShared(path));
  return paused.map(withoutActiveJobs);
};
