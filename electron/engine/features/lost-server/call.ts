/** Builds the scripts for the copy of a lost server. */
import { scriptFile } from '../../base/shell/script-file.ts';

const FUNCTIONS = scriptFile(new URL('./functions.sh', import.meta.url));

/** The function gets the script's arguments. */
export const call = (name: string, moreFunctions = ''): string => `${FUNCTIONS}\n${moreFunctions}\n${name} "$@"`;
