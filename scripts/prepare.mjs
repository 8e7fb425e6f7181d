// npm runs this before packing, including for `npm install -g git+…`, because the package only contains build output.
import { lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ALL, ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';
import { ROOT } from './places.mjs';
import { recordBuild } from './record-build.mjs';

const { env } = process;
const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
const isRoot = (path) => path !== undefined && realpathSync(path) === realpathSync(ROOT);

/**
 * For a git URL, npm first runs `npm install` in a temporary clone. The inner install inherits `-g` and replaces
 * the install location with a symlink to the clone, which dangles once the clone is deleted. Dependencies already
 * unpacked there would be lost, so package.json lists a bundled dependency, which makes npm unpack Blackstart first.
 */
function removeLinkToClone() {
  const place = join(
    env.npm_config_global_prefix,
    process.platform === 'win32' ? '' : 'lib',
    'node_modules',
    'blackstart',
  );
  if (lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink() !== true || !isRoot(place)) return;
  unlinkSync(place);
  mkdirSync(place);
}

const isFirstPassOfGit = env._PACOTE_NO_PREPARE_ !== undefined;
const isCheckoutInstall =
  ['ci', 'install'].includes(env.npm_command) && !isGlobal && isRoot(env.npm_config_local_prefix);
if (isFirstPassOfGit) {
  if (isGlobal) removeLinkToClone();
} else if (!isCheckoutInstall) {
  await ensureInstalled();
  await ensureBuilt(ALL);
  recordBuild();
}
