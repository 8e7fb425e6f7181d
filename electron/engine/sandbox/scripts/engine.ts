/** The scripts that test whether a started host can run containers. */
import { scriptFile } from '../../base/shell/script-file.ts';

export const MISSING_PROGRAMS = scriptFile(new URL('./missing-programs.sh', import.meta.url));
export const TRY_ENGINE = scriptFile(new URL('./try-engine.sh', import.meta.url));
