import { expect, it } from 'vitest';
import { findLaterLogins } from '../../../electron/engine/databases/postgres/dump/later-logins.ts';
import { followOldPrimary, followPromoted } from '../../../electron/engine/databases/postgres/failback.ts';
import { describeStandby, parseConninfo } from '../../../electron/engine/databases/postgres/standby.ts';

it.each([
  [String.raw`user=copy password='it\'s a \\' host = 'DB.mill.test,other' port=5433`, 'db.mill.test', 5433],
  ['postgresql://copy:it%27s%20a%20%5C@[fd00::5]/?sslmode=require', 'fd00::5', 5432],
])('reads the primary and the password from %s', (conninfo, host, port) => {
  expect(describeStandby({ conninfo, slot: null, auto_conf: null })?.primary).toEqual({ host, port });
  expect(parseConninfo(conninfo).get('password')).toBe("it's a \\");
});

it('takes a standby that only reads an archive for a database of its own', () => {
  expect(describeStandby({ conninfo: '', slot: '', auto_conf: '' })).toBeUndefined();
});

it('finds the roles whose login a dump has changed, apart from the administrator', () => {
  const options = { postgres: 'md5new', same: 'md5same', rotated: 'md5new', hired: 'md5new' };
  const logins = new Map(Object.entries(options).map(([role, hash]) => [role, `LOGIN PASSWORD '${hash}'`]));
  const hashes = { postgres: 'md5old', same: 'md5same', rotated: 'md5old', left: 'md5old', unstated: 'md5old' };
  const { roles, sql } = findLaterLogins(logins.set('unstated', 'LOGIN'), hashes, 'postgres');
  expect(roles).toEqual(['rotated', 'hired', 'left']);
  expect(sql).toContain(`ALTER ROLE "rotated" LOGIN PASSWORD 'md5new';`);
  expect(sql).toContain('ALTER ROLE "left" PASSWORD NULL;');
});

const replication = (conninfo: string, slot = '') => ({ conninfo, slot });
const SECRET = String.raw`user=copy password='it\'s a \\'`;

it("lets the old primary use its standby's login, but not its name or slot", () => {
  const own = replication(`${SECRET} host=db.mill.test hostaddr=192.0.2.1 application_name=desk`, 'desk');
  expect(followPromoted(own, { address: '192.0.2.2', port: 5433 })).toEqual({
    service: "[primary]\nuser=copy\npassword=it's a \\\nhost=192.0.2.2\nport=5433",
    slot: 'blackstart_failback',
    primary_settings: [
      String.raw`primary_conninfo = 'user=copy password=''it\\''s a \\\\'' host=192.0.2.2 port=5433'`,
      "primary_slot_name = 'blackstart_failback'",
    ].join('\n'),
  });
});

it.each([
  ['host=db.mill.test application_name=desk', 'host=db.mill.test application_name=desk hostaddr=192.0.2.9 port=5432'],
  ['postgresql://copy@192.0.2.1:5432', 'host=192.0.2.9 port=5432 user=copy'],
])('points %s at the address that the old primary has now', (conninfo, expected) => {
  const { primary_settings } = followOldPrimary(replication(conninfo), { address: '192.0.2.9', port: 5432 });
  expect(primary_settings).toBe(`primary_conninfo = '${expected}'\nprimary_slot_name = ''`);
});
