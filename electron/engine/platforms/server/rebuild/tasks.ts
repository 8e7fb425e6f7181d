/** The tasks that rebuild a whole server. It shares those for units and jobs with their own platforms. */
import { isStandby, isUnitName } from '../../../../contract/snapshot.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { type RebuildTask, resultOf, type Runners } from '../../../rebuild/task.ts';
import { listSchedulers } from '../schedulers.ts';
import { listUnitsToPause, SYSTEMD, withWords } from '../../systemd/rebuild/tasks.ts';
import { inspectServer, judgeServer, selectExtent } from './inspect-server.ts';
import {
  applyAccounts,
  applySettings,
  applySoftware,
  compareDisk,
  completeData,
  createFolders,
  installBackupPrograms,
  removeConflicts,
  stageSettings,
  stageSoftware,
  startUserUnits,
} from './merge-tasks.ts';
import { PATIENCE_MS } from './call-merge.ts';
import { withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { hasMailServer, listPaused } from './releases.ts';
import { listSettings } from './settings-files.ts';
import { setupOf } from './server-snapshot.ts';
import { extractJobPrograms, JOBS_ONLY_TASKS } from './jobs-only.ts';
import { installTasks } from '../../../rebuild/install-tasks.ts';
import { withAcceptedFiles } from './accepted-version.ts';
import { seedStandbys } from '../site/standbys.ts';
import { initialiseDatabases } from './initialise-databases.ts';
import { joinSite } from '../site/join-site.ts';
import { settleHostKeys } from './host-keys.ts';
import { renewCertificates } from './renew-certificates.ts';
import { JOBS } from '../../jobs/rebuild/tasks.ts';
import { correctRecords, flushCaches } from '../site/dns/correct-records.ts';

const asInput = (lines: readonly string[]) => ({ bytes: Buffer.from(lines.map((line) => `${line}\n`).join('')) });

const pauseUnits = withWords((context) => [
  ...listUnitsToPause(context),
  ...listSchedulers(context.snapshot()).map(({ unit }) => unit),
]);

const startSupport: RebuildTask = async (context) => {
  const { mounts, devices, supporting } = setupOf(await context.open());
  const snapshot = context.snapshot();
  const databases = snapshot.workloads.filter(
    ({ name, role, is_running }) => role === 'database' && is_running && !isStandby(snapshot, name),
  );
  const ofUnits = (verb: string, units: readonly { name: string }[]): string[] =>
    units.length === 0 ? [] : [[verb, ...units.map(({ name }) => name).filter(isUnitName)].join(' ')];
  const lines = [
    ...mounts.map((line) => `mount ${line}`),
    ...devices.map((path) => `device ${path}`),
    ...(context.isLive && hasMailServer(snapshot) ? ['mail'] : []),
    // A daemon that the target already runs has yet to read production's settings.
    ...ofUnits(
      'restart',
      supporting.filter((unit) => unit.is_daemon),
    ),
    ...ofUnits('start', [...supporting.filter((unit) => !unit.is_daemon), ...databases]),
  ];
  const result = await context.run(asInput(lines.filter((line) => !line.includes('\n'))), PATIENCE_MS);
  if (/^mail$/mu.test(result.stdout)) {
    context.print("Warning: the target's kernel cannot hold outgoing mail, so the restored queue is sent.");
    context.records?.raiseActionItems(['Check which mail was sent again from the restored queue']);
  }
  if (/^(?!mail$)./mu.test(result.stdout)) context.print(`Warning: ${lastWords(result.stderr)}`);
  return resultOf(result);
};

const TASKS: Runners<'server'> = {
  'server-extent': selectExtent,
  'server-job-programs': extractJobPrograms,
  'server-conflicts': removeConflicts,
  'server-accounts': applyAccounts,
  'server-backup-programs': installBackupPrograms,
  'server-copy-software': stageSoftware,
  'server-software': applySoftware,
  'server-folders': createFolders,
  'server-copy-settings': stageSettings,
  'server-settings': applySettings,
  'server-databases': initialiseDatabases,
  'server-complete-data': completeData,
  'server-site': joinSite,
  'server-standbys': seedStandbys,
  'server-compare-disk': compareDisk,
  'server-renew': renewCertificates,
  'server-host-keys': settleHostKeys,
  'server-dns': correctRecords,
  'server-dns-caches': flushCaches,
  'server-user-units': startUserUnits,
  'server-support': startSupport,
};

export const SERVER: HostPlatform = {
  tasks: {
    ...JOBS.tasks,
    ...SYSTEMD.tasks,
    ...JOBS_ONLY_TASKS,
    ...TASKS,
    'systemd-pause': pauseUnits,
    'files-in-data': (context) => installTasks(SERVER)['files-in-data'](withAcceptedFiles(context)),
  },
  inspection: inspectServer,
  judge: judgeServer,
  files: (context, opened) => withNewOwners(context, listSettings(context, opened)),
  paused: listPaused,
};
