// `npm run format [FILE…]` formats the given files, or all code, as the lint step requires.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { MODULES, ROOT } from './places.mjs';

await ensureInstalled();
const named = process.argv.slice(2);
const words = [join(MODULES, 'oxfmt', 'bin', 'oxfmt'), '--write'];
const { status } = spawnSync(findNode(), [...words, ...(named.length > 0 ? named : ['.'])], {
  cwd: ROOT,
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
