/** The read script's part for measuring databases. The function `measurer` is like `reader`, with the measuring script. */
import { shellText } from '../../../../../contract/quoting.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { ENGINES } from '../../../../databases/registry.ts';

/** The exit status for a database file that does not exist. */
export const NO_DATABASE = 44;

const CASES = ENGINES.flatMap(({ id, measuring }) =>
  measuring.kind === 'server' ? `${id}) script=${shellText(measuring.script)} ;;` : [],
);

export const DATABASE_VERBS = [
  `no_database_status=${NO_DATABASE}`,
  'measurer() { reader "$1"; case $1 in',
  ...CASES,
  '*) refuse "$1" ;;',
  'esac; }',
  scriptFile(new URL('./verbs.sh', import.meta.url)),
].join('\n');
