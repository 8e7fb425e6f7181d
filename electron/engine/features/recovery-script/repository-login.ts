/** The commands that give restic or Borg the kit's credentials for a remote repository. */
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { quote, variable } from '../../script-writer/shell-syntax.ts';
import { withUserInfo } from '../../backups/sources/repository/login-text.ts';
import type { StockCommand } from '../../backups/commands/stock-command.ts';

export const TRUST_HOSTS = `mkdir -p ~/.ssh && cat "$KIT"/${KIT_PATHS.knownHosts} >> ~/.ssh/known_hosts`;
const LOAD = 'set -a; . "$RAM"/login; set +a';

/** RESTIC_REPOSITORY has that address with its password, which must not be an argument. */
export function withoutRestAddress(command: StockCommand): StockCommand {
  if (!('run' in command) || command.run === undefined) return command;
  return { ...command, run: command.run.filter((word) => !word.startsWith('--repo=rest:')) };
}

/** They follow the command that writes "$RAM"/login. */
export function loadLogin(at: string): string[] {
  const backend = parseRepositoryAddress(at)?.backend;
  switch (backend) {
    case 'ssh':
    case 'sftp':
      return [
        TRUST_HOSTS,
        'ssh-add - < "$RAM"/login || echo "The kit has no SSH key for this server. Load your own with ssh-add."',
        ...(backend === 'ssh' ? [`unset BORG_REMOTE_PATH; eval "$(sed -n 's/^BORG_/export &/p' "$RAM"/login)"`] : []),
      ];
    case 'rclone':
      return ['export RCLONE_CONFIG="$RAM"/login'];
    case 'gs':
      return [
        LOAD,
        'printenv GOOGLE_CREDENTIALS_JSON > "$RAM"/google.json',
        'export GOOGLE_APPLICATION_CREDENTIALS="$RAM"/google.json',
      ];
    case 'rest':
      return [
        'unset REST_LOGIN RESTIC_REST_USERNAME RESTIC_REST_PASSWORD',
        LOAD,
        `export RESTIC_REPOSITORY=${quote(withUserInfo(at, variable('REST_LOGIN')))}`,
      ];
    case 's3':
      return ['unset AWS_DEFAULT_REGION AWS_SESSION_TOKEN', LOAD];
    case 'b2':
    case 'azure':
    case 'swift':
    case undefined:
      return [LOAD];
  }
}
