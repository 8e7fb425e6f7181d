/** The stock commands that give a program the kit's credentials for a backup store. */
import { shellWord } from '../../../../contract/quoting.ts';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import type { StockCommand } from '../../../backups/commands/stock-command.ts';
import { withUserInfo } from '../../../backups/sources/repository/login-text.ts';
import { KIT_PATHS, storeOf } from '../../../runbooks/kit/kit-layout.ts';
import { decrypt, KEYS, KIT } from './work-folders.ts';

const LOGIN = `${KEYS}/login`;
const LOAD = `set -a; . ${LOGIN}; set +a`;
const OVER_SSH = [
  `mkdir -p ~/.ssh && cat ${KIT}/${KIT_PATHS.knownHosts} >> ~/.ssh/known_hosts`,
  '[ -S "$SSH_AUTH_SOCK" ] || eval "$(ssh-agent)"',
  `ssh-add - < ${LOGIN}`,
];

function loadLogin(at: string): string[] {
  const kind = parseRepositoryAddress(at)?.backend ?? storeOf(at)?.kind;
  if (kind === 'sftp') return OVER_SSH;
  if (kind === 'ssh') return [...OVER_SSH, `eval "$(sed -n 's/^BORG_/export &/p' ${LOGIN})"`];
  if (kind === 'rclone') return [`export RCLONE_CONFIG=${LOGIN}`];
  if (kind === 'rest') {
    const parts = withUserInfo(at, '\0').split('\0').map(shellWord);
    return [LOAD, `export RESTIC_REPOSITORY=${parts.join('"$REST_LOGIN"')}`];
  }
  if (kind === 'gs')
    return [
      LOAD,
      `printenv GOOGLE_CREDENTIALS_JSON > ${KEYS}/google.json`,
      `export GOOGLE_APPLICATION_CREDENTIALS=${KEYS}/google.json`,
    ];
  return [LOAD];
}

/** RESTIC_REPOSITORY has that address with its password, which must not be an argument. */
export function withoutRestAddress(command: StockCommand): StockCommand {
  if (!('run' in command) || command.run === undefined) return command;
  return { ...command, run: command.run.filter((word) => !word.startsWith('--repo=rest:')) };
}

/** @param file The login in the kit, in the format that `storageSecretPath` describes. */
export function logIn(at: string, file: string | null): string[] {
  if (storeOf(at) === null) return [];
  if (file === null) return [`# The kit has no login for ${shellWord(storeOf(at)?.name ?? '')}. Use your own.`];
  return [`${decrypt(file)} > ${LOGIN}`, ...loadLogin(at)];
}
