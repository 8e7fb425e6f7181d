import { expect, it } from 'vitest';
import { findServers } from '../../../../electron/engine/platforms/systemd/read/servers.ts';
import { parseUnits } from '../../../../electron/engine/platforms/systemd/read/units.ts';

const POSTGRES = ['postgresql-9.6.service', 'postgresql@15-main.service'];
const MYSQL = ['mariadb.service', 'mysql-router.service'];
const REDIS = ['redis-sentinel.service', 'redis-server.service'];
const shown = [...POSTGRES, ...MYSQL, ...REDIS].map((name) => `Id=${name}\nLoadState=loaded\nActiveState=active`);
const units = parseUnits(shown.join('\n\n')).map((unit) => ({ ...unit, package: null }));

it.each([
  ['PGHOST=localhost', POSTGRES],
  ['DB_PORT=3306', MYSQL],
  ['CACHE=redis://localhost', REDIS],
])('finds all units of the server that %s refers to', (settings, expected) => {
  expect(findServers(units, [], settings).map(({ name }) => name)).toEqual(expected);
});
