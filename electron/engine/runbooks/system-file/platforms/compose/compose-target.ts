/** Rebuilds a Compose project on Docker or Podman. Nothing is pulled or built. */
import type { StepAction } from '../../../../../contract/step.ts';
import { asShellLine } from '../../targets/command-wrappers.ts';
import { composeProgram, serviceContainers } from '../../targets/compose.ts';
import { script } from '../../../../databases/core/load-target.ts';
import { installFiles, reinstallFiles } from '../../rebuild/install-files.ts';
import { MARK_PAUSED } from '../../rebuild/paused-services.ts';
import {
  forEachInput,
  type RebuildSite,
  type RebuildTarget,
  task,
  taskCaptures,
} from '../../rebuild/rebuild-target.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import type { BackupImport, SystemFile } from '../../../../../contract/system.ts';
import { TargetError } from '../../targets/target-behaviour.ts';

type Engine = 'docker' | 'podman';

/** The options are captured as quoted shell words. */
const COMPOSE_CAPTURES = {
  compose_folder: 'string',
  compose_project: 'string',
  compose_options: 'string',
} as const;

/** In podman-compose, `--pull` takes no value. The override file sets the pull policy for both engines. */
export const upOptions = (engine: Engine): string =>
  `--no-deps --no-build${engine === 'docker' ? ' --pull=never' : ''}`;

const OF_PROJECT = '--filter "label=com.docker.compose.project=$1"';

const STOP_PROJECT = scriptFile(new URL('./stop-project.sh', import.meta.url));
const CREATE_VOLUME = scriptFile(new URL('./create-volume.sh', import.meta.url));
const RESOLVE_UPSTREAMS = scriptFile(new URL('./resolve-upstreams.sh', import.meta.url));
const IMPORT_BACKUP = scriptFile(new URL('./import-backup.sh', import.meta.url));

/** The engine's format strings must not be taken for templates of the runbook. */
const withEngine = (engine: Engine, code: string): string[] => [`engine=${engine}`, code.replaceAll('{{', '{{{{')];

export function containerEngineOf({ snapshot, places = {} }: SystemFile): Engine {
  for (const settings of [snapshot, ...Object.values(places)])
    if (typeof settings === 'object' && 'compose' in settings && settings.engine !== undefined) return settings.engine;
  return 'docker';
}

const checkArchiving = ({ there }: RebuildSite): StepAction => ({
  title: 'Check that no wrapper can turn WAL archiving on',
  run: there(['xargs', '-0', 'cat', '--'], true),
  by_hand: 'If a wrapper script starts PostgreSQL, turn archive_mode off in it before the server starts.',
  ...task('compose-archiving'),
});

const inProject = (line: string): string[] => script([`cd -- "$1" && ${line}`], '{{compose_folder}}');

const startRemaining = ({ there }: RebuildSite, upCommand: string): StepAction => ({
  title: 'Start the remaining services, if one has failed',
  run: there(['xargs', '-0', '-r', ...inProject(`shift && ${upCommand} "$@"`)], true),
  by_hand: 'The input is the services that were created, but not started.',
  ...task('compose-remaining'),
});

const resolveUpstreams = ({ there }: RebuildSite, engine: Engine): StepAction => ({
  title: 'Reload a shared nginx, if it names the containers of other systems',
  run: there(['xargs', '-0', '-r', ...script(withEngine(engine, RESOLVE_UPSTREAMS))], true),
  by_hand: 'If a shared nginx container forwards to this system, restart it once all its upstreams are running.',
  ...task('compose-upstreams'),
});

function importAction(site: RebuildSite, engine: Engine, target: string, entry: BackupImport): StepAction {
  const { service, path, ready, run } = entry;
  const folder = site.placer.place(target).behaviour.fields['path'];
  if (folder?.startsWith('/') !== true)
    throw new TargetError(
      `Target ${target} is not a folder with an absolute path.`,
      'Correct imports in the system file.',
    );
  const args = [engine, '{{compose_project}}', service, folder, path, ready, run.join('\n')];
  return { title: `Import the backup into ${service}`, run: site.there(script([IMPORT_BACKUP], ...args)) };
}

export function composeTarget(site: RebuildSite, engine: Engine): RebuildTarget {
  const { there } = site;
  const databases = site.databases.flatMap(({ parent }) => parent?.behaviour.fields['container'] ?? []);
  const upCommand = `${composeProgram({ engine }).join(' ')} {{compose_options}} up --detach ${upOptions(engine)}`;
  const up = (title: string, services: string): StepAction => ({
    title,
    run: there(inProject(`${upCommand} ${services}`)),
    ...task('compose-up', { services }),
  });
  const importFrom = (target: string, entry: BackupImport): StepAction[] => [
    up(`Start ${entry.service} without its data`, asShellLine([...(entry.start ?? []), entry.service])),
    importAction(site, engine, target, entry),
  ];
  return {
    describe: () => [
      {
        title: 'Read the Compose project from the snapshot',
        by_hand: 'The folder, files and services are listed under runtime and workloads in snapshot.json.',
        ...task('compose-project'),
        ...taskCaptures(COMPOSE_CAPTURES),
      },
    ],
    loadImages(which) {
      const args = { which, databases: databases.join(' ') };
      return [
        {
          title: 'Load the images',
          run: there([engine, 'load', '--quiet'], true),
          by_hand:
            'For each image, the input is: skopeo copy oci:{{data_dir}}/snapshots/images:localhost/blackstart:SYSTEM-ID docker-archive:/dev/stdout:NAME. ID is the first 12 digits of the image id.',
          ...task('compose-load', args),
        },
        {
          title: 'Verify the image ids',
          run: there(['xargs', '-0', engine, 'image', 'inspect', '--format={{{{.Id}}', '--'], true),
          by_hand: 'The input is the image names. Compare the ids with snapshot.json.',
          ...task('compose-loaded', args),
        },
      ];
    },
    install: () => [
      {
        title: "Stop the project's containers, if there are any",
        run: there(script(withEngine(engine, STOP_PROJECT), '{{compose_project}}')),
      },
      {
        title: 'Mark the paused services',
        run: there(['xargs', '-0', ...script(MARK_PAUSED)], true),
        by_hand: 'The input is the project name, then each service that stays paused.',
        ...task('compose-pause'),
        ...taskCaptures({ compose_pause_folder: 'string' }),
      },
      {
        title: 'Remove containers that have anonymous volumes, and keep the volumes',
        run: there(
          forEachInput(2, [`ids=$(${serviceContainers(engine, 'all')})`, `[ -z "$ids" ] || ${engine} rm $ids`]),
          true,
        ),
        by_hand: 'The input is the project and the service of each anonymous volume in snapshot.json.',
        ...task('compose-remove'),
      },
      ...installFiles(site),
      {
        title: 'Create missing external networks',
        run: there(
          forEachInput(2, [`${engine} network inspect -- "$1" >/dev/null 2>&1 || ${engine} network create $2 -- "$1"`]),
          true,
        ),
        by_hand: 'The input is the name and subnet options of each one in snapshot.json.',
        ...task('compose-networks'),
      },
      {
        title: 'Create missing volumes',
        run: there(forEachInput(5, withEngine(engine, CREATE_VOLUME)), true),
        by_hand:
          'The input is the name, Compose labels, bound folder, UID:GID and mode of each external or restored volume.',
        ...task('compose-volumes'),
      },
    ],
    startDatabase: () =>
      databases.length === 0
        ? []
        : [
            ...reinstallFiles(site, 'database'),
            checkArchiving(site),
            {
              title: 'Select the services that prepare the files of a database',
              by_hand: "These services run the database's image once on its volume, for example to set the owner.",
              ...task('compose-preparers'),
              ...taskCaptures({ compose_preparers: 'string' }),
            },
            up('Start the database', `${asShellLine(databases)} {{compose_preparers}}`),
          ],
    importBackups() {
      const imports = Object.entries(site.system.imports ?? {}).flatMap(([target, entry]) => importFrom(target, entry));
      return imports.length === 0 ? [] : [...reinstallFiles(site, 'all'), checkArchiving(site), ...imports];
    },
    start: () => [
      ...reinstallFiles(site, 'all'),
      {
        title: 'Select the services to start',
        by_hand:
          'Start the services that ran in production, except those under paused in the system file, and jobs that are not under not_paused.',
        ...task('compose-services'),
        ...taskCaptures({ compose_started: 'string' }),
      },
      up('Start the services that are not paused', '{{compose_started}}'),
      startRemaining(site, upCommand),
      resolveUpstreams(site, engine),
      {
        title: 'Verify the running containers',
        run: there(
          script(
            [
              'set -e',
              `ids=$(${engine} ps --quiet ${OF_PROJECT})`,
              `[ -z "$ids" ] || ${engine} inspect --format '{{{{.Image}} {{{{index .Config.Labels "com.docker.compose.service"}}' $ids`,
            ],
            '{{compose_project}}',
          ),
        ),
        by_hand: 'Each service must run the image id in snapshot.json, and no paused service may run.',
        ...task('compose-running'),
      },
    ],
  };
}
