/** Rebuilds a Compose project on Docker or Podman. Nothing is pulled or built. */
import type { StepAction } from '../../../../contract/step.ts';
import { asShellLine } from '../../../runbooks/system-file/targets/command-wrappers.ts';
import { composeProgram, serviceContainers, STOP_KEPT } from '../../../runbooks/system-file/targets/compose.ts';
import { script } from '../../../databases/core/load-target.ts';
import { installFiles, reinstallFiles } from '../../../runbooks/system-file/rebuild/install-files.ts';
import {
  forEachInput,
  type RebuildSite,
  type RebuildTarget,
} from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { BackupImport, SystemFile } from '../../../../contract/system.ts';
import { TargetError } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { FIND_MARKS } from '../../../runbooks/system-file/rebuild/paused-services.ts';

type Engine = 'docker' | 'podman';

/** The options are captured as quoted shell words. */
const COMPOSE_CAPTURES = {
  compose_folder: 'string',
  compose_project: 'string',
  compose_options: 'string',
} as const;

/** In podman-compose, `--pull` takes no value. The override file sets its pull policy. */
export const upOptions = (engine: Engine): string =>
  `--no-deps --no-build${engine === 'docker' ? ' --pull=never' : ''}`;

const OF_PROJECT = '--filter "label=com.docker.compose.project=$1"';

const STOP_PROJECT = scriptFile(new URL('./stop-project.sh', import.meta.url));
const CREATE_VOLUME = scriptFile(new URL('./create-volume.sh', import.meta.url));
const RESOLVE_UPSTREAMS = scriptFile(new URL('./resolve-upstreams.sh', import.meta.url));
const CREATE_NETWORK = scriptFile(new URL('./create-network.sh', import.meta.url));
const CREATE_ZONE_FILE = scriptFile(new URL('./create-zone-file.sh', import.meta.url));
const SET_ASIDE_CONTAINER = scriptFile(new URL('./set-aside-container.sh', import.meta.url));
const WRITE_HOLDS = scriptFile(new URL('./write-holds.sh', import.meta.url));
const IMPORT_BACKUP = scriptFile(new URL('./import-backup.sh', import.meta.url));
export const MARK_PAUSED = [FIND_MARKS, scriptFile(new URL('./mark-paused.sh', import.meta.url))];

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

const isStandalone = ({ system: { snapshot } }: RebuildSite): boolean =>
  snapshot !== undefined && 'container' in snapshot && snapshot.container !== undefined;

function setAsideContainer(site: RebuildSite, engine: Engine): StepAction[] {
  const action = {
    title: 'Stop and rename a container with the same name, if there is one',
    run: site.there(forEachInput(2, withEngine(engine, `${STOP_KEPT}\n${SET_ASIDE_CONTAINER}`)), true),
    by_hand: 'The input is the project name, then the container name.',
    ...task('compose-set-aside'),
  };
  return isStandalone(site) ? [action] : [];
}

function connectDefaultBridge(site: RebuildSite, engine: Engine): StepAction[] {
  const connect = `for id in $(docker ps --all --quiet ${OF_PROJECT}); do docker inspect --format '{{{{json .NetworkSettings.Networks}}' "$id" | grep -q '"bridge":' || docker network connect bridge "$id"; done`;
  const action = {
    title: 'Connect the container to the default network, if it has others too',
    run: site.there(forEachInput(1, [connect]), true),
    by_hand: 'The input is the project name. Skip this unless snapshot.json lists the network bridge.',
    ...task('compose-bridge'),
  };
  return isStandalone(site) && engine === 'docker' ? [action] : [];
}

const createResources = ({ there }: RebuildSite, engine: Engine): StepAction[] => [
  {
    title: 'Create missing time zone files',
    run: there(forEachInput(2, [CREATE_ZONE_FILE]), true),
    by_hand: 'The input is /etc/timezone or /etc/localtime if a service mounts it, then the time zone.',
    ...task('compose-zone-files'),
  },
  {
    title: 'Create missing external networks',
    run: there(forEachInput(5, withEngine(engine, CREATE_NETWORK)), true),
    by_hand:
      'For each one in snapshot.json, the input is its name, its options with and without the subnet, the subnet, and a file that uses its addresses.',
    ...task('compose-networks'),
  },
  {
    title: 'Create missing volumes',
    run: there(forEachInput(5, withEngine(engine, CREATE_VOLUME)), true),
    by_hand:
      'The input is the name, Compose labels, bound folder, UID:GID and mode of each external or restored volume.',
    ...task('compose-volumes'),
  },
];

/** podman-compose can neither merge several documents in a file, nor create a container that stays stopped at boot. */
function keepPaused({ there }: RebuildSite, engine: Engine): StepAction[] {
  if (engine === 'podman') return [];
  const create = `shift && docker compose {{compose_options}} up --no-start ${upOptions(engine)} "$@"`;
  return [
    {
      title: 'Create the containers without starting them, if all services are paused',
      run: there(['xargs', '-0', '-r', ...inProject(create)], true),
      by_hand: 'The input is the paused services. Skip this if any service was started.',
      ...task('compose-create-paused'),
    },
    {
      title: 'Keep a plain "docker compose up" from releasing what is paused',
      run: there(['xargs', '-0', ...script([WRITE_HOLDS])], true),
      by_hand: 'Until everything is released, name the services in each "docker compose up".',
      ...task('compose-holds'),
    },
  ];
}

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
  const loadImages = (which: 'database' | 'others'): StepAction[] => {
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
  };
  return {
    describe: () => [
      {
        title: 'Read the Compose project from the snapshot',
        by_hand: 'The folder, files and services are listed under runtime and workloads in snapshot.json.',
        ...task('compose-project'),
        ...taskCaptures(COMPOSE_CAPTURES),
      },
    ],
    loadDatabaseImages: () => loadImages('database'),
    installSoftware: () => loadImages('others'),
    install: () => [
      {
        title: "Stop the project's containers, if there are any",
        run: there(script(withEngine(engine, STOP_PROJECT), '{{compose_project}}')),
      },
      ...setAsideContainer(site, engine),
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
      ...createResources(site, engine),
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
      ...keepPaused(site, engine),
      ...connectDefaultBridge(site, engine),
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
