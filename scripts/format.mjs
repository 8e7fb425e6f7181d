// `npm run format [FILE…]`: writes all code, or the named files, in the form that the lint step asks for.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { MODULES, ROOT } from './places.mjs';

await ensureInstalled();
const named = process.argv.slice(2);
const words = [join(MODULES, 'prettier', 'bin', 'prettier.cjs'), '--write', '--log-level', 'warn'];
const { status } = spawnSync(findNode(), [...words, ...(named.length > 0 ? named : ['.'])], {
  cwd: ROOT,
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
