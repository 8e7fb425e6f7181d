/** The actions that all rebuilds on a host share. */
import { TARGET_CAPTURES } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { ENDPOINT_CAPTURES, requestAction } from './health-actions.ts';
import type { RebuildSite, SiteActions } from './rebuild-target.ts';
import { modelOf } from '../platforms/models.ts';
import { task } from './declared-tasks.ts';
import { taskCaptures } from './task-values.ts';

/** Only a snapshot without containers names packages. They come before the accounts, because they create some. */
export function reviewedPackageActions({ system, there }: RebuildSite): StepAction[] {
  if (modelOf(system.snapshot)?.hasContainers !== false) return [];
  return [
    {
      title: 'Install the packages that waited for the review, if you have agreed to that',
      only_if: { name: 'snapshot_changed', is: 'true' },
      run: there(['sh', '-s'], true),
      by_hand: 'Install the packages that the target still lacks.',
      ...task('install-reviewed-packages', { consent: '{{install_packages}}' }),
    },
  ];
}

export function hostActions({ there, placer, host }: RebuildSite): SiteActions {
  return {
    args: {},
    inspect: () => [
      {
        title: 'Install missing packages, if you have agreed to that',
        run: there(['sh', '-s'], true),
        by_hand: 'Install the packages that the next action reports as missing.',
        ...task('install-packages', { consent: '{{install_packages}}' }),
      },
      {
        title: 'Verify the snapshot and inspect the target',
        run: there(['sh', '-s'], true),
        by_hand:
          'The input is a read-only script. It runs uname, id, df and ip, reads the listening ports from /proc/net, and asks the container engine or systemd what is installed. Compare the answers with snapshot.json.',
        ...task('check-target', { addresses: '{{addresses}}' }),
        ...taskCaptures(TARGET_CAPTURES),
      },
    ],
    oldSiteByHand: 'For each published port of the old host, run: nc -z HOST PORT. None may accept a connection.',
    compare: () => [
      {
        title: 'Measure the new site, and compare it with production and the backups',
        run: there(['sh', '-s'], true),
        by_hand: 'Check that every service stays up, then log in and open data from before the incident.',
        ...task('compare'),
      },
    ],
    handOver: () => ({ run: there(['sh', '-s'], true), ...task('hand-over', {}) }),
    startTunnels: (at) => [
      {
        title: at === 'cutover' ? 'Start the paused tunnels and VPNs' : 'Start the tunnels that another system needs',
        run: there(['sh', '-s'], true),
        by_hand: 'The input is the release command of each. Skip this if there are none.',
        ...task('start-tunnels', { at }),
      },
    ],
    move: () => ({ run: there(['sh', '-c', 'echo "$SUDO_USER"']), ...task('move-site', {}) }),
    requestUrl: (works) => [
      {
        title: 'Find the port on the new host',
        by_hand: `Look up the published port that serves ${works.http} in snapshot.json.`,
        ...task('health-endpoint', { url: works.http }),
        ...taskCaptures(ENDPOINT_CAPTURES),
      },
      requestAction(
        works,
        (argv, env) => placer.at(host, argv, { env, readsInput: true }),
        (page) => task('health-request', page),
      ),
    ],
  };
}
