// What the engine loads from node_modules: native modules, which find their binaries beside themselves, and the one bundled
// dependency that prepare.mjs explains. All other libraries are inside the bundles, so package.json lists them for development.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';

const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

export const OUTSIDE_BUNDLES = Object.keys({ ...dependencies, ...peerDependencies });
