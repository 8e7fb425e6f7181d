import { expect, it } from 'vitest';
import { POSTGRES } from '../../../../electron/engine/backups/contents/sql-dialects.ts';
import { QueryFailed } from '../../../../electron/engine/backups/core/restored.ts';
import { findEncryptedValues } from '../../../../electron/engine/snapshots/checks/master-key/find-values.ts';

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
