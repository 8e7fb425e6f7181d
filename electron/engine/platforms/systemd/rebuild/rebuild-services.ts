/** Rebuilds systemd services. Their packages must be installed first. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { HostPlatform } from '../../../rebuild/platform.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { createAccounts, withNewOwners } from './accounts.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { inspectServices, judgeServices } from './inspect-services.ts';
import { unitsOf } from './units.ts';
import { dataDirectories } from '../../../rebuild/database-servers.ts';
import { forEachInput, withAllInput } from '../../../rebuild/host.ts';
import { type SelectFiles, installFiles, ownerModeAndPath } from '../../../rebuild/install-files.ts';
import {
  listPausedUnits,
  pauseUnits,
  startDatabaseUnits,
  releaseUnits,
  enableUnits,
  startUnits,
  verifyUnits,
} from './control-units.ts';
import { installPrograms, putBackIntoData } from './programs.ts';

/** A package enables these, and they conflict with production's own. */
const REMOVE_DEFAULTS = forEachInput(1, [
  'case $1 in nginx.service) set -- /etc/nginx/sites-enabled/default ;; *) set -- /etc/apache2/sites-enabled/000-default.conf /etc/apache2/mods-enabled/* ;; esac',
  'for link; do [ ! -h "$link" ] || rm -- "$link"; done',
]);
const SET_OWNER = forEachInput(3, ['chown -- "$1" "$3"', 'chmod -- "$2" "$3"']);

const selectFiles: SelectFiles = (context, { files }) =>
  withNewOwners(context, [...dataDirectories(context), ...withDatabaseSettings(context.snapshot(), files)]);

export const SYSTEMD: HostPlatform = {
  inspection: inspectServices,
  judge: judgeServices,
  paused: listPausedUnits,

  async installSoftware(context) {
    await pauseUnits(context);
    await createAccounts(context);
    await installPrograms(context, context.snapshot().images);
  },

  async install(context) {
    const { host } = context;
    const snapshot = context.snapshot();
    const units = unitsOf(snapshot).map(({ name }) => name);
    const proxies = units.filter((name) => ['nginx.service', 'apache2.service'].includes(name));
    await host.runWith("Disable the proxy's default site", REMOVE_DEFAULTS, proxies);
    const files = selectFiles(context, await context.open());
    await installFiles(context, files);
    // A package or a program's archive may have created a folder with another owner.
    const folders = files.filter(({ kind }) => kind === 'folder');
    await host.runWith('Set the owners and modes of the folders', SET_OWNER, folders.flatMap(ownerModeAndPath));
    await host.run('Reload systemd', ['systemctl', 'daemon-reload']);
    const tmpfiles = snapshot.files.map(({ path }) => path).filter((path) => path.startsWith('/etc/tmpfiles.d/'));
    await host.runWith('Create the runtime folders', withAllInput(['systemd-tmpfiles', '--create', '--']), tmpfiles);
  },

  startDatabases: startDatabaseUnits,

  async start(context) {
    await putBackIntoData(context, selectFiles);
    await releaseUnits(context);
    await enableUnits(context);
    await startUnits(context);
    await verifyUnits(context);
  },
};

/** Replaces the settings of the packaged database servers among the files that a rebuild installs. */
export function withDatabaseSettings(
  { database_servers: servers }: Pick<Snapshot, 'database_servers'>,
  given: readonly ConfigFile[],
): ConfigFile[] {
  return servers.reduce(
    (files, server) => engineOfServer(server).server.packaged?.withSettings(server, files) ?? files,
    [...given],
  );
}
