import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { CorruptDump } from '../../../../../electron/engine/databases/postgres/dump/dump-item.ts';
import { filterPsqlInput } from '../../../../../electron/engine/databases/postgres/dump/filter-psql-input.ts';

const forOldPsql = (sql: string): Promise<string> =>
  text(filterPsqlInput(Readable.from([Buffer.from(sql)]), { canRestrict: false, isSuperuser: true }));

it.each([':LAST_ERROR_MESSAGE;\n', 'SELECT :DBNAME;\n', '\\set copy :DBNAME\n'])(
  'refuses a variable that the dump controls, for a psql without \\restrict: %j',
  (sql) => expect(forOldPsql(sql)).rejects.toBeInstanceOf(CorruptDump),
);

it('passes a cast and an ordinary setting', async () => {
  expect(await forOldPsql('\\set ON_ERROR_STOP on\nSELECT 1::text;\n')).toContain('SELECT 1::text');
});
