/**
 * Defines the shell function `reader`. Given an engine or a product, it sets `$script` to the engine's read script, and
 * `$account` to the OS account that may log in without a password.
 */
import { ADDRESSING, SERVER_PRODUCTS, ServerProduct } from '../../../../contract/databases.ts';
import { shellText } from '../../../../contract/quoting.ts';
import { type EngineWithServer, SERVER_ENGINES } from '../../../databases/registry.ts';

function caseOf({ id, server }: EngineWithServer): string {
  const products = ServerProduct.options.filter((product) => SERVER_PRODUCTS[product].engine === id);
  const account = shellText(ADDRESSING[id].account ?? '');
  return `${products.join(' | ')}) account=${account} script=${shellText(server.readScript)} ;;`;
}

export const DATABASE_SCRIPTS = [
  'reader() { case $1 in',
  ...SERVER_ENGINES.map(caseOf),
  '*) refuse "$1" ;;',
  'esac; }',
].join('\n');
