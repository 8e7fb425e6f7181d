/** Merges a whole server into a new one of the same release. It needs no package repository. */
import { shellText } from '../../../../contract/quoting.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { script } from '../../../databases/core/load-target.ts';
import { task, type TaskGroups } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { reinstallFiles } from '../../../runbooks/system-file/rebuild/install-files.ts';
import type { RebuildSite, RebuildTarget } from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { GROUP_MAP, unitActions, USER_MAP, accountActions } from '../../systemd/steps/systemd-target.ts';
import { jobsTarget } from '../../jobs/steps/jobs-target.ts';

export const FUNCTIONS = scriptFile(new URL('./functions.sh', import.meta.url));
const MOVER = `mover=${shellText(scriptFile(new URL('./move-tree.pl', import.meta.url)))}`;
export const SSH_SERVER = scriptFile(new URL('./ssh-server.sh', import.meta.url));
const UNDO_POLICY = scriptFile(new URL('./undo-policy.sh', import.meta.url));
const UNDO = `undo=${shellText([SSH_SERVER, UNDO_POLICY].join('\n'))}`;
const LOGIN_GUARD = scriptFile(new URL('./login-guard.sh', import.meta.url));
const MERGE_ACCOUNTS = scriptFile(new URL('./merge-accounts.sh', import.meta.url));
const INSTALL_SOFTWARE = scriptFile(new URL('./install-software.sh', import.meta.url));
const INSTALL_SETTINGS = scriptFile(new URL('./install-settings.sh', import.meta.url));
export const MERGE_SETTINGS = [MOVER, UNDO, SSH_SERVER, LOGIN_GUARD, INSTALL_SETTINGS];
const START_SUPPORT = scriptFile(new URL('./start-support.sh', import.meta.url));
const REMOVE_PACKAGES = 'DEBIAN_FRONTEND=noninteractive xargs -0 dpkg --remove --force-depends --';

const forExtent = (isJobsOnly: boolean, actions: readonly StepAction[]): StepAction[] =>
  actions.map((action) => ({ ...action, only_if: { name: 'jobs_only', is: String(isJobsOnly) } }));

/** A target that cannot be merged into only gets the jobs. */
export function serverTarget(site: RebuildSite): RebuildTarget {
  const merge = mergeTarget(site);
  const select: StepAction = {
    title: "Find out whether the target is unused, and has production's release",
    run: site.there(['sh', '-s'], true),
    by_hand: 'Compare /etc/os-release with snapshot.json.',
    ...task('server-extent'),
    ...taskCaptures({ jobs_only: 'bool' }),
  };
  const programs: StepAction = {
    title: "Extract the jobs' programs that the target lacks",
    run: site.there(script(['umask 022', 'tar -x -p --skip-old-files -f - -C /']), true),
    by_hand: 'The input is their part of the decrypted layers.',
    ...task('server-job-programs'),
  };
  return {
    ...merge,
    describe: () => [select],
    installSoftware: () => [
      ...forExtent(false, merge.installSoftware()),
      ...forExtent(true, [...accountActions(site), programs]),
    ],
    install: () => [...forExtent(true, jobsTarget(site).install()), ...forExtent(false, merge.install())],
  };
}

export function mergeTarget(site: RebuildSite): Omit<RebuildTarget, 'describe'> {
  const action = (title: string, name: TaskGroups['server'], lines: readonly string[], input: string): StepAction => ({
    title,
    run: site.there(script([FUNCTIONS, ...lines], site.system.system), true),
    by_hand: `The input is ${input}.`,
    ...task(name),
  });
  const units = unitActions(site);
  const initialise = action(
    'Create the data directories of the database servers',
    'server-databases',
    ['sh -es'],
    "each server's own command for that, such as initdb",
  );
  const software = [
    units.pause,
    action(
      "Remove the packages that conflict with production's",
      'server-conflicts',
      [REMOVE_PACKAGES],
      'their names. Skip this if there are none',
    ),
    {
      ...action(
        'Merge the accounts',
        'server-accounts',
        [MOVER, MERGE_ACCOUNTS],
        "an archive of passwd, group and their shadow files, with the target's and production's entries",
      ),
      ...taskCaptures({ [USER_MAP]: 'string', [GROUP_MAP]: 'string' }),
    },
    action(
      'Copy the packages that the target lacks',
      'server-copy-software',
      ['sync_meanwhile', 'stage "$software"'],
      "their layers, and dpkg's new status",
    ),
    action('Install and register the packages', 'server-software', [MOVER, INSTALL_SOFTWARE], 'empty'),
  ];
  return {
    installSoftware: () => software,
    install: () => [
      action('Create the folders', 'server-folders', ['extract /'], 'the decrypted layers of the kind "folders"'),
      action(
        'Copy the settings',
        'server-copy-settings',
        ['stage "$settings"'],
        'the decrypted layers of the kind "files", then files.tar.age with its jobs paused',
      ),
      action(
        'Install the settings, the firewall and the SSH policy, and test a new login',
        'server-settings',
        MERGE_SETTINGS,
        'empty. Then log in again, and run: systemctl disable --now blackstart-recovery-undo',
      ),
    ],
    startDatabase: () => [initialise, units.startDatabases],
    start: () => [
      ...reinstallFiles(site, 'all'),
      // A server without a restored database has not been started yet.
      initialise,
      action(
        'Add the mounts, hold outgoing mail, and start the supporting units',
        'server-support',
        [START_SUPPORT],
        'a line for each, such as "restart cron.service"',
      ),
      units.release,
      units.start,
      units.verify,
    ],
  };
}
