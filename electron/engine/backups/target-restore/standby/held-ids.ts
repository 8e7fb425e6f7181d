/** The shell functions that translate the ids of a standby's files. */
import { formatAssignments } from '../../../base/shell/assignments.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { TRANSLATE_IDS } from '../translate-ids.ts';

const HELD_IDS = scriptFile(new URL('./held-ids.sh', import.meta.url));

export const withHeldIds = (script: string): string =>
  [...formatAssignments({ TRANSLATE_IDS }), HELD_IDS, script].join('\n');
