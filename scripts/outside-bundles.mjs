// Packages that the engine loads from node_modules: native modules, which locate their binaries by relative path, and
// the bundled dependency described in prepare.mjs. All other libraries are bundled, so they are dev dependencies.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';

const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

export const OUTSIDE_BUNDLES = Object.keys({ ...dependencies, ...peerDependencies });
