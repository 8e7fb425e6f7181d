// `npm run reference` regenerates docs/reference.md with the toolchain's Node.
import { join } from 'node:path';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { ROOT } from './places.mjs';
import { runChild } from './run-child.mjs';

await ensureInstalled();
const writer = join(ROOT, 'test', 'reference', 'write-reference.ts');
process.exitCode = await runChild(findNode(), ['--no-warnings', writer, join(ROOT, 'docs', 'reference.md')]);
