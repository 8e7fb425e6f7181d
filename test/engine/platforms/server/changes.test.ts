import { expect, it } from 'vitest';
import { describeRefresh, foldChanges } from '../../../../electron/contract/snapshot-changes.ts';
import type { SnapshotChange, WholeServer } from '../../../../electron/contract/snapshot.ts';
import { rankServerChanges } from '../../../../electron/engine/snapshots/store/server-changes.ts';

const changed = (what: SnapshotChange['what'], name: string): SnapshotChange => ({
  prerequisite: 'config',
  what,
  name,
  before: '',
  after: '',
});
const added = (name: string): SnapshotChange => ({ ...changed('file', name), before: null });

function serverWith(modified_programs?: string[]): { runtime: WholeServer } {
  const lists = { units: [], jobs: [], accounts: [], groups: [], packages: [], programs: [], firewalls: [] };
  return {
    runtime: {
      kind: 'server',
      version: '257',
      release: '',
      ...lists,
      cron_files: [],
      network_mounts: [],
      modified_programs,
    },
  };
}

const ROUTINE = [
  changed('package', 'libc6'),
  changed('package', 'nginx'),
  changed('certificate', '/etc/letsencrypt/live/shop/fullchain.pem'),
  changed('file', '/etc/letsencrypt/live/shop/cert.pem'),
  added('/etc/letsencrypt/archive/shop/cert2.pem'),
];

it('folds an upgrade and a renewal, but not a new package or another certificate', () => {
  expect(foldChanges([...ROUTINE, { ...added('netcat'), what: 'package' }, added('/etc/ssl/certs/other.pem')])).toEqual(
    [
      'The packages libc6 and nginx have other versions.',
      'Certificate /etc/letsencrypt/live/shop/fullchain.pem changed.',
      'Package netcat was added.',
      'File /etc/ssl/certs/other.pem was added.',
    ],
  );
});

it('leads with keys, modified programs and start files', () => {
  const found = [...ROUTINE, changed('file', '/root/.bashrc'), added('/home/ida/.ssh/authorized_keys')];
  const changes = rankServerChanges(
    found,
    serverWith(['/usr/bin/known']),
    serverWith(['/usr/bin/known', '/usr/sbin/sshd']),
  );
  expect(describeRefresh({ outcome: 'stored', changes, error: null }).split(/(?<=\.) /u)).toEqual([
    'A new snapshot was stored.',
    'File /home/ida/.ssh/authorized_keys was added.',
    'File /usr/sbin/sshd no longer matches its package.',
    'File /root/.bashrc changed.',
    'There are 2 other changes.',
  ]);
});

it('does not call what a released snapshot never listed new', () => {
  const changes = rankServerChanges(
    [added('/root/.bashrc'), added('/root/.profile')],
    serverWith(),
    serverWith(['/usr/bin/known']),
  );
  expect(foldChanges(changes)).toEqual(["The list of the accounts' start files was added."]);
});
