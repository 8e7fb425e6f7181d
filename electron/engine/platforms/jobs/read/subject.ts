/** The read script's part for the jobs of a host. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import { SERVICE_VERBS } from '../../../snapshots/sources/measure/services/instance.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';
import { SYSTEMD_VERBS } from '../../systemd/read/subject.ts';

export const JOB_VERBS = scriptFile(new URL('./verbs.sh', import.meta.url));

export const JOBS_SUBJECT: Subject = {
  verbs: [SYSTEMD_VERBS, JOB_VERBS, SERVICE_VERBS].join('\n\n'),
  variables: { units: '', host_jobs: 'all' },
};
