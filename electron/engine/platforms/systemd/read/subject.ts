/** The read script's part for a set of systemd units. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import { DATABASE_VERBS } from '../../../snapshots/sources/measure/databases/verbs.ts';
import { SERVICE_VERBS } from '../../../snapshots/sources/measure/services/instance.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';

export const SYSTEMD_VERBS = scriptFile(new URL('./verbs.sh', import.meta.url));
const MEASURING_VERBS = [
  SERVICE_VERBS,
  scriptFile(new URL('../measure/services.sh', import.meta.url)),
  DATABASE_VERBS,
  scriptFile(new URL('../measure/databases.sh', import.meta.url)),
];

export function subjectOfUnits(units: readonly string[]): Subject {
  return {
    verbs: [SYSTEMD_VERBS, ...MEASURING_VERBS].join('\n\n'),
    variables: { units: units.join('\n') },
  };
}
