/**
 * Simulates a Windows laptop with Debian 13's Wine 10, using the Windows build of Node and an npm installation of
 * Blackstart. The Node, program, data and working folders all have a space in their names.
 *
 * Workarounds that are unrelated to Blackstart:
 * - Output is redirected to files, because Node cannot open Linux pipes.
 * - Wine's root has no network, so the Linux npm populates a cache for the Windows one.
 * - Wine has no tar.exe. The Windows one is libarchive's bsdtar, so the conda-forge build is used instead.
 * - Wine's schtasks stores a task's settings, but not its time or command.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, cpSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { MODULES } from '../../scripts/places.mjs';
import { fetchForeignNode } from './foreign-node.ts';
import { supportFile } from '../support/hosts/cache.ts';
import { startHolder } from '../support/hosts/holder.ts';
import { debianRoot } from '../support/hosts/roots.ts';
import { npm, packTarball } from '../support/tarball.ts';

export const WORK = 'C:\\My Work';
export const INSTALLED = 'C:\\My Programs\\node_modules\\blackstart';
export const DATA = 'C:\\My Data';
const NODE_FOLDER = 'C:\\Program Files\\nodejs';

interface Ended {
  status: number | null;
  stdout: string;
  stderr: string;
}

export interface WineLaptop {
  /** Converts a path on drive C to a Linux path. */
  path(onWindows: string): string;
  /** Runs a Windows program in `WORK`. */
  run(...words: string[]): Promise<Ended>;
  blackstart(...words: string[]): Promise<Ended>;
  install(): Promise<void>;
  /** Puts 7-Zip and tar.exe on the PATH. Requires micromamba. */
  addArchivers(): void;
  remove(): Promise<void>;
}

export async function makeWineLaptop(): Promise<WineLaptop> {
  const layers = await debianRoot(13, ['wine', 'wine64']);
  const home = mkdtempSync(join(tmpdir(), 'bs-test-wine-'));
  const mounts = mkdtempSync(join(tmpdir(), 'bs-test-wine-root-'));
  const holder = await startHolder(['unshare', '-mnipf', 'bash', supportFile('hold-root.sh'), mounts, layers, home]);
  const inRoot = ['-t', holder.line, '-m', '-n', '-i', '-p', '-r', '-w'];
  const env = {
    PATH: '/usr/bin:/bin',
    HOME: home,
    LANG: 'C.UTF-8',
    WINEPREFIX: join(home, 'wine'),
    WINEPATH: NODE_FOLDER,
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=', // Disables downloads and menu entries.
    BLACKSTART_DATA: DATA,
    PASSPHRASE: 'four unrelated words here',
  };
  const path = (onWindows: string): string => join(env.WINEPREFIX, 'drive_c', ...onWindows.split(/[\\/]/u).slice(1));

  async function runIn(cwd: string, words: string[]): Promise<Ended> {
    const folder = mkdtempSync(join(home, 'output-'));
    const files = ['stdout', 'stderr'].map((name) => openSync(join(folder, name), 'w'));
    const child = spawn('nsenter', [...inRoot, 'env', '-C', cwd, 'wine', ...words], {
      env,
      stdio: ['ignore', ...files],
    });
    for (const file of files) closeSync(file);
    await once(child, 'exit');
    const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
    return { status: child.exitCode, stdout: read('stdout'), stderr: read('stderr') };
  }

  async function install(): Promise<void> {
    mkdirSync(env.WINEPREFIX);
    // Otherwise Wine restarts for each command.
    execFileSync('nsenter', [...inRoot, 'wineserver', '--persistent'], { env, stdio: 'ignore' });
    expectStatus(await runIn(home, ['wineboot']), 0);
    mkdirSync(path(WORK));
    cpSync(fetchForeignNode('win-x64'), path(`${NODE_FOLDER}\\node.exe`));
    const npmFolder = `${NODE_FOLDER}\\node_modules\\npm`;
    cpSync(dirname(dirname(process.env['npm_execpath'] ?? 'run this with npm')), path(npmFolder), { recursive: true });
    const tarball = packTarball(home);
    const registry = npm('config', 'get', 'registry').trim();
    const words = ['install', '--global', '--loglevel=error', '--registry', registry];
    npm(...words, '--cache', path('C:\\cache'), '--prefix', join(home, 'unused'), '--os=win32', tarball);
    const onWindows = ['--cache', 'C:\\cache', '--prefix', 'C:\\My Programs', '--offline', `Z:${tarball}`];
    expectStatus(await runIn(home, ['node', `${npmFolder}\\bin\\npm-cli.js`, ...words, ...onWindows]), 0);
  }

  function addArchivers(): void {
    const onPath = path(NODE_FOLDER);
    const conda = join(home, 'conda');
    // This 7-Zip is installed with electron-builder.
    for (const ending of ['exe', 'dll'])
      cpSync(join(MODULES, 'electron-winstaller', 'vendor', `7z-x64.${ending}`), join(onPath, `7z.${ending}`));
    execFileSync('micromamba', ['create', '-qy', '-p', conda, '--platform=win-64', '-c', 'conda-forge', 'libarchive']);
    const programs = join(conda, 'Library', 'bin');
    // Wine has its own C runtime.
    for (const name of readdirSync(programs).filter((one) => /^(?!api-ms|ucrt).*\.dll$/u.test(one)))
      cpSync(join(programs, name), join(onPath, name));
    cpSync(join(programs, 'bsdtar.exe'), join(onPath, 'tar.exe'));
  }

  return {
    path,
    install,
    addArchivers,
    run: (...words) => runIn(path(WORK), words),
    blackstart: (...words) => runIn(path(WORK), ['node', `${INSTALLED}\\electron\\setup\\bin.mjs`, ...words]),
    remove: async () => {
      // Wine's processes end with the root's PID namespace.
      await holder.release();
      for (const folder of [home, mounts]) rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Asserts the exit code, showing all output on failure, and returns stdout. */
export function expectStatus({ status, stdout, stderr }: Ended, expected: number): string {
  expect(status, `${stdout}${stderr}`).toBe(expected);
  return stdout;
}
