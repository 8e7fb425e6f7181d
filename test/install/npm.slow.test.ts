/**
 * Tests `npm install -g` from the tarball and from a git URL, in a clean root, as an unprivileged user with an empty
 * home folder.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { VERSION } from '../../electron/engine/base/platform/version.ts';
import { ensureElectron } from '../../scripts/electron-runtime.mjs';
import { ROOT } from '../../scripts/places.mjs';
import { npm, packTarball } from '../support/tarball.ts';
import { canMakeRoots, installWithApt, makeCleanRoot, runDemo, type CleanRoot } from './clean-root.ts';

const git = (...words: string[]): string => execFileSync('git', words, { cwd: ROOT, encoding: 'utf8' });
const ELECTRON = { ELECTRON_OVERRIDE_DIST_PATH: '/opt/electron' };

/** Creates a repository from the current working tree, including uncommitted changes. */
function makeRepository(folder: string): void {
  for (const file of git('ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0'))
    if (file !== '' && existsSync(join(ROOT, file))) cpSync(join(ROOT, file), join(folder, file));
  git('-C', folder, 'init', '--quiet');
  git('-C', folder, 'add', '--all');
  git('-C', folder, '-c', 'user.name=Test', '-c', 'user.email=test@example.invalid', 'commit', '--quiet', '-m', 'All');
}

describe.runIf(canMakeRoots)('installed with npm', () => {
  let root: CleanRoot;

  beforeAll(async () => {
    root = makeCleanRoot('bookworm');
    installWithApt(root, 'git libatomic1 libgtk-3-0 libnss3 libasound2 libgbm1 libx11-xcb1');
    // Use the host's Node and npm. The root has no compiler.
    cpSync(process.env['npm_node_execpath'] ?? process.execPath, root.path('/usr/local/bin/node'), {
      dereference: true,
    });
    cpSync(dirname(dirname(process.env['npm_execpath'] ?? 'run this with npm')), root.path('/usr/local/lib/npm'), {
      recursive: true,
    });
    symlinkSync('../lib/npm/bin/npm-cli.js', root.path('/usr/local/bin/npm'));
    cpSync((await ensureElectron()).dist, root.path('/opt/electron'), { recursive: true });
    mkdirSync(root.path('/srv/clone'));
    makeRepository(root.path('/srv/clone'));
    packTarball(root.path('/srv'));
    root.must('chown -R kim /srv && chmod -R a+rX /opt/electron', { asRoot: true });
  });
  afterAll(() => root.remove());

  describe.each([`/srv/blackstart-${VERSION}.tgz`, 'git+file:///srv/clone'])('from %s', (address) => {
    beforeAll(() => {
      root.must('find . -mindepth 1 -delete');
      const env = { npm_config_registry: npm('config', 'get', 'registry').trim() };
      root.must(`npm install -g --prefix ~/.local ${address} && rm -rf .npm`, { withNetwork: true, env });
    });

    it('contains the build output and the manual, but no sources or tests', () => {
      const files = globSync('**', { cwd: root.path('/home/kim/.local/lib/node_modules/blackstart') });
      expect(files).toContain('build/renderer/index.html');
      expect(files).toEqual(expect.arrayContaining(['README.md', 'SECURITY.md', 'docs/pictures/home.png']));
      expect(root.must('blackstart help host-key')).toContain('ssh-keygen -lf');
      expect(
        files.filter((file) => /^(?:test|renderer)\b|^(?!node_modules).*\.tsx?$|^node_modules\/keytar/u.test(file)),
      ).toEqual([]);
    });

    it('names its commit', () => expect(root.must('blackstart --version')).toMatch(/^Build: [\da-f]{7,} /mu));

    it('lists runnable commands if there is no display', () => {
      expect(root.run('blackstart')).toMatchObject({ status: 2, said: expect.stringContaining('Usage: blackstart ') });
      expect(root.run('blackstart status nothing').said).toContain('run: blackstart ');
    });

    it('runs the demo through to its report offline, without Electron', () => {
      expect(runDemo(root)).toContain('Demo: rebuild the tea shop');
    });

    it('says that it has no window yet, and how to get one', () => {
      for (const command of ['kit status', 'ready /srv/clone/docs/examples/wiki/wiki.runbook.md'])
        expect(root.run(`blackstart ${command}`).stdout).toContain('window is not installed yet');
      expect(root.run('blackstart setup')).toMatchObject({ status: 3, said: expect.stringContaining('--from FOLDER') });
    });

    it('opens its window without arguments, once it has Electron', () => {
      const env = { ...ELECTRON, DISPLAY: process.env['DISPLAY'] ?? '', BLACKSTART_DATA: '/home/kim/by-window' };
      root.must(
        'blackstart & for i in $(seq 120); do [ -f by-window/journal.sqlite ] && break; sleep 0.5; done; kill $!; wait',
        { env },
      );
      expect(existsSync(root.path('/home/kim/by-window/journal.sqlite'))).toBe(true);
      expect(root.driveWindow(ELECTRON)).toContain('A small shop is running');
      expect(root.run('blackstart kit status', { env }).stdout).not.toContain('window is not installed yet');
    });
  });

  it('is packed onto a USB drive with Node, for a laptop without it', () => {
    root.must('blackstart kit pack kit && blackstart kit sign kit', { env: ELECTRON });
    root.must('rm -r /usr/local/bin/node /opt/electron /home/kim/.local', { asRoot: true });
    root.must('dpkg --purge libatomic1', { asRoot: true });
    root.must('sh kit/install-linux.sh --trust kit/signer.vkey');
    expect(root.driveWindow()).toContain('A small shop is running');
  });
});
