/** The command through which every action of a merge calls the program in `../merge/`. */
import { scriptFile } from '../../../base/shell/script-file.ts';

export const CALL_MERGE = scriptFile(new URL('./call-merge.sh', import.meta.url));
