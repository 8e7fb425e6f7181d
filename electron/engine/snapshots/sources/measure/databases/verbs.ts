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

/** Likewise, this makes it run the engine's `searchScript`. */
export const FIND_ADDRESSES = '--find-addresses';

const branch = (option: string, script: string | undefined): string =>
  script === undefined ? '' : `if [ "$1" = ${option} ]; then\n${script}\nexit\nfi\n`;

const CHECKS = SERVER_ENGINES.map(({ id, measuring, server: { copy } }) => {
  const branches = branch(CHECK_INTEGRITY, copy.checkScript) + branch(FIND_ADDRESSES, measuring.searchScript);
  return `${id}) script=${shellText(branches)}$script ;;`;
});

const FILE_SEARCHES = ENGINES.flatMap(({ id, measuring: { kind, searchScript } }) =>
  kind === 'file' && searchScript !== undefined ? `${id}) script=${shellText(searchScript)} ;;` : [],
);

/** Follows `DATABASE_VERBS`. These read all data, and a check locks tables, so the script of a read-only key never has them. */
export const CHECK_VERBS = [
  'add_check() { case $1 in',
  ...CHECKS,
  'esac; }',
  'file_searcher() { case $1 in',
  ...FILE_SEARCHES,
  '*) refuse "$1" ;;',
  'esac; }',
  scriptFile(new URL('./search-file.sh', import.meta.url)),
].join('\n');
