import Database from 'better-sqlite3';
import { expect, it } from 'vitest';
import { SQLITE } from '../../../../electron/engine/databases/sqlite/file/dialect.ts';
import { QueryFailed } from '../../../../electron/engine/backups/core/restored.ts';
import { findEncryptedValues } from '../../../../electron/engine/snapshots/checks/master-key/find-values.ts';
import { findUndecryptable } from '../../../../electron/engine/snapshots/checks/master-key/try-secrets.ts';
import { HIDDEN_COLUMNS, HIDDEN_KEY, hideCiphertext } from '../../../support/hidden-ciphertext.ts';
import { queryOf } from '../../../support/sqlite-query.ts';
import { POSTGRES } from '../../../../electron/engine/databases/postgres/server/dialect.ts';

it('searches every column and row, and tries every secret on what it finds', async () => {
  const query = queryOf(new Database(':memory:').exec(hideCiphertext('blob')));
  const { columns } = await findEncryptedValues(SQLITE, query, undefined);
  expect(columns.map(({ column }) => column)).toEqual(HIDDEN_COLUMNS);
  const others = Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`API_KEY_${index}`, `other-${index}`]));
  const sealed = columns.slice(0, 1);
  expect(findUndecryptable(others, sealed)).toEqual(sealed);
  expect(findUndecryptable({ ...others, SEED: HIDDEN_KEY }, sealed)).toEqual([]);
});

it('searches no arrays or enums, and reports a failed search without the data', async () => {
  const types = [
    'text',
    'varchar',
    'bpchar',
    'citext',
    'bytea',
    '_text',
    '_varchar',
    '_bytea',
    'charge_state',
    'context',
  ];
  let search = '';
  const standInServer = async (sql: string): Promise<string> => {
    if (sql === POSTGRES.columns) return types.map((type, index) => `"orders"\t"c${index}"\t0\t${type}`).join('\n');
    search = sql;
    throw new QueryFailed('invalid input: "4111 1111"');
  };
  expect(await findEncryptedValues(POSTGRES, standInServer, { secret: 'APP_KEY' })).toEqual({
    columns: [],
    error: expect.stringMatching(/^the search for encrypted values failed: [^4]+$/u),
  });
  expect(types.filter((_, index) => search.includes(`SELECT c${index} `))).toEqual(types.slice(0, 5));
});
