import { scriptFile } from './script-file.ts';

/**
 * An argv prefix. In the user namespace of rootless Docker, the login is root and files have the owners that containers
 * see, as with a root daemon. A script that needs the host's real root must test `$BLACKSTART_LOGIN_UID`.
 */
export const ENTER_ROOTLESS = ['sh', '-c', scriptFile(new URL('./enter-rootless.sh', import.meta.url)), 'sh'];
