// What a test file can declare with `// @needs NAME, …`, how each need is detected, and which packages provide it.
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/**
 * @typedef {{programs: string[], packages: string[], isBasic: boolean, isMet?: () => boolean}} Need
 * `npm test` runs a file only if all its needs are basic and met. `packages` are Debian packages.
 */

/** A small program. `npm test` uses it if it is installed. */
const program = (programs, packages = programs) => ({
  programs: programs.split(' '),
  packages: packages.split(' '),
  isBasic: true,
});
/** A server, a download or a privilege. These are left to `npm run test:all`. */
const heavy = (programs, packages, isMet) => ({
  programs: programs.split(' ').filter(Boolean),
  packages: packages.split(' ').filter(Boolean),
  isBasic: false,
  isMet,
});

const isLinux = process.platform === 'linux';

/** @type {Record<string, Need>} */
export const NEEDS = {
  '7z': program('7zz', '7zip'),
  age: program('age age-keygen', 'age'),
  borg: program('borg', 'borgbackup'),
  bubblewrap: program('bwrap', 'bubblewrap'),
  cryptsetup: program('cryptsetup', 'cryptsetup-bin'),
  duplicity: program('duplicity'),
  gfshare: program('gfsplit', 'libgfshare-bin'),
  'git-lfs': program('git-lfs'),
  gpg: program('gpg', 'gnupg'),
  imagemagick: program('convert', 'imagemagick'),
  iproute2: program('ip', 'iproute2'),
  jq: program('jq'),
  kubectl: program('kubectl', 'kubernetes-client'),
  lz4: program('lz4'),
  paperkey: program('paperkey'),
  poppler: program('pdftotext', 'poppler-utils'),
  'qemu-img': program('qemu-img', 'qemu-utils'),
  rclone: program('rclone'),
  restic: program('restic'),
  skopeo: program('skopeo'),
  sqlite3: program('sqlite3'),
  ssh: program('ssh', 'openssh-client'),
  ssss: program('ssss-split', 'ssss'),
  strace: program('strace'),
  xxd: program('xxd'),
  zbar: program('zbarimg', 'zbar-tools'),
  zip: program('zip'),
  zstd: program('zstd'),

  ceph: heavy('ceph-mon ceph-osd radosgw', 'ceph-mon ceph-osd radosgw'),
  conda: heavy('micromamba', ''),
  etcd: heavy('etcd etcdctl', 'etcd-server etcd-client'),
  // keytar has no prebuilt binary, so its tests compile it.
  keyring: heavy(
    'dbus-daemon gnome-keyring-daemon secret-tool pkg-config make g++',
    'dbus gnome-keyring libsecret-tools libsecret-1-dev pkg-config make g++',
  ),
  mariadb: heavy('mariadbd mariadb mariabackup mydumper', 'mariadb-server-core mariadb-client mariadb-backup mydumper'),
  'npm-registry': heavy('', ''),
  postgres: heavy('initdb pgbackrest barman', 'postgresql pgbackrest barman'),
  redis: heavy('redis-server', 'redis-server'),
  root: heavy('', '', () => process.getuid?.() === 0),
  sshd: heavy('sshd ssh busybox', 'openssh-server openssh-client busybox'),
  window: heavy(
    isLinux ? 'Xvfb' : '',
    'xvfb libgtk-3-0 libnss3 libasound2 libgbm1 libxss1 libatk-bridge2.0-0 libdrm2 libx11-xcb1',
  ),
};

/** Any test may use these without declaring them. */
export const COMMON_TOOLS = program(
  'git openssl python3 perl curl tar gzip xz bzip2',
  'git openssl python3 curl xz-utils bzip2',
);

/** Debian installs servers outside a normal user's PATH. */
function serverFolders() {
  const postgres = '/usr/lib/postgresql';
  const versions = existsSync(postgres) ? readdirSync(postgres) : [];
  return ['/usr/sbin', ...versions.map((version) => join(postgres, version, 'bin'))];
}

/**
 * Returns the programs of a need that are not installed.
 * @param {Need} need
 */
export function missingPrograms({ programs, isBasic }, path = process.env.PATH ?? '') {
  const folders = [...path.split(delimiter), ...(isBasic ? [] : serverFolders())];
  return programs.filter((name) => !folders.some((folder) => existsSync(join(folder, name))));
}

/** Returns the names of the needs that this machine meets. */
export function metNeeds(path = process.env.PATH ?? '') {
  const isMet = (need) => missingPrograms(need, path).length === 0 && (need.isMet?.() ?? true);
  return new Set(Object.keys(NEEDS).filter((name) => isMet(NEEDS[name])));
}

/** Returns the Debian packages for the named needs, by default for all of them. */
export function packagesFor(names = Object.keys(NEEDS)) {
  // kubectl is often installed from another source, at the same path as the Debian package.
  const wanted = names.filter((name) => name !== 'kubectl' || missingPrograms(NEEDS.kubectl).length > 0);
  return [...new Set([COMMON_TOOLS, ...wanted.map((name) => NEEDS[name])].flatMap(({ packages }) => packages))];
}
