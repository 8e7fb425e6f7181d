/** Mutates what is read of a whole server, running or lost. One invalid value would cost its snapshot or baseline. */
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { ServerStorage } from '../../../electron/contract/server-storage.ts';
import { WholeServer } from '../../../electron/contract/snapshot.ts';
import { listAbsentMounts } from '../../../electron/engine/detection/parts/absent-mounts.ts';
import { FileListing } from '../../../electron/engine/backups/transfer/file-listing.ts';
import { MeasuredServer } from '../../../electron/engine/comparison/host/measured.ts';
import { findRoot } from '../../../electron/engine/features/lost-server/find-root.ts';
import { guessAccounts } from '../../../electron/engine/features/lost-server/guess-accounts.ts';
import { parseOldNetwork } from '../../../electron/engine/features/lost-server/server-copy.ts';
import {
  ACCOUNT_FILES,
  describeAccounts,
  formatTable,
  parseAccounts,
} from '../../../electron/engine/platforms/server/account-files.ts';
import { parseStatus, withDependencies } from '../../../electron/engine/platforms/server/dpkg/database.ts';
import { measureServer, parseFirewall } from '../../../electron/engine/platforms/server/measure/read-state.ts';
import {
  type DiskEntry,
  listDisks,
  ownerOfEntry,
} from '../../../electron/engine/platforms/server/read/disk-listing.ts';
import { parseLayout } from '../../../electron/engine/platforms/server/read/layout.ts';
import { PackageFiles } from '../../../electron/engine/platforms/server/read/package-files.ts';
import { selectMounts } from '../../../electron/engine/platforms/server/read/server-setup.ts';
import { withAnswers } from '../../support/answering-host.ts';
import { damaged, fuzz, fuzzText, type TextParser } from '../../support/fuzz.ts';
import { sampleFile } from '../../support/snapshots.ts';

/** Separates the files or answers in a sample. */
const NEXT = '\f';
const ESCAPES = /\/\.\.(?:\/|$)/u;
const STATUS = `Package: mail
Status: install ok installed
Version: 1:3.7~rc1-2
Depends: libc6 (>= 2.36) | musl
Provides: mta (= 1)
Conflicts: mta
Conffiles:
 /etc/mail.cf ${'a'.repeat(32)}

Package: libc6
Multi-Arch: same
Architecture: amd64
Source: glibc (2.36)
Version: 2.36-9
`;
const LISTING =
  'd 755:0:0:1790000000.5 2 4096 8 1790000000.5 /srv\0f 644:33:33:1790000000.5 1 12 8 -1.25 /srv/a b\n\0end\0';
const STATE = {
  login: 'interface eth0\nlogin root\n',
  nftables: '',
  iptables: '',
  accounts: 'kim 1 sudo\n',
  packages: 'installed mail 3.7\n',
  units: 'enabled web.service\nstate web.service active\n',
  mounts: 'fstab nas:/a /mnt/a nfs rw\nmounted nas:/a /mnt/a nfs4\n',
  kernel: 'vm.swappiness 10\n',
  ssh: 'port 22\nsetenv A=1\n',
  ports: 'tcp 5 00000000:0050\nholder 5 7\ncgroup 7 /system.slice/web.service\nprogram 7 web\n',
};

const accountFiles = (texts: readonly string[]) =>
  ACCOUNT_FILES.map((name, index) => sampleFile(`/etc/${name}`, texts[index] ?? ''));

async function readListing(compressed: Buffer): Promise<DiskEntry[]> {
  const entries: DiskEntry[] = [];
  await withAnswers({ disk_listing: compressed }, (host) => listDisks(host, [], (entry) => entries.push(entry)));
  return entries;
}

it.each<TextParser>([
  {
    name: "dpkg's status",
    sample: STATUS,
    finds: '"id":"mail"',
    read(text) {
      const packages = parseStatus(text);
      // An id becomes a file name, and an argument of dpkg.
      for (const { id } of packages) expect(id).toMatch(/^\w[\w.+:-]*$/u);
      return [...withDependencies(packages, packages)];
    },
  },
  {
    name: "dpkg's list of files",
    sample: ['==> ./mail.list <==\n/bin/a\n==> ./mail.md5sums <==\n/bin/a\n', '/bin/a\n/bin/a.old\n:\n'].join(NEXT),
    finds: '"id":"mail"',
    read(text) {
      const [lists = '', diversions = ''] = text.split(NEXT);
      const changed = '??5?????? c /etc/mail.cf\n';
      const files = new PackageFiles({ status: STATUS, diversions, lists, changed, merged: ['/bin'] });
      // An unchanged file is stored unencrypted.
      expect(
        files.isUnchanged({ path: '/etc/mail.cf', type: 'f', stamp: '', size: 1, modified: 0, diskBytes: 0 }),
      ).toBe(false);
      return files.ownerOf('/usr/bin/a.old');
    },
  },
  {
    name: 'a table of accounts',
    sample: [
      'sudo:!::kim\n',
      'root:x:0:\nsudo:x:27:kim\n',
      'kim:$y$a:1::::::\n',
      'root:x:0:0::/root:/bin/sh\nkim:x:1000:27:Kim Lee:/home/kim:/bin/sh\n',
    ].join(NEXT),
    finds: 'kim:x:1000:27:',
    regressions: [
      ['1000', 'x'],
      ['27:kim', '-1:kim'],
      [':27:Kim', '\n'],
      [' Lee', '\rLee'],
    ],
    read(text) {
      const files = accountFiles(text.split(NEXT));
      WholeServer.shape.accounts.parse(describeAccounts(files).accounts);
      WholeServer.shape.groups.parse(describeAccounts(files).groups);
      const tables = parseAccounts(files);
      return ACCOUNT_FILES.map((name) => formatTable(tables[name]).toString());
    },
  },
  {
    name: 'the listing of the disks',
    sample: LISTING,
    finds: '"modified":-1,"diskBytes":4096',
    regressions: [
      [' 12 ', ' x '],
      ['644', ''],
      ['/srv/', '/srv/../'],
    ],
    refusals: [EngineError],
    async read(text) {
      const entries = await readListing(gzipSync(text));
      for (const { path } of entries) expect(path).not.toMatch(ESCAPES);
      return entries.map((entry) => [entry, ownerOfEntry(entry)]);
    },
  },
  {
    name: 'the layout of the disks',
    sample:
      'mount 1 0 8:1 / / rw - ext4 /dev/sda1 rw\nmount 4 1 0:9 / /mnt/a\\040b rw shared:1 - nfs4 nas:/a rw\nused 100 /\nswap /swap\nengine /srv/docker\nsnap /snap/lxd\nmachine a.xml\n',
    finds: '"usedBytes":100',
    regressions: [
      ['100 ', ''],
      ['100', '9'.repeat(20)],
    ],
    read(text) {
      const layout = parseLayout(text);
      ServerStorage.shape.used_bytes.parse(layout.usedBytes);
      return layout;
    },
  },
  {
    name: 'a firewall',
    sample: [
      'table inet own {\n\tset bans {\n\t\tflags timeout\n\t\telements = { 192.0.2.1,\n\t\t\t192.0.2.2 }\n\t}\n\tchain input {\n\t\ttcp dport 22 accept comment "a \\" b"\n\t}\n}\n',
      'family ip\n*filter\n:INPUT DROP [0:0]\n-A INPUT -m comment --comment web -j ACCEPT\n-A FORWARD -o docker0 -j DOCKER\n',
    ].join(NEXT),
    finds: '["tcp dport 22 accept"]',
    read(text) {
      const [nftables = '', iptables = ''] = text.split(NEXT);
      return parseFirewall(nftables, iptables);
    },
  },
  {
    name: "a server's state",
    sample: Object.values(STATE).join(NEXT),
    finds: '"port":80,"unit":"web.service"',
    async read(text) {
      const parts = text.split(NEXT);
      const answers = Object.fromEntries(
        Object.keys(STATE).map((name, index) => [`state_${name}`, parts[index] ?? '']),
      );
      return MeasuredServer.parse(
        await withAnswers(answers, (host) =>
          measureServer(host, { key: Buffer.alloc(32), site: 'live', deployment: {} }),
        ),
      );
    },
  },
  {
    name: 'a table of mounts',
    sample: [
      'UUID=1 /a\\040b ext4 rw 0 1\n/data /var/www none bind\n',
      'mp0: tank:a,mp=/srv,backup=0\nlxc.mount.entry: /a mnt/a none bind\n[old]\n',
    ].join(NEXT),
    finds: '{"path":"/a b","source":"UUID=1"}',
    read(text) {
      const [fstab = '', pctConf] = text.split(NEXT);
      const absent = listAbsentMounts({ fstab, pctConf }, () => false);
      for (const { path } of absent) expect(path).not.toMatch(ESCAPES);
      for (const line of selectMounts(fstab)) expect(line).toContain('nofail');
      return absent;
    },
  },
  {
    name: "a lost server's list of paths",
    sample: 'a/etc/passwd a/etc/shadow a/var/lib/dpkg/status a/lib/systemd/systemd a/var/b/etc/passwd',
    finds: '"/staged/a/"',
    refusals: [EngineError],
    read(text) {
      const listing = new FileListing();
      // A restore refuses the other names.
      for (const name of text.split(' ').filter((one) => !one.includes('..')))
        listing.add({ name, type: 'file', target: '', size: 1, stored: 1, mtimeMs: 0 }, 0);
      const root = findRoot({ folder: '/staged', paths: listing.paths, dumps: [] });
      expect(root.paths.has('etc/shadow')).toBe(true);
      return root.folder;
    },
  },
  {
    name: "a lost server's network",
    sample: [
      'shop\n',
      '192.0.2.3 shop # a\n',
      'iface ens3 inet static\n  address 192.0.2.1\naddresses: ["192.0.2.2/24"]\n',
    ].join(NEXT),
    finds: '["192.0.2.1","192.0.2.2","192.0.2.3"]',
    read(text) {
      const [hostname = '', hosts = '', network = ''] = text.split(NEXT);
      const found = parseOldNetwork({ hostname, hosts, network });
      for (const argument of [found.name, found.interface, ...found.addresses])
        expect(argument).toMatch(/^\w[\w.-]*$/u);
      return found;
    },
  },
  {
    name: "a lost server's database login",
    sample: 'database: shop\nuser: kim\npassword: "a\\"b"\nenv:\n- URL=mysql://ann:p%40@db/shop\n',
    finds: '"password":"p@"',
    read(text) {
      const accounts = ['/a.yml', '/a.php'].flatMap((path) => guessAccounts(path, text, ['shop']));
      for (const { user } of accounts) expect(user).toMatch(/^[\w.-]+$/u);
      return accounts;
    },
  },
])('$name gives usable values', fuzzText);

it('a corrupt or truncated listing of the disks is refused', async () => {
  const compressed = gzipSync(LISTING, { level: 0 });
  const intact = await readListing(compressed);
  await fuzz(damaged(compressed), { rounds: 50, refusals: [EngineError] }, async (bytes) =>
    expect(await readListing(bytes)).toEqual(intact),
  );
});

it('the used space is unknown if df prints nothing', () =>
  expect(parseLayout('mount 1 0 8:1 / / rw - ext4 /dev/sda1 rw\n').usedBytes).toBeNull());

it.each([
  ['curlftpfs#ftp://kim:hush@nas.invalid/a', 'nas.invalid/a'],
  [':s3,secret_access_key=hush:a', 'a remote server'],
  ['/pool/@home', '/pool/@home'],
])('the absent mount %s is named without credentials', (written, source) =>
  expect(listAbsentMounts({ fstab: `${written} /mnt/a fuse rw` }, () => false)).toEqual([{ path: '/mnt/a', source }]),
);
