/** The files are real. The mount table is a text, because a test cannot mount a NAS or plug in a drive. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseMountTable } from '../../../../electron/engine/base/files/mount-table.ts';
import { fillRunbook } from '../../../../electron/engine/features/status/filled-runbook.ts';
import { findSinglePoints } from '../../../../electron/engine/features/status/single-points.ts';
import { runbookText, systemText } from '../../../support/system-folder.ts';
import { toSinglePoints } from '../../../../electron/contract/single-points.ts';
import { describeFinding, type Finding } from '../../../../electron/contract/findings.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'single-points-')));
afterAll(() => rmSync(root, { recursive: true }));
for (const folder of ['local', 'usb drive', 'partition', 'unmounted']) mkdirSync(join(root, folder));
for (const folder of ['local', 'usb drive', 'partition']) writeFileSync(join(root, folder, 'db-1.dump'), 'data');
writeFileSync(join(root, 'unmounted', 'NOT_MOUNTED'), '');
symlinkSync('nas/shop', join(root, 'link'));
symlinkSync('loop', join(root, 'loop'));

const mounts = parseMountTable(`22 1 259:2 / / rw shared:1 - ext4 /dev/nvme0n1p2 rw
23 22 259:3 / ${root}/partition rw - ext4 /dev/nvme0n1p3 rw
24 22 8:1 / ${root}/usb\\040drive rw shared:5 - exfat /dev/sda1 rw
25 22 0:40 / ${root}/nas rw - autofs systemd-1 rw
26 25 0:41 / ${root}/nas rw - nfs4 nas.example:/volume1 rw
27 22 0:42 / ${root}/smb rw - cifs //NAS.example/backups rw
28 22 0:43 / ${root}/server rw - fuse.sshfs root@srv1.example:/var/backups rw
29 22 0:44 / ${root}/asleep rw - autofs systemd-1 rw
`);

function pointsOf(backups: object[], more: object = {}, system = 'shop'): Finding[] {
  const file = systemText({
    system,
    places: { server: { ssh: 'root@srv1.example' }, data: { folder: '/srv/shop', on: 'server' } },
    backups: Object.fromEntries(backups.map((backup, index) => [`b${index}`, backup])),
    ...more,
  });
  const steps = backups.map((_, index) => ({ id: `r${index}`, kind: 'restore', backup: `b${index}`, on: 'data' }));
  const text = Buffer.from(runbookText('restore', steps, { system }));
  const read = (name: string) => (name === 'system.yaml' ? Buffer.from(file) : null);
  const { runbook, findings } = parseRunbook(text, join(root, 'restore.runbook.md'), read);
  const known = {
    mounts,
    escrowed: [
      {
        key: 'shared',
        paper: null,
        faults: [],
        failure: null,
        judge: () => ({ hasOpened: false, isOutdated: false, isOnLaptop: false }),
      },
    ],
    isInKeychain: () => true,
    keptOf: () => [],
  };
  return findSinglePoints([fillRunbook(runbook ?? expect.fail(JSON.stringify(findings)), root)], known, NAMES);
}

const NAMES = {
  ofProduction: ['srv1', '192.0.2.10'],
  storeAddresses: new Map([
    ['files.example', '192.0.2.10'],
    ['nas.example', '192.0.2.20'],
  ]),
};
const LAPTOP = ['backups-on-laptop this laptop'];
const HOST = ['backups-on-production-host srv1.example'];
const NAS = ['backups-in-one-place nas.example'];

it.each<[object[], string[]]>([
  [[{ at: 'local/db-*.dump' }], LAPTOP],
  [[{ at: 'partition', or_at: 'local' }], LAPTOP],
  [[{ at: 'local', or_at: 'usb drive' }], []],
  [[{ at: 'usb drive/*.dump' }], [`backups-in-one-place the file system mounted at ${root}/usb drive`]],
  [[{ at: 'nas/db-*.dump' }, { at: 'smb/files' }], NAS],
  [[{ at: 'link/db-*.dump' }], NAS],
  [[{ at: 'nas/db', or_at: 'smb/db' }], NAS],
  [[{ at: 'nas/db' }, { at: 's3://files' }], []],
  [[{ at: 's3://backups/db' }, { at: 's3://backups/files' }], ['backups-in-one-place s3://backups']],
  [[{ at: 'server/db-*.dump' }], HOST],
  [[{ at: 'sftp://backup@192.0.2.10/db' }], HOST],
  [[{ at: 'sftp://backup@files.example/db' }], HOST],
  [[{ at: 'sftp://backup@192.0.2.10:2222/db' }], ['backups-in-one-place 192.0.2.10:2222']],
  [[{ at: 'nas/db', or_at: 'sftp://backup@192.0.2.20/db' }], NAS],
  [[{ at: 'sftp://backup@srv1.example/db', or_at: 'server/db' }], HOST],
  [[{ at: 's3://backups', endpoint: 'https://srv1.example:9000' }], HOST],
  [[{ at: 'sftp://srv1.example/db', or_at: 's3://offsite' }], []],
  [[{ at: 'sftp://srv1.example:2222/db' }], ['backups-in-one-place srv1.example:2222']],
  [
    [{ at: 'local' }, { at: 'server/db' }, { at: 'nas/db' }],
    [...HOST, ...LAPTOP],
  ],
  [[{ at: 'unmounted/db-*.dump' }], []],
  [[{ at: 'asleep/db' }], []],
  [[{ at: 'loop' }], []],
  [[{ at: 'local', or_at: 'missing' }], []],
  [[{ at: 'nas/db' }, { at: 'missing' }], []],
])('%j gives %j', (backups, expected) => {
  expect(pointsOf(backups).map(({ code, subject }) => `${code} ${subject}`)).toEqual(expected);
});

it('reports a key that only this laptop has, and not one on a drive or in escrow', () => {
  const secrets = {
    stored: { sources: [{ keychain: 'stored' }, 'prompt'] },
    file: { sources: [{ file: 'local/db-1.dump' }] },
    drive: { sources: [{ file: 'usb drive/db-1.dump' }] },
    shared: { sources: [{ keychain: 'shared' }, { escrow: 'shared' }] },
  };
  expect(pointsOf([{ at: 'local' }, { at: 'nas/db' }], { secrets }).map(describeFinding)).toEqual([
    expect.stringContaining('It has secret stored and secret file of Shop.'),
    expect.stringContaining('storage. It has backup b0 of Shop.'),
  ]);
});

it('lists a shared location once for all systems, worst first', () => {
  const rows = Object.entries({ shop: 'nas/shop', login: 'smb/login', wiki: 'server/wiki' }).flatMap(([system, at]) =>
    pointsOf([{ at }], {}, system),
  );
  expect(rows.map(({ level }) => level)).toEqual(['note', 'note', 'at-risk']);
  expect(toSinglePoints(rows)).toMatchObject([
    { code: 'backups-on-production-host', systems: ['wiki'] },
    {
      systems: ['login', 'shop'],
      text: 'The only known location of backups is nas.example. It has all backups of Shop. It has all backups of Login.',
    },
  ]);
});
