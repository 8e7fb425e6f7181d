/**
 * Builds the .deb and .rpm packages, which contain the same files. This uses dpkg-deb and rpmbuild directly, because
 * electron-builder would download an extra tool and put the GUI on PATH instead of the CLI.
 */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { listFiles } from '../electron/engine/base/files/file-access.ts';
import { appLayout } from '../electron/engine/base/platform/app-layout.ts';
import { desktopEntry } from '../electron/engine/data-folder/installation/first-install.ts';
import { ROOT } from './places.mjs';

const PLACE = '/opt/Blackstart';
const { commandLine } = appLayout('linux');

/**
 * Debian 13 and Ubuntu 24.04 add a t64 suffix to some names. On those systems, the old ALSA name can also resolve to an
 * emulation library.
 */
const DEPENDS = [
  ...['libasound2', 'libgtk-3-0', 'libatk-bridge2.0-0'].map((name) => `${name}t64 | ${name}`),
  'libnss3',
  'libgbm1',
  'libxss1',
  'libdrm2',
  'libx11-xcb1',
  'libstdc++6',
  'libatomic1',
];
/** Ubuntu's AppArmor lets Podman create a rehearsal's user namespaces. A profile for our scripts would let any program. */
const FOR_REHEARSALS = ['curl', 'dbus-user-session', 'iproute2', 'podman', 'uidmap'];
const RECOMMENDS = ['age', 'bubblewrap', 'openssh-client', 'openssl', 'postgresql-client', ...FOR_REHEARSALS];
const RPM_REQUIRES = [
  'gtk3',
  'nss',
  'alsa-lib',
  'mesa-libgbm',
  'libXScrnSaver',
  'at-spi2-atk',
  'libdrm',
  'libX11-xcb',
  'libatomic',
];
const SUMMARY = 'offline recovery console';
const DESCRIPTION = [
  'Tests that backups can be restored, guides and times a recovery, and keeps',
  'an audit log that can be verified independently. Works without a network.',
];

interface PackageParts {
  unpacked: string;
  systemFiles: string;
  version: string;
  /** Output folder. */
  out: string;
}

export function laySystemFiles(folder: string, unpacked: string): void {
  // Use a separate HOME, because the CLI might delegate to another version installed in the real one.
  const env = { PATH: process.env['PATH'], HOME: folder };
  const printed = (...words: string[]): Buffer => execFileSync(join(unpacked, commandLine), words, { env });
  const files = {
    'man/man1/blackstart.1.gz': gzipSync(printed('manual'), { level: 9 }),
    'bash-completion/completions/blackstart': printed('completion', 'bash'),
    'zsh/vendor-completions/_blackstart': printed('completion', 'zsh'),
    'fish/vendor_completions.d/blackstart.fish': printed('completion', 'fish'),
    'applications/blackstart.desktop': desktopEntry('blackstart', 'blackstart'),
    'icons/hicolor/scalable/apps/blackstart.svg': readFileSync(join(ROOT, 'assets', 'icon.svg')),
    'doc/blackstart/copyright': readFileSync(join(ROOT, 'LICENSE')),
  };
  rmSync(folder, { recursive: true, force: true });
  for (const [path, content] of Object.entries(files)) {
    const file = join(folder, 'usr', 'share', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  mkdirSync(join(folder, 'usr', 'bin'));
  symlinkSync(`${PLACE}/${commandLine}`, join(folder, 'usr', 'bin', 'blackstart'));
}

/**
 * Creates the installed file tree. Neither package has maintainer scripts, so nothing runs as root and removal does not
 * touch home folders.
 */
function layRoot(root: string, from: PackageParts): void {
  rmSync(root, { recursive: true, force: true });
  cpSync(from.systemFiles, root, { recursive: true, verbatimSymlinks: true });
  cpSync(from.unpacked, join(root, PLACE), { recursive: true, verbatimSymlinks: true });
  makeReadableForAll(root);
  // Chromium's sandbox needs setuid where user namespaces are restricted.
  chmodSync(join(root, PLACE, 'chrome-sandbox'), 0o4755);
}

export function makeDeb(from: PackageParts): void {
  const root = join(from.out, 'deb-root');
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  layRoot(root, from);
  const kibibytes = listFiles(root).reduce((sum, { size }) => sum + Math.ceil(size / 1024), 0);
  mkdirSync(join(root, 'DEBIAN'));
  writeFileSync(
    join(root, 'DEBIAN', 'control'),
    `Package: blackstart
Version: ${from.version.replace('-', '~')}
Architecture: ${architecture}
Maintainer: The Blackstart authors <maintainers@blackstart.invalid>
Installed-Size: ${kibibytes}
Depends: ${DEPENDS.join(', ')}
Recommends: ${RECOMMENDS.join(', ')}
Section: admin
Priority: optional
Description: ${[SUMMARY, ...DESCRIPTION].join('\n ')}
`,
  );
  makeReadableForAll(join(root, 'DEBIAN'));
  const file = join(from.out, `blackstart_${from.version}_${architecture}.deb`);
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zzstd', '--build', root, file], { stdio: ['ignore', 2, 2] });
  rmSync(root, { recursive: true });
}

export function makeRpm(from: PackageParts): void {
  const work = join(from.out, 'rpm-work');
  const systemFiles = listFiles(from.systemFiles).map(({ path }) => `/${relative(from.systemFiles, path)}`);
  layRoot(join(work, 'root'), from);
  writeFileSync(
    join(work, 'blackstart.spec'),
    `Name: blackstart
Version: ${from.version.replace('-', '~')}
Release: 1
Summary: ${SUMMARY}
License: Apache-2.0
AutoReqProv: no
Requires: ${RPM_REQUIRES.join(', ')}

%description
${DESCRIPTION.join('\n')}

%install
cp -al "%{_topdir}/root/." "%{buildroot}"

%files
%defattr(-,root,root,-)
${PLACE}
/usr/bin/blackstart
${systemFiles.join('\n')}
`,
  );
  const macros = {
    _topdir: work,
    _dbpath: join(work, 'database'),
    _rpmdir: from.out,
    _rpmfilename: `blackstart-${from.version}-linux-%%{ARCH}.rpm`,
    _binary_payload: 'w3.zstdio',
    // Build ids would conflict with those of other Electron applications.
    _build_id_links: 'none',
    // The files are signed, so they must not be stripped or rewritten.
    __spec_install_post: '%{nil}',
    debug_package: '%{nil}',
  };
  const defines = Object.entries(macros).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  execFileSync('rpmbuild', ['-bb', '--quiet', ...defines, join(work, 'blackstart.spec')], { stdio: ['ignore', 2, 2] });
  rmSync(work, { recursive: true });
}

/** Normalises permissions, regardless of the builder's umask. */
function makeReadableForAll(root: string): void {
  for (const name of ['', ...readdirSync(root, { recursive: true, encoding: 'utf8' })]) {
    const state = lstatSync(join(root, name));
    if (!state.isSymbolicLink()) chmodSync(join(root, name), (state.mode & 0o100) === 0 ? 0o644 : 0o755);
  }
}
