/**
 * Defines the shell function `reader`. Given an engine or a product, it sets `$script` to the engine's read script, and
 * `$account` to the OS account that may log in without a password. It also defines `$file_kinds`, which has the
 * engine, a name ending and the header of a database file on each line.
 */
import { ADDRESSING, SERVER_PRODUCTS, ServerProduct } from '../../../../contract/databases.ts';
import { shellText } from '../../../../contract/quoting.ts';
import { type EngineWithServer, SERVER_ENGINES, ENGINES } from '../../../databases/registry.ts';

function caseOf({ id, server }: EngineWithServer): string {
  const products = ServerProduct.options.filter((product) => SERVER_PRODUCTS[product].engine === id);
  const account = shellText(ADDRESSING[id].account ?? '');
  return `${products.join(' | ')}) account=${account} needs_command=${server.needsCommand === true ? 'yes' : ''} script=${shellText(server.readScript)} ;;`;
}

const FILE_KINDS = ENGINES.flatMap(
  ({ id, file }) => file?.endings.map((ending) => `${id} ${ending} ${file.header}`) ?? [],
);

export const DATABASE_SCRIPTS = [
  `file_kinds=${shellText(FILE_KINDS.join('\n'))}`,
  'reader() { case $1 in',
  ...SERVER_ENGINES.map(caseOf),
  '*) refuse "$1" ;;',
  'esac; }',
].join('\n');
