/** Installs the jobs of a host, paused. It needs neither cron nor systemd on the target. */
import { installFiles } from '../../../runbooks/system-file/rebuild/install-files.ts';
import {
  forEachInput,
  type RebuildSite,
  type RebuildTarget,
} from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { installPrograms } from '../../systemd/steps/systemd-target.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';

const IF_SYSTEMD = '[ -d /run/systemd/system ] || exit 0';
const STOP_TIMER = [IF_SYSTEMD, 'systemctl cat -- "$1" >/dev/null 2>&1 || exit 0', 'systemctl disable --now -- "$1"'];

export function jobsTarget(site: RebuildSite): RebuildTarget {
  return {
    describe: () => [],
    installSoftware: () => installPrograms(site),
    install: () => [
      {
        title: 'Stop the timers, if they exist',
        run: site.there(forEachInput(1, STOP_TIMER), true),
        by_hand: 'The input is the unit of each timer in snapshot.json.',
        ...task('jobs-stop-timers'),
      },
      {
        title: 'Pause the periodic scripts, if they exist',
        run: site.there(forEachInput(2, ['[ ! -e "$1" ] || mv -f -- "$1" "$2"']), true),
        by_hand: 'The input is each script in a folder such as /etc/cron.daily, and a name for it that cron ignores.',
        ...task('jobs-pause-scripts'),
      },
      ...installFiles(site),
      { title: 'Reload systemd, if it runs', run: site.there(['sh', '-c', `${IF_SYSTEMD}; systemctl daemon-reload`]) },
    ],
    startDatabase: () => [],
    start: () => [
      {
        title: 'Verify that each job has its account and files',
        run: site.there(forEachInput(1, ['sh "$1" --verify']), true),
        by_hand: 'The input is the release script of each job.',
        ...task('jobs-verify'),
      },
    ],
  };
}
