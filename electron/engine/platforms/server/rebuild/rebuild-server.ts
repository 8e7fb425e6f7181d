/** Merges a whole server into a new one of the same release. It needs no package repository. */
import { isStandby, isUnitName } from '../../../../contract/snapshot.ts';
import { script } from '../../../databases/core/load-target.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { listSchedulers } from '../schedulers.ts';
import { inspectServer, judgeServer, selectExtent } from './inspect-server.ts';
import { PATIENCE_MS, ENVIRONMENT } from './call-merge.ts';
import { withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { hasMailServer, listPaused } from './releases.ts';
import { listSettings } from './settings-files.ts';
import { setupOf } from './server-snapshot.ts';
import { isJobsOnly, installJobPrograms, installJobs } from './jobs-only.ts';
import { withAcceptedFiles } from './accepted-version.ts';
import { seedStandbys } from '../site/standbys.ts';
import { initialiseDatabases } from './initialise-databases.ts';
import { joinSite } from '../site/join-site.ts';
import { settleHostKeys } from './host-keys.ts';
import { renewCertificates } from './renew-certificates.ts';
import { correctRecords, flushCaches } from '../site/dns/correct-records.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { textInput, RebuildProblem } from '../../../rebuild/host.ts';
import { type SelectFiles, reinstallFiles } from '../../../rebuild/install-files.ts';
import {
  pauseUnits,
  startDatabaseUnits,
  releaseUnits,
  startUnits,
  verifyUnits,
} from '../../systemd/rebuild/control-units.ts';
import { compareDisk, completeData, startUserUnits, mergeSoftware, mergeSettings } from './merge-server.ts';

const START_SUPPORT = script([...ENVIRONMENT, scriptFile(new URL('./start-support.sh', import.meta.url))]);

const selectFiles: SelectFiles = (context, opened) => withNewOwners(context, listSettings(context, opened));

export const SERVER: HostPlatform = {
  inspection: inspectServer,
  judge: judgeServer,
  paused: listPaused,

  beforeCheck: selectExtent,

  async installSoftware(context) {
    if (isJobsOnly(context)) return installJobPrograms(context);
    const schedulers = listSchedulers(context.snapshot()).map(({ unit }) => unit);
    await pauseUnits(context, schedulers);
    await mergeSoftware(context);
  },

  install: (context) => (isJobsOnly(context) ? installJobs(context) : mergeSettings(context)),

  async startDatabases(context) {
    await initialiseDatabases(context);
    await startDatabaseUnits(context);
  },

  async start(context) {
    await completeData(context);
    await reinstallFiles(withAcceptedFiles(context), selectFiles, 'all');
    await joinSite(context);
    await compareDisk(context);
    // A server without a restored database has not been started yet.
    await initialiseDatabases(context);
    await startSupport(context);
    await seedStandbys(context);
    await releaseUnits(context);
    await startUnits(context);
    await correctRecords(context);
    await startUserUnits(context);
    await verifyUnits(context);
  },

  async beforeComparison(context) {
    await correctRecords(context);
    await flushCaches(context);
  },

  beforeHandOver: renewCertificates,
  afterCutover: settleHostKeys,
};

async function startSupport(context: RebuildContext): Promise<void> {
  await context.begin('Add the mounts, hold outgoing mail, and start the supporting units');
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
  const input = textInput(lines.filter((line) => !line.includes('\n')).join('\n'));
  const result = await context.host.try(START_SUPPORT, input, { timeoutMs: PATIENCE_MS });
  if (/^mail$/mu.test(result.stdout)) {
    context.print("Warning: the target's kernel cannot hold outgoing mail, so the restored queue is sent.");
    context.records?.raiseActionItems(['Check which mail was sent again from the restored queue']);
  }
  if (/^(?!mail$)./mu.test(result.stdout)) context.print(`Warning: ${lastWords(result.stderr)}`);
  if (!result.ok) throw new RebuildProblem(result.error);
}
