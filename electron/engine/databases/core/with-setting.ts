/** Gives a script the shell function `setting`, which reads a container's variables. */
import { scriptFile } from '../../base/shell/script-file.ts';

const SETTING = scriptFile(new URL('./setting.sh', import.meta.url));

export const withSetting = (code: string): string => `${SETTING}\n${code}`;
