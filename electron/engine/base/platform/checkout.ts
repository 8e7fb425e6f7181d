import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Returns true if `root` is a source checkout. Packages never include the script behind `npm run blackstart`. */
export function isCheckout(root: string): boolean {
  return existsSync(join(root, 'scripts', 'blackstart.mjs'));
}
