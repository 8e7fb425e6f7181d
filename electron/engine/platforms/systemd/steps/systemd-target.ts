/** Rebuilds systemd services. Their packages must be installed first. */
import type { StepAction } from '../../../../contract/step.ts';
import { script } from '../../../databases/core/load-target.ts';
import { POSTGRES_INCLUSION } from '../../../databases/postgres/packaged.ts';
import { installFiles } from '../../../runbooks/system-file/rebuild/install-files.ts';
import {
  forEachInput,
  type RebuildSite,
  type RebuildTarget,
  USER_MAP,
  GROUP_MAP,
} from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { keepFiles } from '../../../runbooks/system-file/rebuild/keep-files.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { task, type TaskGroups } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { pauseFile, PAUSE_DROP_IN } from '../../../runbooks/system-file/rebuild/paused-services.ts';

const withInput = (lines: readonly string[]): string[] => ['xargs', '-0', '-r', ...script(['set -e', ...lines])];

const PAUSE_UNITS = scriptFile(new URL('./pause-units.sh', import.meta.url));
const CREATE_GROUP = scriptFile(new URL('./create-group.sh', import.meta.url));
const CREATE_ACCOUNT = scriptFile(new URL('./create-account.sh', import.meta.url));
const START_UNITS = scriptFile(new URL('./start-units.sh', import.meta.url));

/** The first line of the input is the program's path. Nothing outside it is extracted. */
const EXTRACT_PROGRAM = ['set -e', 'umask 022', 'IFS= read -r path'];
const tar = (more = ''): string => `tar -x -p${more} -f - -C / --no-wildcards --no-unquote -- ".$path"`;

/** A package enables these, and they conflict with production's own. */
const REMOVE_DEFAULTS = [
  'case $1 in nginx.service) set -- /etc/nginx/sites-enabled/default ;; *) set -- /etc/apache2/sites-enabled/000-default.conf /etc/apache2/mods-enabled/* ;; esac',
  'for link; do [ ! -h "$link" ] || rm -- "$link"; done',
];

const START_SERVER = [
  `[ ! -e "${pauseFile('$1')}" ] || { rm "${pauseFile('$1')}"; systemctl daemon-reload; }`,
  `line="${POSTGRES_INCLUSION}"`,
  '[ -z "$2" ] || grep -qxF "$line" "$2" || echo "$line" >> "$2"',
  '[ "$3" != enable ] || systemctl enable -- "$1"',
  'systemctl restart -- "$1"',
];

const RELEASE = [
  `for unit; do rm -f "${pauseFile('$unit')}"; rmdir "/etc/systemd/system/$unit.d" 2>/dev/null || true; done`,
  'systemctl daemon-reload',
];

const SHOW_STATE = ['for unit; do state=$(systemctl is-active -- "$unit") || true; echo "$unit $state"; done'];

const PROGRAMS = "each program's path on one line, then its layer from {{data_dir}}/snapshots/images";

const actionsOn =
  <Group extends 'programs' | 'systemd'>(site: RebuildSite) =>
  (title: string, name: TaskGroups[Group], command: readonly string[], input: string): StepAction => ({
    title,
    run: site.there(command, true),
    by_hand: `The input is ${input}.`,
    ...task(name),
  });

export function accountActions(site: RebuildSite): StepAction[] {
  const action = actionsOn<'programs'>(site);
  return [
    {
      ...action(
        'Create missing groups',
        'systemd-groups',
        forEachInput(2, [CREATE_GROUP]),
        'the name and gid of each group in snapshot.json',
      ),
      ...taskCaptures({ [GROUP_MAP]: 'string' }),
    },
    {
      ...action(
        'Create missing accounts',
        'systemd-accounts',
        forEachInput(6, [CREATE_ACCOUNT]),
        'the name, uid, group, other groups, home and shell of each account in snapshot.json. If an id differs on this host, use the new one for all files and data',
      ),
      ...taskCaptures({ [USER_MAP]: 'string' }),
    },
  ];
}

/** Creates the accounts, and extracts the programs that no package owns. Neither needs systemd. */
export function installPrograms(site: RebuildSite): StepAction[] {
  const action = actionsOn<'programs'>(site);
  return [
    ...accountActions(site),
    keepFiles(site, task('systemd-keep-programs')),
    action('Extract the programs', 'systemd-programs', script([...EXTRACT_PROGRAM, tar()]), PROGRAMS),
  ];
}

/** A whole server uses these too. */
export function unitActions(site: RebuildSite) {
  const action = actionsOn<'systemd'>(site);
  return {
    pause: action(
      'Stop and pause the units, if they exist',
      'systemd-pause',
      withInput([`drop_in=${PAUSE_DROP_IN}`, PAUSE_UNITS]),
      'the units in snapshot.json, except database servers',
    ),
    startDatabases: action(
      'Start the database',
      'systemd-database',
      forEachInput(3, START_SERVER),
      'the unit of each server, the path of postgresql.conf, and "enable" if it starts at boot',
    ),
    release: action(
      'Release the units that are not paused',
      'systemd-release',
      withInput(RELEASE),
      'the units in snapshot.json, except timers, those in snapshot.paused, and jobs that are not in snapshot.not_paused',
    ),
    start: action(
      'Start the units',
      'systemd-start',
      withInput([START_UNITS]),
      'those of them that were running or enabled',
    ),
    verify: action(
      'Verify the state of the units',
      'systemd-running',
      withInput(SHOW_STATE),
      'all units. Those that were running must be active, and no paused one may be',
    ),
  };
}

export function systemdTarget(site: RebuildSite): RebuildTarget {
  const units = unitActions(site);
  const action = actionsOn<'systemd'>(site);
  return {
    describe: () => [],
    installSoftware: () => [units.pause, ...installPrograms(site)],
    install: () => [
      action(
        "Disable the proxy's default site",
        'systemd-defaults',
        forEachInput(1, REMOVE_DEFAULTS),
        'nginx.service or apache2.service, if snapshot.json lists it',
      ),
      ...installFiles(site),
      action(
        'Set the owners and modes of the folders',
        'systemd-owners',
        forEachInput(3, ['chown -- "$1" "$3"', 'chmod -- "$2" "$3"']),
        'UID:GID, mode and path of each folder in snapshot.json',
      ),
      { title: 'Reload systemd', run: site.there(['systemctl', 'daemon-reload']) },
      action(
        'Create the runtime folders',
        'systemd-tmpfiles',
        ['xargs', '-0', '-r', 'systemd-tmpfiles', '--create', '--'],
        'the files below /etc/tmpfiles.d in snapshot.json',
      ),
    ],
    startDatabase: () => [units.startDatabases],
    start: () => [
      action(
        'Put back programs and settings that the backup of their folder lacks',
        'systemd-put-back',
        script([...EXTRACT_PROGRAM, tar(' --skip-old-files')]),
        `${PROGRAMS}. Skip this if none is inside a data folder`,
      ),
      units.release,
      action(
        'Enable the units',
        'systemd-enable',
        ['xargs', '-0', '-r', 'systemctl', 'enable', '--'],
        'those of them that were enabled',
      ),
      units.start,
      units.verify,
    ],
  };
}
