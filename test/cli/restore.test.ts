// @needs sqlite3
/** Tests `restore` for files and SQLite: the output, the error cases, and that the printed commands are equivalent. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { restoreIn, shellIn } from '../support/restore.ts';
import { filesWith } from '../support/secret-traces.ts';

const ROW = 'keeper.private@example.org';
const PASSPHRASE = 'the lamp room key';
const place = commandFolder({ PASSPHRASE });
const restore = (...words: string[]) => restoreIn(place, ...words);
const shell = (script: string): string => shellIn(place, script);
const refusal = async (...words: string[]) => errorOf(await place.run('restore', ...words, '--json'));
const exists = (path: string): boolean => existsSync(join(place.folder, path));
const listing = (folder: string): string =>
  shell(`cd ${folder}; find . -mindepth 1 -printf '%p %y %m %l %Ts\\n' | sort`);
const names = (folder: string): string[] => shell(`cd ${folder}; find . -type f | sort`).split('\n');

beforeAll(() => {
  shell(`mkdir -p site/conf site/empty pictures/2020; cd site
    sqlite3 app.sqlite3 "CREATE TABLE users(id INTEGER PRIMARY KEY, mail, twice AS (id * 2)); CREATE INDEX mails ON users(mail);
      INSERT INTO users(mail) VALUES ('${ROW}'), ('b'); CREATE TABLE notes(text); INSERT INTO notes VALUES (1)"
    echo a > conf/a.ini; echo b > "conf/it's b.txt"; echo run > run.sh; ln -s conf/a.ini link
    echo 1 > ../pictures/2020/one.png; echo 2 > ../pictures/two.jpg; tar -czf pictures.tar.gz -C .. pictures
    chmod 775 run.sh; chmod 440 conf/a.ini; chmod 750 conf
    find . -exec touch -h -d 2020-03-01 {} +; tar -czf ../site.tar.gz *
    cd ..; touch -d '1 hour ago' site.tar.gz`);
});
afterAll(() => {
  const traces = [ROW, PASSPHRASE].flatMap((text) => filesWith(place.data, text));
  const left = readdirSync(join(place.data, 'scratch'));
  place.remove();
  expect([...traces, ...left]).toEqual([]);
});

describe('files', () => {
  it('keep their modes, times and links, and the printed commands give the same', async () => {
    const { status, commands, files } = await restore('site.tar.gz', '--to', 'new/all');
    expect([status, files?.count]).toEqual([0, 5]);
    expect(listing('new/all')).toBe(listing('site'));
    shell(`rm -r new\n${commands.join('\n')}`);
    expect(listing('new/all')).toBe(listing('site'));
    expect(filesWith(place.data, 'restore.ended')).not.toEqual([]);
  });

  it('of a dated folder keep them too', async () => {
    shell(
      'mkdir -p nights; cp -a site nights/2020-03-02; cd nights/2020-03-02; rm *.gz *.sqlite3; touch -d 2020-03-01 1 2 3 4',
    );
    await restore('nights', '--to', 'night');
    expect(listing('night')).toBe(listing('nights/2020-03-02'));
  });

  it.each([
    ['conf', ['./conf/a.ini', "./conf/it's b.txt"]],
    ['/conf/*.txt', ["./conf/it's b.txt"]],
    ['*.png', ['./pictures.tar.gz/pictures/2020/one.png']],
    ['pictures.tar.gz/**/two.jpg', ['./pictures.tar.gz/pictures/two.jpg']],
  ])('are chosen by --only %s, as by the printed commands', async (only, expected) => {
    const { commands } = await restore('site.tar.gz', '--to', 'some', '--only', only);
    expect(names('some')).toEqual(expected);
    shell(`rm -r some\n${commands.join('\n')}`);
    expect(names('some')).toEqual(expected);
    shell('rm -r some unpacked-*');
  });

  it('never overwrite existing data or write into the backup', async () => {
    const before = listing('site');
    for (const to of ['site', 'site/run.sh', 'site/app.sqlite3'])
      expect(await refusal('site.tar.gz', '--to', to)).toMatchObject({ code: 'refused' });
    expect(listing('site')).toBe(before);
    shell('mkdir nas; cp -p site.tar.gz nas');
    expect(await refusal('nas', '--to', 'nas/out')).toMatchObject({ code: 'refused' });
    shell('cp -p site.tar.gz nas/other.tar.gz');
    expect(await refusal('nas', '--to', 'which')).toMatchObject({ code: 'usage' });
  });

  it('leave no folder if nothing matches or the backup is truncated', async () => {
    expect(await refusal('site.tar.gz', '--to', 'no/thing', '--only', 'absent')).toMatchObject({ code: 'not-found' });
    shell("head -c -30 site.tar.gz > cut.tar.gz; touch -d '1 hour ago' cut.tar.gz");
    expect(await restore('cut.tar.gz', '--to', 'no/thing')).toMatchObject({
      status: 1,
      outcome: 'fail',
      written: 'nothing',
    });
    expect(exists('no')).toBe(false);
  });

  it('are extracted with exit status 1 if they include a corrupt dump', async () => {
    shell(
      'mkdir half; echo a > half/a.txt; gzip < site/app.sqlite3 | head -c 150 > half/app.sqlite3.gz; tar -cf half.tar half',
    );
    const result = await restore('half.tar', '--to', 'from-half');
    expect(result).toMatchObject({ status: 1, outcome: 'fail', written: 'all' });
    expect(result.summary).toContain('half/app.sqlite3.gz');
    expect(exists('from-half/half/a.txt')).toBe(true);
  });
});

describe('a database', () => {
  it('is restored into a folder decrypted and decompressed, including its WAL contents', async () => {
    shell(`sqlite3 live "PRAGMA journal_mode=WAL" "CREATE TABLE t(a)" "PRAGMA wal_checkpoint" "INSERT INTO t VALUES (7)" ".shell cp live hot.db; cp live-wal hot.db-wal"
      gzip < site/app.sqlite3 | openssl enc -aes-256-cbc -pbkdf2 -pass 'pass:${PASSPHRASE}' > app.db.gz.enc`);
    await restore('hot.db', '--to', 'hot');
    expect([names('hot'), shell('sqlite3 hot/hot.db "SELECT a FROM t"')]).toEqual([['./hot.db'], '7']);
    const { commands } = await restore('app.db.gz.enc', '--to', 'plain', '--passphrase-env', 'PASSPHRASE');
    shell(`cmp plain/app.db site/app.sqlite3; rm -r plain; printf %s '${PASSPHRASE}' > PASSPHRASE_FILE
      ${commands.join('\n')}
      cmp plain/app.db site/app.sqlite3`);
  });

  it('can have one table restored from an archive, with its index', async () => {
    const result = await restore('site.tar.gz', '--to', 'users.sqlite', '--only', 'users');
    expect(result).toMatchObject({ status: 0, parts: ['app.sqlite3'], tables: [{ name: 'users', rows: 2 }] });
    expect(shell('sqlite3 users.sqlite "SELECT name FROM sqlite_schema" "SELECT sum(twice) FROM users"')).toBe(
      'users\nmails\n6',
    );
  });

  it('is not guessed among several', async () => {
    shell('mkdir two; cp site/app.sqlite3 two/a.sqlite3; cp site/app.sqlite3 two/b.sqlite3; tar -cf two.tar two');
    for (const only of [[], ['--only', 'notes']])
      expect(await refusal('two.tar', '--to', 'one.db', ...only)).toMatchObject({ code: 'usage' });
    expect(await restore('two.tar', '--to', 'one.db', '--only', 'b.sqlite3/notes')).toMatchObject({
      parts: ['two/b.sqlite3'],
    });
  });

  it.each([
    `postgres://kim:${ROW}@localhost/shop`,
    `mysql://kim@localhost/shop?password=${ROW}`,
    'postgres://localhost/a=b',
    'postgres://localhost',
    'mongodb://localhost/shop',
  ])('is not sent to %s', async (address) => {
    const error = await refusal('absent.sql', '--to', address);
    expect(error.code).toBe('usage');
    expect(JSON.stringify(error)).not.toContain(ROW);
  });
});
