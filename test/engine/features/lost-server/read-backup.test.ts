import { describe, expect, it } from 'vitest';
import { FileListing } from '../../../../electron/engine/backups/transfer/file-listing.ts';
import { guessAccounts } from '../../../../electron/engine/features/lost-server/guess-accounts.ts';
import { findRoot } from '../../../../electron/engine/features/lost-server/find-root.ts';
import { parseOldNetwork } from '../../../../electron/engine/features/lost-server/server-copy.ts';

const ROOT = ['etc/passwd', 'etc/shadow', 'var/lib/dpkg/status', 'usr/lib/systemd/systemd'];

function rootAmong(names: readonly string[]) {
  const listing = new FileListing();
  for (const name of names) listing.add({ name, type: 'file', target: '', size: 2000, stored: 2000, mtimeMs: 0 }, 0);
  const dumps = names
    .filter((path) => path.endsWith('.sql'))
    .map((path) => ({ path, part: path, format: 'mysqldump' as const }));
  return findRoot({ folder: '/staged', paths: listing.paths, dumps });
}

describe('the root in a backup', () => {
  it('may be a mounted snapshot', () => {
    const root = rootAmong([...ROOT, 'root/club.sql'].map((path) => `mnt/snap/${path}`));
    expect(root).toMatchObject({ folder: '/staged/mnt/snap/', dumps: [{ path: 'root/club.sql' }] });
  });

  it("is not a container's, and the refusal says what can be restored", () => {
    const names = [...ROOT.map((path) => `var/machines/test/${path}`), 'srv/a', 'srv/club.sql'];
    expect(() => rootAmong(names)).toThrow(
      /lacks \/etc, .* can still be restored: .*srv \(4.*databases in srv\/club\.sql/u,
    );
  });

  it('needs the package database', () => {
    expect(() => rootAmong(ROOT.filter((path) => !path.includes('dpkg')))).toThrow(
      'lacks the package database /var/lib/dpkg, so',
    );
  });
});

describe('the login to a database', () => {
  it.each([
    ['config.yaml', 'hooks:\n  - {name: club, hostname: 127.0.0.1, username: clerk, password: 007}', '007'],
    ['config.yml', "database: club\nuser: clerk\npassword: 'it''s, long'", "it's, long"],
    ['compose.yaml', 'environment: [DB_NAME=club, DB_USER=clerk, DB_PASS=x1]', 'x1'],
    ['config.json', String.raw`{"db":"club","user":"clerk","password":"a\/b"}`, 'a/b'],
    ['.env', 'DB_NAME=club\nDB_USER=clerk\nDB_PASSWORD=a,b;c{d}', 'a,b;c{d}'],
  ])('has the exact password of %s', (path, text, password) => {
    expect(guessAccounts(path, text, ['club'])).toEqual([{ user: 'clerk', password, databases: ['club'] }]);
  });

  it.each([
    "define( 'DB_NAME', 'club' );\ndefine( 'DB_USER', 'clerk' );\ndefine( 'DB_PASSWORD', 'p@ss' );",
    '$smtpUser = "post";\n$smtpPassword = "stamp";\n$wgDBname     = "club";\n$wgDBport = 1;\n$wgDBuser = "clerk";\n$wgDBpassword = "p@ss";',
    "DATABASES = {'default': {\n 'NAME': 'club',\n 'USER': 'clerk',\n 'PASSWORD': 'p@ss'}}",
    'production:\r\n  database: club\r\n  username: clerk\r\n  # password: old\r\n  password: p@ss\r\n',
    'connect = host=localhost dbname=club user=clerk password=p@ss',
    'Environment=DATABASE_URL=postgres://clerk:p%40ss@localhost:5432/club?sslmode=disable',
  ])('is found in %j', (text) => {
    expect(guessAccounts('settings', text, ['club'])).toEqual([
      { user: 'clerk', password: 'p@ss', databases: ['club'] },
    ]);
  });

  it.each(['db=club user=root pass=x', 'db=club user=clerk pass=$SECRET', 'db=other user=clerk pass=x'])(
    'is not in %j',
    (text) => {
      expect(guessAccounts('settings', text, ['club'])).toEqual([]);
    },
  );
});

it.each([
  'iface lo inet loopback\niface ens3 inet static\n  address 203.0.113.7/24\n  gateway 203.0.113.1',
  'network:\n  ethernets:\n    ens3:\n      addresses:\n        - 203.0.113.7/24\n      nameservers:\n        addresses: [203.0.113.1]',
  '[Match]\nName=ens3\n[Network]\nAddress=203.0.113.7/24\nDNS=203.0.113.1',
])('finds the old address in %j', (network) => {
  const found = parseOldNetwork({ hostname: 'club\n', hosts: '127.0.1.1 club\n203.0.113.9 nas\n', network });
  expect(found).toEqual({ name: 'club', interface: 'ens3', addresses: ['203.0.113.7'] });
});
