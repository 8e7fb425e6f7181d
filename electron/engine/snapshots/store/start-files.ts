/** Recognises the files that admit somebody to a server, or start code on it. No side effects. */
import type { SnapshotChange } from '../../../contract/snapshot.ts';

/** What a login or an account's own systemd runs, relative to the home folder. A folder includes its content. */
export const HOME_START_FILES = [
  '.bash_aliases',
  '.bash_login',
  '.bash_logout',
  '.bash_profile',
  '.bashrc',
  '.profile',
  '.pam_environment',
  '.zlogin',
  '.zlogout',
  '.zprofile',
  '.zshenv',
  '.zshrc',
  '.config/fish/conf.d',
  '.config/fish/config.fish',
  '.config/containers/systemd',
  '.config/environment.d',
  '.config/systemd',
  '.local/share/systemd/user',
];
export const LINGER_FOLDER = '/var/lib/systemd/linger';

const IN_HOME = /^\/(?:root|(?:home|opt|srv|var\/lib)\/[^/]+)\/(\..*)/su;
const KEY_FILE = /\/authorized_keys2?$|^\/etc\/(?:ssh\/|sudoers|pam\.d\/)/u;
const SYSTEM_START_FILE =
  /^\/etc\/(?:profile|bash\.bashrc|zsh\/|environment|ld\.so\.preload|rc\.local|cron|init\.d\/|systemd\/(?:system|user)|update-motd\.d\/)|^\/var\/spool\/cron\/|\/\.ssh\/rc$/u;

export function isStartFileOfAccount(path: string): boolean {
  const inner = IN_HOME.exec(path)?.[1];
  if (inner === undefined) return path.startsWith(`${LINGER_FOLDER}/`);
  return HOME_START_FILES.some((name) => inner === name || inner.startsWith(`${name}/`));
}

export function riskOfFile(path: string): SnapshotChange['risk'] {
  if (KEY_FILE.test(path)) return 'access';
  return SYSTEM_START_FILE.test(path) || isStartFileOfAccount(path) ? 'start-file' : undefined;
}
