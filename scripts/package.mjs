// `npm run package [TARGET…]` builds the unpacked application in release/, or the given targets (deb, rpm, AppImage,
// dmg, nsis).
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureBuilt } from './build.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { ROOT, say } from './places.mjs';
import { recordBuild } from './record-build.mjs';
import { stagePackage } from './stage-package.mjs';

/**
 * @param {string[]} targets
 * @returns {Promise<string>} The folder of the unpacked application.
 */
export async function makePackage(targets = []) {
  const out = join(ROOT, 'release', 'shipping');
  await ensureBuilt(['engine', 'renderer']);
  recordBuild();
  await ensureBuilt(['shell'], { out, isShipping: true });
  const runtime = await ensureElectron();
  if (runtime.isStandIn)
    say('the official Electron download is unavailable: this package is for testing only and must not be shipped');
  stagePackage(join(out, 'stage'), join(out, 'shell'));
  const script = fileURLToPath(new URL('./make-package.mjs', import.meta.url));
  // Under a test runner, electron-builder creates hard links instead of copies, which could be modified through the
  // other path.
  const { NODE_OPTIONS: _options, VITEST: _runner, ...env } = process.env;
  const arch = process.arch === 'x64' ? '' : `-${process.arch}`;
  const unpacked = join(
    out,
    'dist',
    { linux: `linux${arch}-unpacked`, darwin: `mac${arch}`, win32: `win${arch}-unpacked` }[process.platform] ?? '',
  );
  const { status } = spawnSync(findNode(), [script, out, unpacked, JSON.stringify(runtime), ...targets], {
    cwd: ROOT,
    stdio: ['ignore', 2, 2],
    env,
  });
  if (status !== 0) throw new Error('electron-builder failed; see the output above');
  return unpacked;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await ensureInstalled();
  say(`the application is in ${await makePackage(process.argv.slice(2))}`);
}
