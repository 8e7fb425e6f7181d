import { expect, it } from 'vitest';
import {
  mysqlMessageWithoutValues,
  postgresMessageWithoutValues,
} from '../../../../electron/engine/backups/core/without-values.ts';

it.each([
  [
    { code: '22P04', message: 'missing data for column "b"', where: 'COPY t, line 2: "Ada"' },
    'missing data for column "b", in COPY t, line 2',
  ],
  [{ code: '42601', message: 'syntax error at or near "Ada"' }, 'syntax error at or near …'],
  [
    { code: '23514', message: 'Ada is too young', routine: 'exec_stmt_raise' },
    'a function in the dump raised an error',
  ],
  [
    { code: '22P02', message: 'invalid input syntax for type json', where: 'JSON data, line 1: {Ada' },
    'invalid input syntax for type json',
  ],
])('PostgreSQL: %j', (fault, shown) => {
  expect(postgresMessageWithoutValues(fault)).toBe(shown);
});

it('MariaDB: fully redacts a value that contains a quote', () => {
  expect(mysqlMessageWithoutValues("ERROR 1062 (23000) at line 9: Duplicate entry 'O'Hara' for key 'name'")).toBe(
    'ERROR 1062 (23000) at line 9: Duplicate entry …',
  );
});
