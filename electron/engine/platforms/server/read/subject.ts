/** The read script's part for a whole server. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';
import { JOB_VERBS } from '../../jobs/read/subject.ts';
import { subjectOfUnits } from '../../systemd/read/subject.ts';
import { ZONE_VERBS } from '../site/dns/read-zones.ts';

export const WHOLE_SERVER_VERBS = scriptFile(new URL('./verbs.sh', import.meta.url));
const STATE_VERBS = scriptFile(new URL('../measure/verbs.sh', import.meta.url));

export const SERVER_SUBJECT: Subject = {
  verbs: [subjectOfUnits([]).verbs, JOB_VERBS, WHOLE_SERVER_VERBS, STATE_VERBS, ZONE_VERBS].join('\n\n'),
  variables: { units: '', whole_server: 'all' },
  optionalVerbs: ['state_zones'],
};
