// What a test file can declare with `// @needs NAME, …`, how each need is detected, and which packages provide it.
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/**
 * @typedef {{programs: string[], packages: string[], isCommon: boolean, isMet?: () => boolean}} Need
 * A fast test may only have common needs. `packages` are Debian packages.
 */

const need = (programs, packages = programs) => ({
  programs: programs.split(' ').filter(Boolean),
  packages: packages.split(' ').filter(Boolean),
  isCommon: false,
});
/** A tool that many machines have. `npm test` uses it if it is installed. */
const common = (programs, packages) => ({ ...need(programs, packages), isCommon: true });

const isLinux = process.platform === 'linux';

/** @type {Record<string, Need>} */
export const NEEDS = {
  gpg: common('gpg', 'gnupg'),
  jq: common('jq'),
  sqlite3: common('sqlite3'),
  zip: common('zip'),
  zstd: common('zstd'),

  '7z': need('7zz', '7zip'),
  age: need('age age-keygen', 'age'),
  aws: need('aws', 'awscli'),
  borg: need('borg', 'borgbackup'),
  busybox: need('busybox', 'busybox'),
  bubblewrap: need('bwrap', 'bubblewrap'),
  cryptsetup: need('cryptsetup', 'cryptsetup-bin'),
  duplicity: need('duplicity'),
  gfshare: need('gfsplit', 'libgfshare-bin'),
  'git-lfs': need('git-lfs'),
  imagemagick: need('convert', 'imagemagick'),
  iproute2: need('ip', 'iproute2'),
  kubectl: need('kubectl', 'kubernetes-client'),
  lz4: need('lz4'),
  paperkey: need('paperkey'),
  perlcritic: need('perlcritic', 'libperl-critic-perl'),
  poppler: need('pdftotext', 'poppler-utils'),
  'qemu-img': need('qemu-img', 'qemu-utils'),
  rclone: need('rclone'),
  registry: need('docker-registry skopeo'),
  restic: need('restic'),
  setcap: need('setcap', 'libcap2-bin'),
  shellcheck: need('shellcheck'),
  skopeo: need('skopeo'),
  ssh: need('ssh', 'openssh-client'),
  ssss: need('ssss-split', 'ssss'),
  strace: need('strace'),
  exfat: need('mount.exfat-fuse', 'exfat-fuse exfatprogs'),
  sudo: need('sudo'),
  xxd: need('xxd'),
  zbar: need('zbarimg', 'zbar-tools'),

  'barman-cloud': need('barman-cloud-backup', 'barman-cli-cloud'),
  ceph: need('ceph-mon ceph-osd radosgw', 'ceph-mon ceph-osd radosgw'),
  conda: need('micromamba', ''),
  etcd: need('etcd etcdctl', 'etcd-server etcd-client'),
  // The programs that run on the hosts are installed in their own roots.
  hosts: {
    ...need('debootstrap ip ssh flock nsenter skopeo micromamba', 'debootstrap iproute2 openssh-client skopeo'),
    isMet: () => process.getuid?.() === 0,
  },
  // Only the programs are used. A rehearsal starts its own daemon.
  docker: need('dockerd docker', 'docker.io'),
  // keytar has no prebuilt binary, so its tests compile it.
  keyring: need(
    'dbus-daemon gnome-keyring-daemon secret-tool pkg-config make g++',
    'dbus gnome-keyring libsecret-tools libsecret-1-dev pkg-config make g++',
  ),
  mariadb: need('mariadbd mariadb mariabackup mydumper', 'mariadb-server-core mariadb-client mariadb-backup mydumper'),
  // Only the program is used, by the rehearsal of a server that has nginx on the host.
  nginx: need('nginx', 'nginx-light'),
  'npm-registry': need(''),
  postgres: need('initdb pgbackrest barman', 'postgresql pgbackrest barman'),
  redis: need('redis-server'),
  root: { ...need(''), isMet: () => process.getuid?.() === 0 },
  sshd: need('sshd ssh busybox', 'openssh-server openssh-client busybox'),
  window: need(
    isLinux ? 'Xvfb' : '',
    'xvfb libgtk-3-0 libnss3 libasound2 libgbm1 libxss1 libatk-bridge2.0-0 libdrm2 libx11-xcb1',
  ),
};

/** Any test may use these without declaring them. */
export const BASE_TOOLS = common(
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
export function missingPrograms({ programs, isCommon }, path = process.env.PATH ?? '') {
  const folders = [...path.split(delimiter), ...(isCommon ? [] : serverFolders())];
  return programs.filter((name) => !folders.some((folder) => existsSync(join(folder, name))));
}

/** Returns the names of the needs that this machine meets. */
export function metNeeds(path = process.env.PATH ?? '') {
  const isMet = (need) => missingPrograms(need, path).length === 0 && (need.isMet?.() ?? true);
  return new Set(Object.keys(NEEDS).filter((name) => isMet(NEEDS[name])));
}

/** Returns the Debian packages for the named needs, by default for all of them. */
export function packagesFor(names = Object.keys(NEEDS)) {
  // These are often installed from their makers' packages, which conflict with Debian's.
  const wanted = names.filter(
    (name) => !['kubectl', 'docker'].includes(name) || missingPrograms(NEEDS[name]).length > 0,
  );
  return [...new Set([BASE_TOOLS, ...wanted.map((name) => NEEDS[name])].flatMap(({ packages }) => packages))];
}
