/** The read script's part for one Compose project. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import { DATABASE_VERBS } from '../../../snapshots/sources/measure/databases/verbs.ts';
import { SERVICE_VERBS } from '../../../snapshots/sources/measure/services/instance.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';
import type { ComposeSettings } from './assemble.ts';
import { nameFilter } from '../../../runbooks/system-file/targets/compose.ts';
import { ENTER_ROOTLESS } from '../../../base/shell/enter-rootless.ts';

export const COMPOSE_VERBS = scriptFile(new URL('./verbs.sh', import.meta.url));
const MEASURING_VERBS = [
  SERVICE_VERBS,
  scriptFile(new URL('../measure/services.sh', import.meta.url)),
  scriptFile(new URL('../measure/files.sh', import.meta.url)),
  DATABASE_VERBS,
  scriptFile(new URL('../measure/databases.sh', import.meta.url)),
];

export function subjectOfProject({
  compose,
  container,
  engine = 'docker',
  rootless,
}: Pick<ComposeSettings, 'compose' | 'container' | 'engine' | 'rootless'>): Subject {
  const isRootless = rootless === true && engine === 'docker';
  return {
    verbs: [COMPOSE_VERBS, ...MEASURING_VERBS].join('\n\n'),
    variables: {
      project: compose,
      engine,
      ...(container !== undefined && { name_filter: nameFilter(container) }),
      ...(isRootless && { rootless: 'yes' }),
    },
    ...(isRootless && { launcher: ENTER_ROOTLESS }),
  };
}
