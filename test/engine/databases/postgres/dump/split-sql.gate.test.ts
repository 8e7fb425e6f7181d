import { describe, expect, it } from 'vitest';
import { SqlSplitter } from '../../../../../electron/engine/databases/postgres/dump/split-sql.ts';
import { tokenizeSql } from '../../../../../electron/engine/databases/postgres/dump/sql-words.ts';
import {
  rolesNamedBy,
  tablespacesNamedBy,
} from '../../../../../electron/engine/databases/postgres/dump/named-objects.ts';
import { readStatement } from '../../../../../electron/engine/databases/postgres/dump/statement.ts';

/** Feeds the text in chunks of `size` bytes. Row data is joined afterwards, because it is emitted chunk by chunk. */
function split(text: string, size = text.length): string[] {
  const splitter = new SqlSplitter();
  const bytes = Buffer.from(text);
  const pieces = [];
  for (let at = 0; at < bytes.length; at += size) pieces.push(...splitter.push(bytes.subarray(at, at + size)));
  pieces.push(...splitter.end());
  const found: string[] = [];
  for (const piece of pieces) {
    if (piece.type === 'rows' && found.at(-1)?.startsWith('rows: ') === true)
      found[found.length - 1] += piece.bytes.toString();
    else if (piece.type === 'rows') found.push(`rows: ${piece.bytes.toString()}`);
    else if (piece.type === 'rows-end') found.push('end of rows');
    else found.push(`${piece.line} ${piece.type}: ${'sql' in piece ? piece.sql.toString() : piece.text}`);
  }
  return found;
}

const DUMP = String.raw`-- a lamp's dump
INSERT INTO lamps VALUES ('oil; and
\! wick', "odd;name", E'it\'s; lit', $q$ ; $$ '$q$, $1) /* a ; /* nested ; */ still ; */ ; SELECT 2;
CREATE RULE r AS ON INSERT TO lamps DO (SELECT 1; SELECT 2);
CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END;
BEGIN; COMMIT;
COPY public.lamps (a, b) FROM stdin;
\\.	not the end
 \.
\.x
\.
\connect "harbour; light"
COPY empty FROM stdin;
\.
SELECT 'last'`;

describe('the text of a dump', () => {
  it('is split as psql would split it, regardless of chunk boundaries', () => {
    const whole = split(DUMP);
    expect(whole).toEqual([
      "1 comment: -- a lamp's dump",
      String.raw`2 statement: INSERT INTO lamps VALUES ('oil; and
\! wick', "odd;name", E'it\'s; lit', $q$ ; $$ '$q$, $1) /* a ; /* nested ; */ still ; */ `,
      '3 statement: SELECT 2',
      '4 statement: CREATE RULE r AS ON INSERT TO lamps DO (SELECT 1; SELECT 2)',
      '5 statement: CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END',
      '6 statement: BEGIN',
      '6 statement: COMMIT',
      '7 copy: COPY public.lamps (a, b) FROM stdin',
      'rows: \\\\.\tnot the end\n \\.\n\\.x\n',
      'end of rows',
      String.raw`12 command: \connect "harbour; light"`,
      '13 copy: COPY empty FROM stdin',
      'end of rows',
      "15 statement: SELECT 'last'",
    ]);
    for (const size of [1, 2, 3, 7, 64]) expect(split(DUMP, size)).toEqual(whole);
  });

  it('from an old server has escapes in ordinary string literals', () => {
    expect(split(String.raw`SET standard_conforming_strings = off; SELECT 'a\'; b'; SELECT 1;`)).toHaveLength(3);
  });
});

describe('a statement', () => {
  const roles = (sql: string): string[] => {
    const { head, words } = readStatement(Buffer.from(sql), 1);
    return rolesNamedBy(head, words);
  };

  it.each([
    ['CREATE POLICY p ON t FOR SELECT TO keeper, "night; watch" USING (true)', ['keeper', '"night; watch"']],
    ['ALTER DEFAULT PRIVILEGES FOR ROLE keeper IN SCHEMA s GRANT SELECT ON TABLES TO guest', ['keeper', 'guest']],
    ['GRANT SELECT(a) ON TABLE t TO guest WITH GRANT OPTION', ['guest']],
    ['ALTER ROLE keeper IN DATABASE light SET work_mem TO 1', ['keeper']],
    ["SET SESSION AUTHORIZATION 'keeper'", ['keeper'].map((name) => `"${name}"`)],
    ['CREATE USER MAPPING FOR keeper SERVER s', ['keeper']],
    ['ALTER TABLE t OWNER TO keeper', ['keeper']],
    ['ALTER TABLE t OWNER TO postgres', []],
    ["COMMENT ON TABLE t IS 'OWNER TO nobody'", []],
  ])('names its roles: %s', (sql, expected) => {
    expect(roles(sql)).toEqual(expected);
  });

  it('names its tablespaces', () => {
    const named = (sql: string): string[] => tablespacesNamedBy(tokenizeSql(sql));
    expect([
      named('SET default_tablespace = fast'),
      named("SET default_tablespace = ''"),
      named('CREATE INDEX i ON t (a) TABLESPACE "my disk"'),
      named('CREATE DATABASE d TABLESPACE = fast'),
    ]).toEqual([['fast'], [], ['"my disk"'], ['fast']]);
  });
});

describe('a very long statement', () => {
  const CHUNK = Buffer.alloc(64 * 1024, 'a');
  /** @returns the lengths of the statements */
  function pushLong(beginning: string, chunks: number, end: string): number[] {
    const splitter = new SqlSplitter();
    const pieces = splitter.push(Buffer.from(beginning));
    for (let count = 0; count < chunks; count += 1) pieces.push(...splitter.push(CHUNK));
    pieces.push(...splitter.push(Buffer.from(end)), ...splitter.end());
    return pieces.flatMap((piece) => (piece.type === 'statement' ? piece.sql.length : []));
  }

  // Copying the entire buffer for each chunk would move 130 GB.
  it('is parsed in linear time', { timeout: 20_000 }, () => {
    expect(pushLong("INSERT '", 2048, "'; SELECT 1;")).toEqual([2 ** 27 + 9, 8]);
  });

  it.each(["SELECT '", '-- '])('other than INSERT has an explicit limit: %s', (beginning) => {
    expect(pushLong(beginning, 1000, "';\nSELECT 1;").at(-1)).toBe(8);
    expect(() => pushLong(beginning, 1100, '')).toThrow(expect.objectContaining({ reason: 'too-large' }));
    expect(() => pushLong(`${beginning}\0`, 1100, '')).toThrow(expect.objectContaining({ fault: 'damaged' }));
  });

  it('leaves the statements before it as they were', () => {
    const text = ['b', 'c', 'd'].map((letter) => `SELECT '${letter.repeat(700_000)}';`).join('\n');
    expect(split(text, 50_000)).toEqual(split(text));
  });

  it("is rejected as soon as it exceeds PostgreSQL's limit", () => {
    const splitter = new SqlSplitter();
    splitter.push(Buffer.from('\n'));
    const gigabyte = Buffer.alloc(2 ** 30 + 1);
    gigabyte.write("INSERT '");
    splitter.push(gigabyte);
    expect(() => splitter.push(CHUNK)).toThrow('the statement on line 2 exceeds the PostgreSQL limit of 1 GB');
  });
});
