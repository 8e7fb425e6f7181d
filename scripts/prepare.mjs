// npm runs this before packing, including for `npm install -g git+…`, because the package only contains build output.
import { lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ALL, ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';
import { ROOT } from './places.mjs';

const { env } = process;
const isGlobal = env.npm_config_global === 'true' || env.npm_config_location === 'global';
const isRoot = (path) => path !== undefined && realpathSync(path) === realpathSync(ROOT);

/**
 * For a git URL, npm first runs `npm install` in a temporary clone. That inherits `-g` and symlinks the clone into the
 * install location, leaving a dangling link once the clone is deleted. It also removes anything already unpacked there.
 * package.json has a bundled dependency for this reason: npm unpacks such a package before its other dependencies.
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
}
