/** The read script's part for measuring databases. The function `measurer` is like `reader`, with the measuring script. */
import { shellText } from '../../../../../contract/quoting.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { SERVER_ENGINES, ENGINES } from '../../../../databases/registry.ts';

/** The exit status for a database file that does not exist. */
export const NO_DATABASE = 44;

const CASES = ENGINES.flatMap(({ id, measuring }) =>
  measuring.kind === 'server' ? `${id}) script=${shellText(measuring.script)} ;;` : [],
);

export const DATABASE_VERBS = [
  `no_database_status=${NO_DATABASE}`,
  'add_check() { :; }',
  'measurer() { reader "$1"; case $1 in',
  ...CASES,
  '*) refuse "$1" ;;',
  'esac; add_check "$1"; }',
  scriptFile(new URL('./verbs.sh', import.meta.url)),
].join('\n');

/** In place of the databases, this makes `measure_server` check the integrity of all of them. */
export const CHECK_INTEGRITY = '--check-integrity';

const CHECKS = SERVER_ENGINES.flatMap(({ id, server: { copy } }) => {
  if (copy.checkScript === undefined) return [];
  const branch = `if [ "$1" = ${CHECK_INTEGRITY} ]; then\n${copy.checkScript}\nexit\nfi\n`;
  return `${id}) script=${shellText(branch)}$script ;;`;
});

/** Follows `DATABASE_VERBS`. A check locks tables, so the script of a read-only key never has this. */
export const CHECK_VERBS = ['add_check() { case $1 in', ...CHECKS, 'esac; }'].join('\n');
