/**
 * Installs the deb and the rpm in clean roots, then uses a USB drive from there to set up a laptop with nothing
 * installed.
 */
import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  formatSigningKey,
  generateSeed,
  parseVerifier,
  signerFromSeed,
} from '../../electron/engine/base/signed-note/note.ts';
import { VERSION } from '../../electron/engine/base/platform/version.ts';
import { checkBundle } from '../../scripts/bundle-manifest.ts';
import { makePackage } from '../../scripts/package.mjs';
import { CACHE, ROOT } from '../../scripts/places.mjs';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { canMakeRoots, installWithApt, makeCleanRoot, runDemo, type CleanRoot } from './clean-root.ts';

const seed = generateSeed();
const DATA = '/home/kim/.local/share/blackstart';
let deb: string;
let rpm: string;

function makeLaptop(suite: 'bookworm' | 'trixie', more = ''): CleanRoot {
  const root = makeCleanRoot(suite);
  cpSync(deb, root.path('/tmp/blackstart.deb'));
  installWithApt(root, `/tmp/blackstart.deb ${more}`);
  return root;
}

/** Installs with Debian's rpm, so the Fedora library dependency names are not tested. */
function makeLaptopWithRpm(): CleanRoot {
  const root = makeCleanRoot('trixie');
  cpSync(rpm, root.path('/tmp/blackstart.rpm'));
  installWithApt(root, 'rpm libatomic1 libgtk-3-0 libnss3 libasound2 libgbm1 libx11-xcb1');
  root.must('rpm --install --nodeps /tmp/blackstart.rpm', { asRoot: true });
  return root;
}

describe.runIf(canMakeRoots)('the Linux packages', () => {
  beforeAll(async () => {
    const key = join(CACHE, 'test-signing-key');
    writeFileSync(key, formatSigningKey('release.test', seed));
    vi.stubEnv('BLACKSTART_SIGNING_KEY', key);
    const unpacked = await makePackage(['deb', 'rpm']);
    rpm = globSync(join(unpacked, '..', `blackstart-${VERSION}-linux-*.rpm`))[0] ?? 'no package was made';
    deb = globSync(join(unpacked, '..', `blackstart_${VERSION}_*.deb`))[0] ?? 'no package was made';
  });

  describe.each([
    ['the .deb on bookworm', () => makeLaptop('bookworm'), 'apt-get purge -y blackstart'],
    ['the .deb on trixie', () => makeLaptop('trixie'), 'apt-get purge -y blackstart'],
    ['the .rpm on trixie', makeLaptopWithRpm, 'rpm --erase blackstart'],
  ])('%s', (_name, install, removal) => {
    let root: CleanRoot;
    beforeAll(() => {
      root = install();
    });
    afterAll(() => root.remove());

    it('is installed file by file as it was signed', async () => {
      const trusted = parseVerifier(signerFromSeed('release.test', seed).vkey);
      expect(await checkBundle(root.path('/opt/Blackstart'), [trusted])).toEqual([]);
      expect(root.must('stat -c %U:%a /opt/Blackstart/chrome-sandbox')).toBe('root:4755\n');
    });

    it('has the Node that is tested', () => {
      expect(root.must('/opt/Blackstart/resources/runtime/node --version')).toBe(`${process.version}\n`);
    });

    it('lists runnable commands if there is no display', () => {
      expect(root.run('blackstart')).toMatchObject({ status: 2, said: expect.stringContaining('Usage: blackstart ') });
      expect(root.run('blackstart status nothing').said).toContain('run: blackstart ');
    });

    it('runs the demo through to its report offline', () => {
      expect(runDemo(root)).toContain('Demo: rebuild the tea shop');
    });

    it('opens its window in the sandbox offline', () => {
      expect(root.driveWindow()).toContain('A small shop is running');
    });

    it('has a manual page, a menu entry, and completions for three shells', () => {
      installWithApt(root, 'man-db zsh fish desktop-file-utils');
      expect(root.must('MANWIDTH=120 man --warnings blackstart')).toMatch(/^BLACKSTART\(1\)[^]+blackstart kit sign/u);
      expect(root.must('desktop-file-validate /usr/share/applications/blackstart.desktop')).toBe('');
      const bash = `. /usr/share/bash-completion/completions/blackstart; COMP_WORDS=(blackstart kit ro); COMP_CWORD=2; _blackstart; echo $COMPREPLY`;
      expect(root.must(`bash -c '${bash}'`)).toBe('rollback\n');
      expect(root.must(`fish -c 'complete -C "blackstart kit ro"'`)).toMatch(/^rollback\t/u);
      const zsh = `zmodload zsh/zpty; zpty z zsh -f; zpty -w z "autoload compinit; compinit -u"; zpty -wn z "blackstart kit ro\t"; zpty -r z out "*rollback*"; print -r -- $out`;
      expect(root.must(`timeout 60 zsh -fc '${zsh}'`, { env: { TERM: 'dumb' } })).toContain('rollback');
    });

    it('keeps the data when it is uninstalled', () => {
      root.must(removal, { asRoot: true });
      expect(['/opt/Blackstart', '/usr/bin/blackstart'].filter((path) => existsSync(root.path(path)))).toEqual([]);
      expect(existsSync(root.path(`${DATA}/first-drill/journal.sqlite`))).toBe(true);
    });
  });

  describe('on a USB drive', () => {
    let first: CleanRoot;
    const NEWER = '99.0.0';
    const TRUST = '--trust /media/kit/signer.vkey';
    /** A clean root has no keyring, so the key that encrypts the kit's backups is in the credential file. */
    const UNLOCK = '--vault-passphrase-env PASS';
    const env = { PASS: 'four unrelated words here' };

    beforeAll(() => {
      first = makeLaptop('bookworm');
      cpSync(join(ROOT, 'docs', 'examples', 'wiki'), first.path('/tmp/wiki'), { recursive: true });
      first.must('install -d -o kim /media/kit', { asRoot: true });
      writeFileSync(first.path('/tmp/key'), SAMPLE_KEY);
      first.must(
        `blackstart people enroll "Ada Keeper" --role dba --passphrase-env PASS
        blackstart runbook add /tmp/wiki/wiki.runbook.md --sign
        blackstart credentials set blackstart/snapshot-key --in vault --value-file /tmp/key ${UNLOCK}
        blackstart kit pack /media/kit ${UNLOCK} && blackstart kit sign /media/kit`,
        { env },
      );
    });
    afterAll(() => first.remove());

    it('sets up a fresh laptop with the program, runbooks and people', () => {
      const fresh = makeCleanRoot('trixie');
      onTestFinished(() => fresh.remove());
      expect(fresh.must('ldconfig -p')).not.toContain('libatomic');
      cpSync(first.path('/media/kit'), fresh.path('/media/kit'), { recursive: true });
      fresh.must('chmod -R a=rX /media/kit && find /media/kit -type f -exec chmod a-x {} +', { asRoot: true });
      expect(fresh.run('sh /media/kit/install-linux.sh')).toMatchObject({ status: 5 });
      expect(fresh.must(`sh /media/kit/install-linux.sh ${TRUST}`)).toContain('To start it, run: blackstart\n');
      expect(fresh.must('ls -A').split('\n')).toEqual(['.local', '']);
      expect(fresh.must('blackstart --version')).toBe(first.must('blackstart --version'));
      expect(fresh.must('blackstart people list')).toContain('Ada Keeper');
      writeFileSync(fresh.path('/tmp/key'), SAMPLE_KEY);
      fresh.must(`blackstart kit open --secret-file /tmp/key ${UNLOCK}`, { env });
      expect(fresh.must(`blackstart ready wiki-restore ${UNLOCK}`, { env })).toContain('Ready');
      expect(runDemo(fresh)).toContain('Demo: rebuild the tea shop');
      expect(fresh.run('blackstart setup')).toMatchObject({ status: 3, said: expect.stringContaining('libgtk-3') });
      installWithApt(fresh, 'libgtk-3-0 libnss3 libasound2 libgbm1 libx11-xcb1');
      expect(fresh.driveWindow()).toContain('A small shop is running');
    });

    it('tests and installs a newer version, and rolls back with one command', () => {
      // Simulate the next release with the same build and a higher version number.
      first.must('cp -r /opt/Blackstart next');
      for (const file of globSync(first.path('/home/kim/next/resources/program/build/engine/*.mjs')))
        writeFileSync(file, readFileSync(file, 'utf8').replaceAll(`"${VERSION}"`, `"${NEWER}"`));
      first.must(`next/blackstart-cli kit pack /media/kit ${UNLOCK} && blackstart kit sign /media/kit && rm -r next`, {
        env,
      });
      expect(first.must('blackstart kit import /media/kit')).toContain('run: blackstart kit update');
      expect(first.must('blackstart kit update')).toContain(`Blackstart ${NEWER} ran the demo successfully`);
      expect(first.must('blackstart --version')).toMatch(`${NEWER}\nBuild: `);
      expect(first.driveWindow()).toContain('A small shop is running');
      first.must('blackstart kit rollback "It was only a test"');
      expect(first.run('blackstart --version').stdout).toBe(`${VERSION}\n`);
      first.must('blackstart audit-log verify');
    });
  });
});
