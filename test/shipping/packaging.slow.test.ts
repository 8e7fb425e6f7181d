/** Tests the packaged app as shipped, with its fuses set. It is packaged once for all tests in this file. */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getRawHeader } from '@electron/asar';
import { FuseState, FuseV1Options, getCurrentFuseWire } from '@electron/fuses';
import { chromium } from 'playwright';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  formatSigningKey,
  generateSeed,
  parseVerifier,
  signerFromSeed,
} from '../../electron/engine/base/signed-note/note.ts';
import { appLayout } from '../../electron/engine/base/platform/app-layout.ts';
import { ensureElectron } from '../../scripts/electron-runtime.mjs';
import { checkBundle } from '../../scripts/bundle-manifest.ts';
import { makePackage } from '../../scripts/package.mjs';
import { enginePids } from '../support/engine-processes.ts';
import { openPackagedWindow } from '../support/packaged-window.ts';
import { driveDemo } from '../support/drive-demo.ts';
import { TEXTS } from '../support/texts.ts';

const isLinux = process.platform === 'linux';
const layout = appLayout(process.platform);
const canCutNetwork = isLinux && process.getuid?.() === 0;
const home = mkdtempSync(join(tmpdir(), 'blackstart-packaged-'));
let folder: string;

/** A new network namespace has no network at all, so bring up loopback, which an offline laptop still has. */
const CUT = ['unshare', '-n', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** The environment of a brand-new laptop, with no reference to the checkout. */
const BARE = isLinux
  ? { PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin', HOME: home, LANG: 'C.UTF-8' }
  : { ...process.env, HOME: home };

/** Runs the packaged CLI, without network access where the platform allows that. */
function runPackaged(words: string[]): { status: number | null; stdout: string; stderr: string } {
  const program = join(folder, layout.commandLine);
  const [command, ...args] = canCutNetwork ? [...CUT, program, ...words] : [program, ...words];
  return spawnSync(command ?? program, args, {
    encoding: 'utf8',
    cwd: home,
    timeout: 170_000,
    shell: process.platform === 'win32',
    env: BARE,
  });
}

function filesUnder(place: string): string[] {
  return readdirSync(place, { recursive: true, encoding: 'utf8' });
}

const seed = generateSeed();
const signer = signerFromSeed('release.test', seed);

beforeAll(async () => {
  const key = join(home, 'signing-key');
  writeFileSync(key, formatSigningKey(signer.name, seed), { mode: 0o600 });
  process.env['BLACKSTART_SIGNING_KEY'] = key;
  folder = await makePackage();
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

describe.runIf(isLinux)('the package', () => {
  it("bundles Node and only this platform's native modules, and no development files", () => {
    const unpacked = join(folder, 'resources', 'program');
    expect(
      spawnSync(join(folder, 'resources', 'runtime', 'node'), ['--version'], { encoding: 'utf8' }).stdout.trim(),
    ).toBe(process.version);
    const natives = filesUnder(join(unpacked, 'node_modules')).filter((file) => file.endsWith('.node'));
    expect(natives.filter((file) => /darwin|win32|musl|arm64/.test(file))).toEqual([]);
    expect(natives).toEqual(
      expect.arrayContaining([
        expect.stringContaining('better-sqlite3'),
        expect.stringContaining('node-pty'),
        expect.stringContaining('keyring'),
      ]),
    );
    expect(filesUnder(unpacked).filter((file) => /\.tsx?$/.test(file) && !file.endsWith('.d.ts'))).toEqual([]);
    expect(Object.keys(getRawHeader(join(folder, 'resources', 'app.asar')).header.files).sort()).toEqual([
      'build',
      'package.json',
    ]);
    expect(existsSync(join(folder, 'resources', 'default_app.asar'))).toBe(false);
  });

  it('has Electron fuses set so that it cannot be repurposed', async () => {
    const wire = await getCurrentFuseWire(join(folder, 'blackstart'));
    expect(wire[FuseV1Options.RunAsNode]).toBe(FuseState.DISABLE);
    expect(wire[FuseV1Options.EnableNodeOptionsEnvironmentVariable]).toBe(FuseState.DISABLE);
    expect(wire[FuseV1Options.EnableNodeCliInspectArguments]).toBe(FuseState.DISABLE);
    expect(wire[FuseV1Options.GrantFileProtocolExtraPrivileges]).toBe(FuseState.DISABLE);
    expect(wire[FuseV1Options.OnlyLoadAppFromAsar]).toBe(FuseState.ENABLE);
  });

  it('includes the manual, and the specifications that it links to', () => {
    const unpacked = join(folder, 'resources', 'program');
    for (const file of ['README.md', 'SECURITY.md', 'docs/troubleshooting.md', 'docs/dev/spec/system-files.md'])
      expect(existsSync(join(unpacked, file)), file).toBe(true);
  });

  it('is signed per file, so that changed, added and removed files are detected', async () => {
    const trusted = [parseVerifier(signer.vkey)];
    expect(await checkBundle(folder, trusted)).toEqual([]);
    const changed = join(folder, 'resources', 'program', 'build', 'engine', 'blackstart.mjs');
    const size = statSync(changed).size;
    const added = join(folder, 'resources', 'program', 'build', 'engine', 'added.mjs');
    appendFileSync(changed, '\n');
    writeFileSync(added, '');
    expect(await checkBundle(folder, trusted)).toEqual([
      expect.stringMatching(/added\.mjs was added/),
      expect.stringMatching(/blackstart\.mjs was modified/),
    ]);
    truncateSync(changed, size);
    rmSync(added);
    expect(await checkBundle(folder, trusted)).toEqual([]);
    await expect(checkBundle(folder, [parseVerifier(signerFromSeed('somebody', generateSeed()).vkey)])).rejects.toThrow(
      TEXTS.noKnownKey,
    );
  });

  it('has a bill of materials: engine and page libraries, native modules, Node and Electron', async () => {
    const [file = ''] = globSync(join(folder, '..', '*.cdx.json'));
    const names = ['@aws-sdk/client-s3', 'react', 'better-sqlite3', 'node', 'electron'];
    const list = readFileSync(file, 'utf8');
    expect(JSON.parse(list)).toMatchObject({
      bomFormat: 'CycloneDX',
      components: expect.arrayContaining(names.map((name) => expect.objectContaining({ name }))),
    });
    const { version } = await ensureElectron();
    expect(JSON.parse(list).components).toContainEqual(expect.objectContaining({ name: 'electron', version }));
    expect(list).not.toContain('vitest');
  });

  it('includes runbooks signed with its release key', () => {
    const { status, stdout } = runPackaged([
      'runbook',
      'verify',
      join(folder, 'resources', 'program', 'runbooks'),
      '--trust',
      signer.vkey,
      '--json',
      '--data-dir',
      join(home, 'verify'),
    ]);
    expect({ status, ok: JSON.parse(stdout).ok }).toEqual({ status: 0, ok: true });
  });
});

describe('the packaged app', () => {
  it('prints its version on the command line offline', () => {
    const about: unknown = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
    const { status, stdout, stderr } = runPackaged(['--version']);
    expect(stderr).toMatch(/^Build: (?!none).+\n$/u);
    expect(about).toMatchObject({ version: stdout.trim() });
    expect(status).toBe(0);
  });

  it('completes the demo on the command line offline', () => {
    const { status, stdout, stderr } = runPackaged(['demo', '--data-dir', join(home, 'demo')]);
    expect({ status, said: `${stdout}\n${stderr}` }).toMatchObject({
      status: 0,
      said: expect.stringContaining('Recovery time'),
    });
  });

  it('completes the demo in its window, whichever Node the environment specifies', async () => {
    const dataDir = join(home, 'window');
    const asRoot = isLinux && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
    const env = { ...BARE, DISPLAY: process.env['DISPLAY'], BLACKSTART_CHILD_NODE: '/usr/bin/false' };
    const window = await openPackagedWindow(join(folder, layout.window), [...asRoot, `--data-dir=${dataDir}`], env);
    onTestFinished(() => window.close());
    const [page] = (await chromium.connectOverCDP(window.address)).contexts().flatMap((context) => context.pages());
    if (page === undefined) throw new Error(`The app has no page. It said:\n${window.said()}`);

    await driveDemo(page);
    expect(await page.evaluate('[location.origin, typeof require, typeof process].join()')).toBe(
      'app://blackstart,undefined,undefined',
    );
    expect(isLinux ? enginePids(dataDir).length : 1, 'engines in a utility process').toBe(1);
    expect(await page.frameLocator('.shop-page iframe').locator('.yours').innerText()).toContain('Paid');
  }, 300_000);
});
