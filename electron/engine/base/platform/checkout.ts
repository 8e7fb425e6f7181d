import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Whether the program in this folder runs from its source: no package carries the script behind `npm run blackstart`. */
export function isCheckout(root: string): boolean {
  return existsSync(join(root, 'scripts', 'blackstart.mjs'));
}
