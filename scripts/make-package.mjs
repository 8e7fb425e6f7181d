// `make-package.mjs OUT UNPACKED RUNTIME-AS-JSON TARGET…` runs electron-builder. package.mjs starts it with the
// toolchain's Node.
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { build, Platform } from 'electron-builder';
import { parse } from 'yaml';
import { parseSigningKey, parseVerifier } from '../electron/engine/base/signed-note/note.ts';
import { appLayout, PROGRAM_FOLDER } from '../electron/engine/base/platform/app-layout.ts';
import { signRunbooks } from '../electron/engine/runbooks/format/manifest.ts';
import { checkBundle, signBundle } from './bundle-manifest.ts';
import { laySystemFiles, makeDeb, makeRpm } from './linux-package.ts';
import { ROOT } from './places.mjs';
import { formatSbom } from './sbom.ts';

const [out, unpacked, runtimeText, ...targets] = process.argv.slice(2);
const runtime = JSON.parse(runtimeText);
const stage = join(out, 'stage');
const extras = join(out, 'extras');
const layout = appLayout(process.platform);
const isWindows = process.platform === 'win32';
const systemFiles = join(out, 'system-files');

/** The CLI needs its own launcher, because the GUI executable cannot run without a display. */
function launcherText() {
  const target = posix.relative(
    posix.dirname(layout.commandLine),
    `${layout.resources}/${PROGRAM_FOLDER}/electron/cli/blackstart`,
  );
  return isWindows
    ? `@"%~dp0${target.replaceAll('/', '\\')}.cmd" %*\r\n`
    : `#!/bin/sh\nexec "$(dirname -- "$(readlink -f -- "$0")")/${target}" "$@"\n`;
}

function layExtras() {
  rmSync(extras, { recursive: true, force: true });
  mkdirSync(join(extras, 'runtime'), { recursive: true });
  cpSync(process.execPath, join(extras, layout.node));
  writeFileSync(join(extras, posix.basename(layout.commandLine)), launcherText(), { mode: 0o755 });
}

/**
 * Loads the release signing key, in the format of Go's note package. Without a key, prints a warning and signs nothing.
 */
function releaseSigner() {
  const file = process.env.BLACKSTART_SIGNING_KEY;
  if (file !== undefined) return parseSigningKey(readFileSync(file, 'utf8'));
  process.stderr.write('this package is not signed: set BLACKSTART_SIGNING_KEY to a signing key file\n');
  return null;
}

/** @param {string} folder */
function removeDefaultApp(folder) {
  for (const file of globSync('**/default_app.asar', { cwd: folder })) rmSync(join(folder, file));
}

function configuration() {
  const config = parse(readFileSync(join(ROOT, 'electron-builder.yml'), 'utf8'));
  const name = posix.basename(layout.commandLine);
  const launcher = [{ from: join(extras, name), to: name }];
  const isInResources = posix.dirname(layout.commandLine) === layout.resources;
  return {
    ...config,
    directories: { buildResources: join(ROOT, config.directories.buildResources), output: join(out, 'dist') },
    electronVersion: runtime.version,
    electronDist: runtime.dist,
    // electron-builder does not remove Electron's default app from a runtime that it did not download itself.
    afterExtract: ({ appOutDir }) => removeDefaultApp(appOutDir),
    extraResources: [
      { from: join(extras, 'runtime'), to: 'runtime' },
      { from: join(stage, 'unpacked'), to: PROGRAM_FOLDER },
      // electron-builder skips node_modules when copying a folder, unless it is listed explicitly.
      { from: join(stage, 'unpacked', 'node_modules'), to: join(PROGRAM_FOLDER, 'node_modules') },
      ...(isInResources ? launcher : []),
    ],
    extraFiles: isInResources ? [] : launcher,
  };
}

if (!existsSync(stage)) throw new Error(`nothing is staged in ${stage}`);
process.stderr.write(`packaging with Electron ${runtime.version} …\n`);
const signer = releaseSigner();
const { version } = JSON.parse(readFileSync(join(stage, 'asar', 'package.json'), 'utf8'));
/** The version is a timestamp, so older runbooks cannot be passed off as newer ones. */
if (signer !== null) signRunbooks(join(stage, 'unpacked', 'runbooks'), [signer], Math.floor(Date.now() / 1000));
layExtras();
// Use the staging folder as the project. In the checkout, electron-builder would collect every dependency again.
const common = { projectDir: join(stage, 'asar'), publish: 'never', config: configuration() };
await build({ ...common, targets: Platform.current().createTarget(['dir']) });
// Sign after all modifications, including fuses. The installers are built from the signed folder.
if (signer !== null)
  process.stderr.write(`signed ${await signBundle(unpacked, [signer], version)} files as ${signer.name}\n`);
writeFileSync(
  join(out, 'dist', `blackstart-${version}-${process.platform}-${process.arch}.cdx.json`),
  formatSbom(stage, runtime.version),
);
if (targets.includes('deb') || targets.includes('rpm')) laySystemFiles(systemFiles, unpacked);
const parts = { unpacked, systemFiles, version, out: join(out, 'dist') };
if (targets.includes('deb')) makeDeb(parts);
if (targets.includes('rpm')) makeRpm(parts);
const others = targets.filter((target) => target !== 'deb' && target !== 'rpm');
// On macOS, electron-builder expects the app bundle rather than its parent folder.
const prepackaged = process.platform === 'darwin' ? join(unpacked, layout.resources, '..', '..') : unpacked;
if (others.length > 0) await build({ ...common, prepackaged, targets: Platform.current().createTarget(others) });
const changes = signer === null || others.length === 0 ? [] : await checkBundle(unpacked, [parseVerifier(signer.vkey)]);
if (changes.length > 0) throw new Error(`the packager modified the signed folder: ${changes.join(' ')}`);
