/** Merges a whole server into a new one of the same release. It needs no package repository. */
import type { StepAction } from '../../../../contract/step.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { script } from '../../../databases/core/load-target.ts';
import { task, type TaskGroups } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { reinstallFiles } from '../../../runbooks/system-file/rebuild/install-files.ts';
import {
  type RebuildSite,
  type RebuildTarget,
  GROUP_MAP,
  USER_MAP,
} from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { unitActions, accountActions } from '../../systemd/steps/systemd-target.ts';
import { jobsTarget } from '../../jobs/steps/jobs-target.ts';
import { CALL_MERGE } from './merge-command.ts';

const ENVIRONMENT = ['set -e', 'umask 022', 'export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"'];
const START_SUPPORT = scriptFile(new URL('./start-support.sh', import.meta.url));

const REVERTED = { revert: '{{revert}}' };

const forExtent = (isJobsOnly: boolean, actions: readonly StepAction[]): StepAction[] =>
  actions.map((action) => ({ ...action, only_if: { name: 'jobs_only', is: String(isJobsOnly) } }));

const correctDns = (site: RebuildSite, args: { correct_dns?: string }): StepAction => ({
  title: "Correct the old addresses in this server's DNS zones, if you have agreed to that",
  run: site.there(['sh', '-s'], true),
  by_hand: 'On a Samba or PowerDNS server, change each record that has an old address with samba-tool dns or pdnsutil.',
  ...task('server-dns', args),
});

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
  const hostKeys: StepAction = {
    title: "Install production's SSH host keys, if they were asked for",
    run: site.there(script([CALL_MERGE]), true),
    by_hand: 'Otherwise, announce the new host key to those who use SSH or SFTP.',
    ...task('server-host-keys', { host_keys: '{{host_keys}}' }),
  };
  const renew: StepAction = {
    title: 'Renew the expiring certificates, if that was asked for',
    run: site.there(['sh', '-s'], true),
    by_hand: "Run the server's renewal job once.",
    ...task('server-renew', { renew: '{{renew}}' }),
    ...taskCaptures({ renewed_certificates: 'string', renewal_jobs: 'string' }),
  };
  const flush: StepAction = {
    title: 'Empty the DNS caches after a correction',
    run: site.there(['sh', '-s'], true),
    by_hand: 'Restart each caching DNS server, such as Unbound.',
    ...task('server-dns-caches'),
  };
  return {
    ...merge,
    // Only this action depends on the parameter, so a later consent repeats the comparison, but not the start.
    beforeComparison: () => [correctDns(site, { correct_dns: '{{correct_dns}}' }), flush],
    beforeHandOver: () => [renew],
    describe: () => [select],
    afterCutover: () => [hostKeys],
    installSoftware: () => [
      ...forExtent(false, merge.installSoftware()),
      ...forExtent(true, [...accountActions(site), programs]),
    ],
    install: () => [...forExtent(true, jobsTarget(site).install()), ...forExtent(false, merge.install())],
  };
}

function mergeTarget(site: RebuildSite): Omit<RebuildTarget, 'describe'> {
  const action = (title: string, name: TaskGroups['server'], lines: readonly string[], input: string): StepAction => ({
    title,
    run: site.there(script([...ENVIRONMENT, ...lines]), true),
    by_hand: `The input is ${input}.`,
    ...task(name),
  });
  const merge = (title: string, name: TaskGroups['server'], verbs: string): StepAction => ({
    title,
    run: site.there(script([CALL_MERGE]), true),
    by_hand: `The input calls the merge program: ${verbs}.`,
    ...task(name),
  });
  const units = unitActions(site);
  const initialise = action(
    'Create the data directories of the database servers',
    'server-databases',
    ['sh -es'],
    "each server's own command for that, such as initdb",
  );
  return {
    installSoftware: () => [
      units.pause,
      merge("Remove the packages that conflict with production's", 'server-conflicts', 'upload, remove-conflicts'),
      {
        ...merge('Merge the accounts', 'server-accounts', 'apply-accounts'),
        ...taskCaptures({ [USER_MAP]: 'string', [GROUP_MAP]: 'string' }),
      },
      {
        ...merge('Install restic or Borg first, if production has the package', 'server-backup-programs', ''),
        by_hand: 'Skip this. The next action copies them too.',
        ...task('server-backup-programs', REVERTED),
      },
      {
        ...merge('Copy the packages that the target lacks', 'server-copy-software', 'plan-software, stage-software'),
        ...task('server-copy-software', REVERTED),
      },
      merge('Install and register the packages', 'server-software', 'apply-software'),
    ],
    install: () => [
      merge('Create the folders', 'server-folders', 'upload, create-folders'),
      {
        ...merge('Copy the settings', 'server-copy-settings', 'stage-settings'),
        ...task('server-copy-settings', REVERTED),
      },
      merge(
        'Install the settings, the firewall and the SSH policy, and test a new login',
        'server-settings',
        'prepare-login, apply-settings, confirm',
      ),
    ],
    startDatabase: () => [initialise, units.startDatabases],
    start: () => [
      merge(
        'Add what the backups lack: home folders, hard links, holes, capabilities and swap',
        'server-complete-data',
        'upload, complete-data',
      ),
      ...reinstallFiles(site, 'all'),
      {
        ...merge('Point the resolver and the SSH logins at the other servers', 'server-site', ''),
        by_hand:
          "If the site has its own DNS server, enter it in /etc/resolv.conf. Update the accounts' known_hosts and authorized_keys.",
      },
      {
        ...merge("Compare the disk with production's", 'server-compare-disk', 'list-deviations'),
        by_hand: 'Skip this.',
      },
      // A server without a restored database has not been started yet.
      initialise,
      action(
        'Add the mounts, hold outgoing mail, and start the supporting units',
        'server-support',
        [START_SUPPORT],
        'a line for each, such as "restart cron.service"',
      ),
      {
        ...action('Seed each standby from its primary', 'server-standbys', ['sh -s'], ''),
        by_hand: 'Run pg_basebackup with --write-recovery-conf into the empty data directory of each standby.',
      },
      units.release,
      units.start,
      correctDns(site, {}),
      merge('Start the units of the accounts that linger', 'server-user-units', 'start-user-units'),
      units.verify,
    ],
  };
}
