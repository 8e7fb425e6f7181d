// Stages the package contents: the bundles, the runbooks, the manual, and the native modules for the current platform.
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { OUTSIDE_BUNDLES } from './outside-bundles.mjs';
import { BUILD, MODULES, ROOT } from './places.mjs';

const PLATFORM = `${process.platform}-${process.arch}`;
const ABOUT = ['name', 'productName', 'version', 'description', 'license', 'author', 'homepage'];

function copy(from, to, filter = () => true) {
  mkdirSync(dirname(to), { recursive: true });
  cpSync(from, to, { recursive: true, filter });
}

/** Returns the platform-specific binary packages, such as `@scope/name-linux-x64` and `@scope/name-linux-x64-gnu`. */
function binariesOf(name) {
  const scope = name.startsWith('@') ? name.slice(0, name.indexOf('/')) : null;
  if (scope === null) return [];
  const bare = name.slice(scope.length + 1);
  return readdirSync(join(MODULES, scope))
    .filter((entry) => entry.startsWith(`${bare}-${PLATFORM}`))
    .map((entry) => `${scope}/${entry}`);
}

/** keytar is only included if it could be built on this machine. */
function isBuilt(name) {
  return name !== 'keytar' || existsSync(join(MODULES, 'keytar', 'build', 'Release', 'keytar.node'));
}

/** Excludes sources, headers and binaries for other platforms. */
function isNeeded(path) {
  const inside = path
    .slice(MODULES.length + 1)
    .split(/[\\/]/)
    .join('/');
  if (
    /^better-sqlite3\/(deps|src|binding\.gyp)/.test(inside) ||
    /^keytar\/(src|node_modules|build\/(?!Release))/.test(inside)
  )
    return false;
  const prebuilt = /^better-sqlite3\/prebuilds\/(.+)\.node$/.exec(inside);
  return prebuilt === null || prebuilt[1] === PLATFORM;
}

function stageModules(folder) {
  const present = OUTSIDE_BUNDLES.filter((name) => existsSync(join(MODULES, name)) && isBuilt(name));
  const all = present.flatMap((name) => [name, ...binariesOf(name)]);
  for (const name of all) copy(join(MODULES, name), join(folder, 'node_modules', name), isNeeded);
}

/**
 * Creates two folders: `asar` for Electron, and `unpacked` for plain Node, which cannot read asar archives.
 * @param {string} shell The location of the shell's release bundle.
 */
export function stagePackage(folder, shell) {
  rmSync(folder, { recursive: true, force: true });
  const asar = join(folder, 'asar');
  const unpacked = join(folder, 'unpacked');
  const noStamp = (path) => !path.endsWith('.stamp');
  copy(shell, join(asar, 'build', 'shell'), noStamp);
  copy(join(BUILD, 'renderer'), join(asar, 'build', 'renderer'), noStamp);
  copy(join(BUILD, 'engine'), join(unpacked, 'build', 'engine'), noStamp);
  const launcher = process.platform === 'win32' ? 'blackstart.cmd' : 'blackstart';
  copy(join(ROOT, 'electron', 'cli', launcher), join(unpacked, 'electron', 'cli', launcher));
  for (const part of [
    'runbooks',
    'assets/demo-shop',
    'assets/fonts',
    'assets/report-drawings',
    'assets/icon.svg',
    'LICENSE',
    'README.md',
    'SECURITY.md',
    'CHANGELOG.md',
    'docs',
  ])
    copy(join(ROOT, part), join(unpacked, part));
  stageModules(unpacked);
  const about = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const own = Object.fromEntries(ABOUT.map((key) => [key, about[key]]));
  writeFileSync(join(asar, 'package.json'), `${JSON.stringify({ ...own, main: 'build/shell/main.cjs' }, null, 2)}\n`);
}
