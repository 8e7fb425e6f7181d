/** A throwaway host needs only a POSIX shell and util-linux, so the same scripts create it here and over SSH. */
import { SANDBOX_ADDRESS } from '../../../contract/application.ts';
import { shellText } from '../../../contract/quoting.ts';
import { formatAssignments } from '../../base/shell/assignments.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { ID_FUNCTIONS, REMOVE_HOST } from '../../base/tool/subordinate-ids.ts';
import { DATA_DISK, FOLDERS_ROOT, ON_DISK } from './disk-folders.ts';
import { TRY_ENGINE } from './engine.ts';
import { STANDBY_FOLDER } from '../../../contract/standby.ts';

const KEEP = scriptFile(new URL('./keep.sh', import.meta.url));
const ENTER = scriptFile(new URL('./enter.sh', import.meta.url));
const BUILD = scriptFile(new URL('./build.sh', import.meta.url));
const BOOT = scriptFile(new URL('./boot.sh', import.meta.url));
const FIND_ENGINE = scriptFile(new URL('./find-engine.sh', import.meta.url));
const INSTALL_ENGINE = scriptFile(new URL('./install-engine.sh', import.meta.url));
const RUNC = scriptFile(new URL('./runc.sh', import.meta.url));
const START_DOCKER = scriptFile(new URL('./start-docker.sh', import.meta.url));
const SWITCH = scriptFile(new URL('./switch.sh', import.meta.url));
const KIND = scriptFile(new URL('./kind.sh', import.meta.url));
const SERVICES = scriptFile(new URL('./services.sh', import.meta.url));
const MASK_UNITS = scriptFile(new URL('./mask-units.sh', import.meta.url));
const NEW_ROOT = scriptFile(new URL('./new-root.sh', import.meta.url));
const ADAPT = scriptFile(new URL('./adapt-settings.sh', import.meta.url));

/** A server's firewall may drop its containers' DNS queries. Docker asks a loopback address from the host instead. */
export const LOCAL_RESOLVER = '127.0.0.153';

const withKind = (script: string): string => `${KIND}\n${script}`;
const withFunctions = (script: string): string => `${ID_FUNCTIONS}\n${script}`;

function withVariables(variables: Readonly<Record<string, string>>, script: string): string {
  return [...formatAssignments(variables), script].join('\n');
}

/** Each script is a file in the host's folder, and finds the others there. */
const FILES = {
  keep: withFunctions(withKind(KEEP)),
  switch: withFunctions(SWITCH),
  remove: REMOVE_HOST,
  enter: withVariables({ FOLDERS_ROOT }, ENTER),
  build: withVariables({ ON_DISK: ON_DISK.join(' '), SANDBOX_ADDRESS }, withFunctions(withKind(BUILD))),
  boot: withVariables({ SANDBOX_ADDRESS }, withKind(`${MASK_UNITS}\n${BOOT}`)),
  'find-engine': withFunctions(FIND_ENGINE),
  'install-engine': withVariables({ RUNC, START_DOCKER }, withFunctions(INSTALL_ENGINE)),
  'try-engine': TRY_ENGINE,
  services: withVariables({ FOLDERS_ROOT }, withKind(SERVICES)),
};

export const START_SERVICES = FILES.services;

const ADAPT_SETTINGS = withVariables({ DATA_DISK, INSTALL_ENGINE: FILES['install-engine'] }, `${MASK_UNITS}\n${ADAPT}`);

export const UNPACK = withVariables(
  { DATA_DISK, ON_DISK: ON_DISK.join(' '), SANDBOX_ADDRESS, LOCAL_RESOLVER, ADAPT_SETTINGS },
  [NEW_ROOT, scriptFile(new URL('./unpack.sh', import.meta.url))].join('\n'),
);

export const ENTER_BACKUP = withVariables(
  { SANDBOX_ADDRESS, INSTALL_ENGINE: FILES['install-engine'] },
  [MASK_UNITS, NEW_ROOT, scriptFile(new URL('./enter-backup.sh', import.meta.url))].join('\n'),
);

export const BOOT_BACKUP = scriptFile(new URL('./boot-backup.sh', import.meta.url));

/** Takes an empty folder, then the arguments of `keep`. */
export const START_HOST = [
  'set -e',
  ...Object.entries(FILES).map(([name, text]) => `printf %s ${shellText(text)} >"$0/${name}"`),
  'exec sh "$0/keep" "$@"',
].join('\n');

const START_REMOTE_HOST = scriptFile(new URL('./start-remote-host.sh', import.meta.url));

/** The script takes the arguments of `keep`. */
export const startRemoteHost = (isStandby: boolean): string =>
  withVariables({ REMOVE_HOST, START_HOST, STANDBY: isStandby ? STANDBY_FOLDER : '' }, START_REMOTE_HOST);
