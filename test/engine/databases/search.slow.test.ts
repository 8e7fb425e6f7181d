// @needs postgres, mariadb, redis, sqlite3, conda
/** Each engine's search for old addresses, with a real database. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { databaseOf, ENGINES } from '../../../electron/engine/databases/registry.ts';
import {
  addressPattern,
  parseSearch,
} from '../../../electron/engine/snapshots/sources/measure/databases/search-databases.ts';
import { FIXTURES } from './fixtures.ts';

it.each(ENGINES.filter(({ measuring }) => measuring.searchScript !== undefined))(
  '$id names where a whole address is',
  { timeout: 600_000 },
  async ({ id, file, measuring: { searchScript = '' } }) => {
    const folder = mkdtempSync(join(tmpdir(), 'search-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const database = await FIXTURES[id].start(folder);
    await database.add('ldap://lantern@10.0.1.5:389');
    await database.add('10.0.1.66');
    const path = file === undefined ? '-' : databaseOf(database.target).address;
    const search = (...addresses: string[]) => {
      const args = ['-c', searchScript, 'sh', path, addressPattern(addresses), ...addresses];
      const { stdout } = spawnSync('sh', args, { env: { PATH: process.env['PATH'], ...database.env } });
      expect(stdout.toString()).not.toContain('lantern');
      return parseSearch('db', stdout.toString());
    };
    expect(search('fd00::5', '10.0.1.5')).toMatchObject({ found: [{ holder: 'db' }], incomplete: [] });
    expect(search('10.0.1.6', '0.0.1.5')).toEqual({ found: [], incomplete: [] });
  },
);
