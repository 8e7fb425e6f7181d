import { expect, it } from 'vitest';
import type { SystemFile } from '../../../../electron/contract/system.ts';
import { LAPTOP_SITE, siteOf, siteOfBackup } from '../../../../electron/engine/runbooks/system-file/site-of.ts';

it.each<[SystemFile['places'], string | null]>([
  [{ a: { ssh: 'root@SRV1.example.', port: 22 } }, 'srv1.example'],
  [{ a: { ssh: 'deploy@{{host}}', port: 2222 } }, 'srv2.example:2222'],
  [{ a: { ssh: 'root@2001:db8::1' } }, '[2001:db8::1]'],
  [{ a: { ssh: 'root@{{unset}}' } }, null],
  [{ db: { postgres: 'shop', host: 'localhost', on: 'a' }, a: { ssh: 'srv1.example' } }, 'srv1.example'],
  [{ a: 'laptop', db: { postgres: 'shop', host: 'db.example', port: 5432, on: 'a' } }, 'db.example'],
  [{ a: 'laptop', db: { postgres: 'shop', host: '/var/run/postgresql', on: 'a' } }, LAPTOP_SITE],
  [{ a: 'laptop' }, null],
  [{ db: { postgres: 'shop', host: 'managed.example' }, a: { ssh: 'srv1.example' } }, 'srv1.example'],
  [{ nas: { ssh: 'nas.example' }, a: { ssh: 'srv1.example' }, data: { folder: '/srv', on: 'a' } }, 'srv1.example'],
  [{ a: { kubernetes: 'prod', namespace: 'shop' } }, 'kubernetes://prod'],
  [{ a: { kubernetes: 'current' } }, null],
  [{ a: { folder: '/srv/shop' } }, null],
])('the site of %j is %s', (places, site) => {
  expect(siteOf({ places }, { host: 'srv2.example' })).toBe(site);
});

it('takes the host of the snapshot, and knows none for a local Compose file', () => {
  const places = { nas: { ssh: 'nas.example' }, server: { ssh: 'srv1.example' }, here: 'laptop' } as const;
  expect(siteOf({ places, snapshot: { compose: 'shop', on: 'server' } })).toBe('srv1.example');
  expect(siteOf({ places, snapshot: { compose: 'shop', on: 'here', file: 'compose.yaml' } })).toBeNull();
});

it.each([
  ['sftp://backup@SRV1.example:22/var/backups', 'srv1.example'],
  ['sftp:backup@srv1.example:/restic', 'srv1.example'],
  ['ssh://borg@srv1.example:2222/./repo', 'srv1.example:2222'],
  ['borg@srv1.example:repo', 'srv1.example'],
  ['/mnt/nas/a@b:c', null],
  ['s3://backups/shop', null],
])('the backup %s is on %s', (at, site) => {
  expect(siteOfBackup(at)).toBe(site);
});
