import { expect, it } from 'vitest';
import { outsideDatabase } from '../../../../electron/engine/platforms/links/connection-settings.ts';
import { parseDatabaseAddress } from '../../../../electron/engine/snapshots/checks/data/database-address.ts';

it.each([
  ['Host=db;Port=5432;Database=shop;Username=web;Password=a=b c', 'PostgreSQL', 5432, 'a=b c'],
  ['User ID=web; Password="a;Host=""b"; Host=db:6000; Database=shop;', 'PostgreSQL', 6000, 'a;Host="b'],
  ["server=db;port=3306;database=shop;uid=web;pwd='a'';b'", 'MySQL', 3306, "a';b"],
  ['Server=db;Database=shop;User=web;Allow User Variables=true', 'MySQL', null, ''],
  ['Server=db;Database=shop;User Id=web', '', null, ''],
  ['host=db dbname=shop user=web password=a;database=b', 'PostgreSQL', null, 'a;database=b'],
])('parses %s', (text, family, port, password) => {
  expect(parseDatabaseAddress(text)).toMatchObject({
    family,
    host: 'db',
    port,
    database: 'shop',
    user: 'web',
    password,
  });
});

it.each([
  'Server=tcp:db,1433;Database=shop',
  'Server=db,1433;Database=shop',
  'Host=db;Port=8123;Database=shop',
  'host=queue;virtualHost=shop',
  'Data Source=shop.db',
])('finds no PostgreSQL or MySQL in %s', (text) => expect(parseDatabaseAddress(text)).toBeNull());

it.each(['Host=db.invalid;Database=shop', 'host=db.invalid dbname=shop'])('makes %s a need of a server', (text) => {
  const need = outsideDatabase(new Map([['CONN', text]]), 'CONN');
  expect(need).toMatchObject({ at: { host: 'db.invalid', port: 5432 }, databases: ['shop'] });
});
