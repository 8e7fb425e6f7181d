// @needs mariadb, postgres, shellcheck, sqlite3
/** Types the printed restores against real servers, with complete and with truncated backups. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { printedStep } from '../../../../electron/engine/script-writer/printed-step.ts';
import { type CommandFolder, commandFolder } from '../../../support/command-folder.ts';
import { type MariaDbSource, startMariaDbSource } from '../../../support/mariadb.ts';
import { type Source, startSource } from '../../../support/postgres.ts';
import { flatSteps, followSteps, shellCheck, stepsIn, writeStepFiles } from '../../../support/printed-steps.ts';
import { makeBench } from '../../../support/probe.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import {
  createAttributedFolder,
  listAttributes,
  portableAttributes,
  shareWithSamba,
} from '../../../support/file-attributes.ts';

let cli: CommandFolder;
const at = (...names: string[]): string => join(cli.folder, ...names);
const shell = (line: string): string => execFileSync('sh', ['-ec', line], { cwd: cli.folder, encoding: 'utf8' }).trim();

beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

function cutBefore(dump: Buffer, text: string): Buffer {
  expect(dump.includes(text), text).toBe(true);
  return dump.subarray(0, dump.lastIndexOf(text));
}

async function printRestore(file: string, place: object, fields: { backup?: object; step?: object } = {}) {
  const step = { id: 'live', kind: 'restore', backup: 'all', on: 'live', point_of_no_return: true, ...fields.step };
  const system = { backups: { all: { at: at(file), ...fields.backup } }, places: { live: place } };
  const steps = stepsIn(
    writeSystem(at('shop'), system, { 'shop-restore': runbookText('shop-restore', [step]) }),
    cli.data,
  );
  const printed = flatSteps(steps.procedures[0]);
  expect(printed.filter(({ isGap }) => isGap)).toEqual([]);
  await writeStepFiles(at('kit'), 'shop', steps);
  const setUp = printedStep('', { commands: ['set -o pipefail', "trap 'echo FAILED' ERR", `KIT=${at('kit')}`] });
  const follow = async (backup: Buffer): Promise<string> => {
    writeFileSync(at(file), backup);
    return (await followSteps([setUp, ...printed], { folder: cli.folder, values: {}, isPasted: true })).output;
  };
  return {
    follow,
    async restore(backup: Buffer): Promise<string> {
      const output = await follow(backup);
      expect(output.endsWith('The data is restored.\n') && !/^FAILED/mu.test(output), output).toBe(true);
      return /^Kept: (.*)/mu.exec(output)?.[1] ?? '';
    },
    /** No action after the staging may start. */
    async refuse(...backups: Buffer[]): Promise<void> {
      for (const backup of backups) {
        const output = await follow(backup);
        expect(output).toMatch(/(?:truncated|unexpected end of file)[^]*FAILED\n$/u);
        expect(output).not.toMatch(/^- [^]*^- /mu);
      }
    },
  };
}

describe('PostgreSQL', () => {
  const bench = makeBench();
  const ROWS = ['-- PostgreSQL database dump', "it's\nDROP DATABASE kept;\n", 'CREATE DATABASE kept;'];
  const NOTES = 'SELECT json_agg(note) FROM notes';
  let source: Source;
  const sql = (text: string, database = 'ampora'): Promise<string> => source.server.query(text, database);
  const placeOf = (database: string): object => {
    const { host, port, user } = source.server;
    return { postgres: database, host, port, user };
  };
  const notesIn = async (database: string): Promise<unknown> => JSON.parse(await sql(NOTES, database));

  beforeAll(async () => {
    source = await startSource(
      bench,
      `CREATE ROLE "Kim's app" LOGIN PASSWORD 'lantern'; CREATE ROLE reader; CREATE TABLE notes (note text);
      INSERT INTO notes VALUES ${ROWS.map((row) => `($$${row}$$)`).join(', ')};
      ALTER TABLE notes OWNER TO "Kim's app"; GRANT SELECT ON notes TO reader`,
    );
  });
  afterAll(() => source.server.stop().then(bench.remove));

  it('leaves the database intact for a truncated dump, and keeps it after a complete one', async () => {
    const name = "it's $(live)";
    await sql(`CREATE DATABASE "${name}"`);
    await sql("CREATE TABLE notes AS SELECT 'previous' AS note", name);
    const plain = source.dump(['--clean', '--create']);
    const archive = source.dump(['-Fc']);
    const { follow, refuse, restore } = await printRestore('db.sql.gz', placeOf(name));
    const truncated = [
      cutBefore(plain, 'COPY '),
      cutBefore(plain, 'GRANT '),
      archive.subarray(0, -20),
      Buffer.alloc(0),
    ];
    await refuse(...truncated.map((dump) => gzipSync(dump)), gzipSync(plain).subarray(0, -4));
    expect(await follow(gzipSync(`${plain.toString()}SELECT 1 / 0;\n`))).toMatch(/division by zero\nFAILED\n$/u);
    expect(await follow(gzipSync(`${plain.toString()}\\! true\n`))).toMatch(/commands are restricted.*\nFAILED\n$/u);
    expect(await sql("SELECT count(*) FROM pg_database WHERE datname LIKE 'it%'")).toBe('1');
    expect(await notesIn(name)).toEqual(['previous']);

    expect(await notesIn(await restore(gzipSync(plain)))).toEqual(['previous']);
    expect(await notesIn(name)).toEqual(ROWS);
    for (const dump of [archive, source.dump(['--rows-per-insert=2'])]) {
      await restore(gzipSync(dump));
      expect(await notesIn(name)).toEqual(ROWS);
    }
    expect(shellCheck(at('kit'))).toBe('');
  });

  it('restores one database or all from pg_dumpall, with their roles', async () => {
    const { host, port, user, programs } = source.server;
    await sql('CREATE DATABASE other');
    await sql('CREATE TABLE of_other ()', 'other');
    const options = ['-h', host, '-p', String(port), '-U', user, '--clean', '--exclude-database=it*'];
    const dump = execFileSync(join(programs.folder, 'pg_dumpall'), options);
    const emptyServer = async (): Promise<void> => {
      const names = await sql("SELECT datname FROM pg_database WHERE datname !~ '^(template|postgres)'", 'postgres');
      for (const name of names.split('\n')) await sql(`DROP DATABASE "${name}" WITH (FORCE)`, 'postgres');
      await sql(`DROP ROLE "Kim's app", reader`, 'postgres');
    };
    const owners = `SELECT relname, rolname, rolcanlogin AND rolpassword <> '' FROM pg_class
      JOIN pg_authid a ON a.oid = relowner WHERE relnamespace = 'public'::regnamespace`;

    await emptyServer();
    const single = await printRestore('all.sql', placeOf('copy'), { backup: { database: 'ampora' } });
    await single.refuse(cutBefore(dump, '-- Database "other" dump'));
    await single.restore(dump);
    expect(await notesIn('copy')).toEqual(ROWS);
    expect(await sql(owners, 'copy')).toBe("notes\tKim's app\tt");

    const whole = await printRestore('all.sql', placeOf('ampora'), { step: { all_databases: true } });
    expect(await whole.follow(dump)).toContain('Check failed: The server has no data');
    await emptyServer();
    await whole.restore(dump);
    expect(await sql(owners)).toBe("notes\tKim's app\tt");
    expect(await sql('SELECT count(*) FROM of_other', 'other')).toBe('0');
  });
});

describe('MariaDB', () => {
  let source: MariaDbSource;
  const placeOf = (database: string): object => ({
    mysql: database,
    owner: 'app',
    options: cli.write('my.cnf', `[client]\nsocket=${source.socket}\nuser=root\n`),
  });

  beforeAll(async () => {
    source = await startMariaDbSource();
    source.sql(`DROP DATABASE IF EXISTS test; CREATE DATABASE shop; CREATE DATABASE wiki; CREATE DATABASE live;
      CREATE TABLE shop.orders AS SELECT 'lantern' AS item, x'00ff0a27' AS photo; CREATE TABLE wiki.pages AS SELECT 1 AS id;
      CREATE VIEW wiki.ids AS SELECT id FROM wiki.pages; CREATE TABLE live.orders AS SELECT 'previous' AS item`);
  });
  afterAll(() => source.stop());

  it('leaves the database intact for a truncated dump, and keeps it after a complete one', async () => {
    const dump = source.dump(['shop']);
    const bare = source.dump(['--skip-comments', 'shop']);
    const { follow, refuse, restore } = await printRestore('db.sql', placeOf('live'));
    await refuse(cutBefore(dump, 'INSERT '), cutBefore(dump, 'ntern'), cutBefore(bare, 'INSERT '), Buffer.alloc(0));
    expect(await follow(Buffer.concat([dump, Buffer.from('NOT SQL;\n')]))).toMatch(/ERROR 1064.*\nFAILED\n$/u);
    expect(source.sql("SELECT item FROM live.orders; SHOW DATABASES LIKE 'live%'")).toBe('previous\nlive\n');

    expect(source.sql(`SELECT item FROM ${await restore(bare)}.orders`)).toBe('previous\n');
    expect(source.sql('SELECT item, hex(photo) FROM live.orders')).toBe('lantern\t00FF0A27\n');
    expect(source.sql('SHOW GRANTS FOR app@localhost')).toContain('ALL PRIVILEGES ON `live`');
    expect(shellCheck(at('kit'))).toBe('');
  });

  it('lets a dump select or drop databases only in a restore of the whole server', async () => {
    const dump = source.dump(['--add-drop-database', '--databases', 'shop', 'wiki']);
    source.sql("UPDATE shop.orders SET item = 'later'; DELETE FROM wiki.pages");
    const single = await printRestore('all.sql', placeOf('copy'), { backup: { database: 'shop' } });
    await single.restore(dump);
    const state = 'SELECT item FROM shop.orders; SELECT count(*) FROM wiki.ids';
    expect(source.sql(`SHOW TABLES FROM copy; ${state}`)).toBe('orders\nlater\n0\n');
    const unnamed = await printRestore('all.sql', placeOf('copy'));
    expect(await unnamed.follow(dump)).toContain('It has: shop wiki.\nNo changes were made.');

    const names = source.sql('SHOW DATABASES').match(/^(?:shop|wiki|copy|live).*/gmu) ?? [];
    source.sql(names.map((name) => `DROP DATABASE ${name};`).join(''));
    const whole = await printRestore('all.sql', placeOf('shop'), { step: { all_databases: true } });
    await whole.restore(dump);
    expect(source.sql(state)).toBe('lantern\n1\n');
  });
});

it('leaves an SQLite database intact for a truncated file or dump', async () => {
  shell(`sqlite3 live.db "CREATE TABLE orders AS SELECT 'previous'"
    sqlite3 source.db "CREATE TABLE orders AS SELECT 'lantern'" .dump > source.sql`);
  const file = readFileSync(at('source.db'));
  const dump = readFileSync(at('source.sql'));
  const itemIn = (path: string): string => shell(`sqlite3 ${path} 'SELECT * FROM orders'`);
  const { refuse, restore } = await printRestore('backup.db', { sqlite: at('live.db') });
  await refuse(file.subarray(0, 4096), file.subarray(0, -2), cutBefore(dump, 'INSERT '), Buffer.alloc(0));
  expect(itemIn('live.db')).toBe('previous');
  expect(itemIn(await restore(file))).toBe('previous');
  expect(itemIn('live.db')).toBe('lantern');
  rmSync(at('live.db'));
  expect(await restore(dump)).toBe('nothing');
  expect(itemIn('live.db')).toBe('lantern');
});

it('leaves a folder intact for an archive that is cut between two files', async () => {
  shell(`mkdir -m 750 source; mkdir live; touch live/previous; head -c 2048 /dev/zero > source/zeros; ln source/zeros source/link
    tar -cf source.tar -C source --no-recursion . ./zeros ./link`);
  const archive = readFileSync(at('source.tar'));
  const { refuse, restore } = await printRestore('files.tar', { folder: at('live') }, { backup: { only: '.' } });
  await refuse(cutBefore(archive, './link'), archive.subarray(0, 2000));
  expect(shell('ls live')).toBe('previous');
  await restore(archive);
  expect(shell('ls live; stat -c %a live')).toBe('link\nzeros\n750');
  expect(shellCheck(at('kit'))).toBe('');
});

it('restores extended attributes and ACLs', async () => {
  createAttributedFolder(at('source'));
  shareWithSamba(at('source'));
  shell('tar --xattrs --acls -cf source.tar -C source .');
  const { restore } = await printRestore('files.tar', { folder: at('live') }, { backup: { only: '.' } });
  await restore(readFileSync(at('source.tar')));
  expect(listAttributes(at('live'))).toEqual(portableAttributes(at('source')));
});

it.each(['site', 'site/uploads'])('follows a link to %s only within the backup', async (only) => {
  shell('mkdir -p source/real/uploads own/uploads live; touch source/real/uploads/photo own/uploads/private');
  const linkedTo = (path: string): Buffer => {
    shell(`ln -sfn ${path} source/site; tar -cf source.tar -C source .`);
    return readFileSync(at('source.tar'));
  };
  const { follow, restore } = await printRestore('files.tar', { folder: at('live') }, { backup: { only } });
  expect(await follow(linkedTo(at('own')))).toContain('leads out of the backup');
  expect(shell('ls live')).toBe('');
  await restore(linkedTo('real'));
  expect(shell('find live -type f')).toMatch(/photo$/u);
});
