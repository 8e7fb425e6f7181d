/** Lists what stays paused on a rebuilt server, with the commands that release it. */
import { shellText, shellWord } from '../../../../contract/quoting.ts';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { TaskContext } from '../../../rebuild/task.ts';
import { SSH_SERVER } from '../steps/server-target.ts';
import { type ConfigFile, fileOfRoot } from '../../../snapshots/store/source.ts';
import { pauseFile } from '../../systemd/steps/systemd-target.ts';
import { listSchedulers } from '../schedulers.ts';
import { JOBS } from '../../jobs/rebuild/tasks.ts';
import { SYSTEMD } from '../../systemd/rebuild/tasks.ts';
import { serverOf, STATE_FOLDER } from './target.ts';
import { PASSWORD_LOCK } from '../account-files.ts';
import { isJobsOnly } from './jobs-only.ts';

const RELEASE_LOGIN = scriptFile(new URL('./release-login.sh', import.meta.url));
const RELEASE_CRON_FILES = scriptFile(new URL('./release-cron-files.sh', import.meta.url));
const RELEASE_MAIL = [
  'unit=/etc/systemd/system/blackstart-recovery-mail.service',
  '[ ! -e $unit ] || { systemctl disable --now ${unit##*/} && rm $unit; }',
];
const RELEASE_LOCKS = [
  'set -e',
  SSH_SERVER,
  `sed -i 's/:${PASSWORD_LOCK}/:/' /etc/shadow`,
  `rm -f $login/locked.conf ${STATE_FOLDER}/locked-accounts`,
  'restart_sshd',
];
export const SMTP = 25;

type Release = 'package-cron-jobs' | 'outgoing-mail' | 'passwords-and-keys' | 'recovery-login';

export const releaseScriptPath = (name: Release): string => `${STATE_FOLDER}/${name}.sh`;
const toPaused = (name: Release, args: readonly string[] = []): PausedJob => ({
  name,
  release: ['sh', releaseScriptPath(name), ...args].map(shellWord).join(' '),
});

const releaseScheduler = (unit: string): string =>
  `rm -f ${pauseFile(unit)} && systemctl daemon-reload && systemctl start ${unit}`;

export const hasMailServer = ({ workloads }: Snapshot): boolean =>
  workloads.some(({ ports }) => ports.some(({ port }) => port === SMTP));

export function listReleaseScripts({ account, port }: { account: string; port: string }): ConfigFile[] {
  const toFile = (name: Release, lines: readonly string[]): ConfigFile =>
    fileOfRoot(releaseScriptPath(name), `${lines.join('\n')}\n`);
  return [
    toFile('package-cron-jobs', [RELEASE_CRON_FILES]),
    toFile('outgoing-mail', RELEASE_MAIL),
    toFile('passwords-and-keys', RELEASE_LOCKS),
    toFile('recovery-login', [`account=${shellText(account)}`, `port=${shellText(port)}`, SSH_SERVER, RELEASE_LOGIN]),
  ];
}

export function listPaused(context: TaskContext): PausedJob[] {
  if (isJobsOnly(context)) return JOBS.paused(context);
  const snapshot = context.snapshot();
  const paused = [...SYSTEMD.paused(context), ...JOBS.paused(context)];
  for (const { name, unit } of listSchedulers(snapshot))
    paused.push({ name, schedule: 'overdue jobs start with the release', release: releaseScheduler(unit) });
  const { cron_files: cronFiles } = serverOf(snapshot);
  if (cronFiles.length > 0) paused.push(toPaused('package-cron-jobs', cronFiles));
  if (hasMailServer(snapshot)) paused.push({ ...toPaused('outgoing-mail'), effect: 'mail' });
  if (context.records?.isAttack() === true) paused.push({ ...toPaused('passwords-and-keys'), effect: 'accounts' });
  return [...paused, { ...toPaused('recovery-login'), effect: 'login' }];
}
