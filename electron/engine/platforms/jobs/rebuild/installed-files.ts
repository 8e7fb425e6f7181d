/** Turns the stored files into their paused form, and adds a release script for each job. No side effects. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import { shellText } from '../../../../contract/quoting.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { type ConfigFile, privateFileOfRoot } from '../../../snapshots/store/source.ts';
import { isUserCrontab, lineAt, withPauses } from '../crontab.ts';
import {
  jobsOf,
  PAUSED_LINE,
  pausedPathOf,
  PausedRecord,
  recordOf,
  releaseScriptOf,
  STATE_FOLDER,
} from '../paused-state.ts';
import { timeZoneOf } from '../../../rebuild/time-zone.ts';

const RELEASE = scriptFile(new URL('./release.sh', import.meta.url));
/** Holds the files that another system brings back. A release installs those that are still missing. */
const COPIES = `${STATE_FOLDER}/shared`;

/** A release looks for this line if the paused one is gone. It can have a secret, so it is never an argument. */
const savedLineOf = (job: string): string => `${STATE_FOLDER}/${job}.line`;

type IsShared = (path: string) => boolean;

export function listInstalledFiles(
  deployment: Deployment,
  files: readonly ConfigFile[],
  isShared: IsShared,
): ConfigFile[] {
  const jobs = jobsOf(deployment);
  const stored = files.flatMap((file): ConfigFile | ConfigFile[] => {
    const { path, content } = file;
    const own = jobs.filter((job) => job.file === path);
    const nameAt = (index: number): string | undefined => own.find(({ line }) => line === index)?.name;
    if (own[0]?.kind === 'crontab')
      return [
        { ...file, content: withPauses(path, content, nameAt) },
        ...own.map(({ name, line = 0 }) => privateFileOfRoot(savedLineOf(name), lineAt(content, line))),
      ];
    if (own[0]?.kind === 'periodic') return { ...file, path: pausedPathOf(path) };
    if (own.length > 0 || !isShared(path)) return file;
    return file.kind === 'folder' ? [] : { ...file, path: COPIES + path };
  });
  return [
    { ...privateFileOfRoot(STATE_FOLDER, ''), kind: 'folder', mode: 0o700 },
    ...stored,
    ...jobs.flatMap((job) => [
      privateFileOfRoot(recordOf(job.name), JSON.stringify(PausedRecord.parse(job))),
      privateFileOfRoot(releaseScriptOf(job.name), releaseScript(job, deployment, isShared)),
    ]),
  ];
}

function releaseScript(job: HostJob, deployment: Deployment, isShared: IsShared): string {
  const { accounts = [] } = runtimeFacts(deployment);
  const sharedPrograms = deployment.images
    .flatMap(({ names }) => names)
    .filter((path) => job.files.includes(path) && isShared(path));
  const elsewhere = [...sharedPrograms, ...jobsOf(deployment).map(({ file }) => file)];
  const variables = {
    job: job.name,
    kind: job.kind,
    file: job.file,
    unit: job.unit ?? '',
    // A job whose account was missing in production too is not a fault of the rebuild.
    account: accounts.some(({ name }) => name === job.user) ? job.user : '',
    user: job.user,
    owner: isUserCrontab(job.file) ? job.user : '',
    mark: PAUSED_LINE + job.name,
    saved_line: savedLineOf(job.name),
    paused_file: pausedPathOf(job.file),
    record: recordOf(job.name),
    draft: `${STATE_FOLDER}/crontab`,
    copies: COPIES,
    time_zone: timeZoneOf(deployment),
    files: job.files.filter((path) => !elsewhere.includes(path)),
    programs: job.programs.map(
      (one) => `${one.name}\t${one.package === null ? 'Install it.' : `Install the package ${one.package}.`}`,
    ),
    shared_programs: sharedPrograms,
    mounts: job.mounts.map(({ path }) => path),
    // A name with an extension is a file that the job creates.
    destinations: job.backup?.destinations.filter((path) => /^\/[\w/-]+$/u.test(path)) ?? [],
  };
  const assignments = Object.entries(variables).map(
    ([name, value]) => `${name}=${shellText([value].flat().join('\n'))}`,
  );
  return ['#!/bin/sh', `# Releases the paused job ${job.name}.`, ...assignments, RELEASE, ''].join('\n');
}
