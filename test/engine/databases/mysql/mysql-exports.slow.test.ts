// @needs mariadb
import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type MariaDbSource, startMariaDbSource } from '../../../support/mariadb.ts';
import { type Bench, makeBench } from '../../../support/probe.ts';
import { proveCounting } from '../../../support/prove-counting.ts';

const HARBOUR = `
  CREATE DATABASE harbour CHARACTER SET utf8mb4; CREATE DATABASE quay; USE harbour;
  CREATE TABLE lamps (id int PRIMARY KEY, name text);
  INSERT INTO lamps SELECT seq, concat('lamp 🏮;\\n', seq) FROM seq_1_to_300;
  CREATE TABLE sums (net int, gross int AS (net * 2) STORED, note text); INSERT INTO sums (net, note) VALUES (1, 'plain');
  CREATE TABLE quay.ships (id int AUTO_INCREMENT PRIMARY KEY); INSERT INTO quay.ships VALUES (1), (2);
  CREATE PROCEDURE note_change() DO 1; CREATE FUNCTION tidy(a text) RETURNS text DETERMINISTIC RETURN trim(a);
  CREATE VIEW first_lamps AS SELECT id FROM lamps WHERE id < 3;
DELIMITER ;;
  CREATE TRIGGER changed BEFORE INSERT ON lamps FOR EACH ROW BEGIN
    CALL note_change();
    IF NOT(NEW.id IN(1, 2)) THEN SET NEW.name = tidy(concat(now(), 'call nobody()')); END IF;
    INSERT INTO sums (net) VALUES(1);
  END;;`;

let bench: Bench;
let source: MariaDbSource;
const at = (name: string): string => join(bench.folder, name);

/** mydumper 0.10 occasionally hangs on a busy machine, so a run that times out is repeated. */
function runMydumper(folder: string, options: readonly string[], attempts = 3): void {
  try {
    execFileSync('mydumper', [...options, '-o', folder], { timeout: 20_000, killSignal: 'SIGKILL' });
  } catch (thrown) {
    if (attempts === 1) throw thrown;
    rmSync(folder, { recursive: true, force: true });
    runMydumper(folder, options, attempts - 1);
  }
}

beforeAll(async () => {
  bench = makeBench();
  source = await startMariaDbSource();
  source.sql(HARBOUR);
  const options = ['-S', source.socket, '-u', 'root', '--triggers', '--routines', '--regex', '^(harbour|quay)'];
  runMydumper(at('plain'), options);
  runMydumper(at('packed'), [...options, '--compress', '--rows', '100']);
});
afterAll(async () => {
  await source.stop();
  bench.remove();
});

describe('a restored mariadb-dump file', () => {
  it('warns of lost text, absent routines, and values that MySQL refuses', async () => {
    const text = source.dump(['--default-character-set=utf8', 'harbour']).toString();
    writeFileSync(at('a.sql'), text.replace(/^-- Server version.*$/mu, '-- Server version\t8.4.2'));
    const { outcome, summary } = await proveCounting(bench, 'mysqldump', 'a.sql');
    expect(summary).toContain('question marks were found in lamps.');
    expect(summary).toContain('fail when they run: note_change, tidy.');
    expect(summary).toContain('generated columns in sums.');
    expect(outcome).toBe('warn');
  });

  it('fails for rows and tables that its options have left out', async () => {
    source.sql(`CREATE DATABASE dock; USE dock; CREATE TABLE owners (id int PRIMARY KEY); INSERT INTO owners VALUES (1);
      CREATE TABLE boats (owner int, FOREIGN KEY (owner) REFERENCES owners (id)); INSERT INTO boats VALUES (1), (1)`);
    writeFileSync(at('b.sql'), source.dump(['--ignore-table=dock.owners', '--where=1 limit 1', 'dock']));
    const { outcome, summary } = await proveCounting(bench, 'mysqldump', 'b.sql');
    expect(summary).toContain('only the rows that match a condition, in 1 table.');
    expect(summary).toContain('tables that were not restored: owners.');
    expect(outcome).toBe('fail');
  });

  it('warns about orphaned rows, and fails for binary data that was treated as text', async () => {
    source.sql(`CREATE DATABASE pier; USE pier; CREATE TABLE crews (a int, b int, token blob, PRIMARY KEY (a, b));
      INSERT INTO crews SELECT seq, 1, unhex(sha2(seq, 256)) FROM seq_1_to_20;
      CREATE TABLE shifts (a int, b int, note blob, FOREIGN KEY (a, b) REFERENCES crews (a, b));
      INSERT INTO shifts VALUES (1, 1, 'calm'), (NULL, 7, 'wind')`);
    writeFileSync(at('d.sql'), source.dump(['pier']));
    expect(await proveCounting(bench, 'mysqldump', 'd.sql')).toMatchObject({ outcome: 'pass' });
    const crews = source.dump(['pier', 'crews']);
    source.sql(`USE pier; INSERT INTO crews VALUES (1, 2, ''); INSERT INTO shifts VALUES (1, 2, ''), (1, 2, '')`);
    const asText = crews.toString('utf8');
    writeFileSync(at('d.sql'), asText + source.dump(['pier', 'shifts']).toString());
    const { outcome, summary } = await proveCounting(bench, 'mysqldump', 'd.sql');
    expect(summary).toContain('2 rows in shifts with no parent in crews.');
    expect(summary).toContain('corrupt in crews.token:');
    expect(outcome).toBe('fail');
  });

  it('of only the mysql database has no application data', async () => {
    writeFileSync(at('c.sql'), source.dump(['mysql']));
    expect(await proveCounting(bench, 'mysqldump', 'c.sql')).toMatchObject({ outcome: 'warn', hasRows: false });
  });
});

describe('a mydumper folder', () => {
  const changed = (from: string, change: () => void): string => {
    rmSync(at('changed'), { recursive: true, force: true });
    cpSync(at(from), at('changed'), { recursive: true });
    change();
    return 'changed';
  };
  const listed = (name: string) => bench.probe({ kind: 'backup', engine: 'mydumper', at: name, level: 'listed' });

  it('is restored with all databases, views and routines, without firing its triggers', async () => {
    const assert = [{ query: "SELECT count(*) FROM first_lamps WHERE tidy(' a') = 'a'", number: { equals: 2 } }];
    const found = await proveCounting(bench, 'mydumper', 'packed', { assert });
    expect(found.summary).toMatch(/as expected\. It contains 3 tables with 303 rows/u);
    expect(found).toMatchObject({ outcome: 'pass', rows: { lamps: 300, sums: 1, 'quay/ships': 2 } });
  });

  it.each(['plain', 'packed'])('does not pass if any file is truncated or emptied: %s', async (from) => {
    expect((await listed(from)).outcome).toBe('pass');
    for (const name of readdirSync(at(from))) {
      const { size } = statSync(at(`${from}/${name}`));
      const cutTo = (bytes: number) => listed(changed(from, () => truncateSync(at(`changed/${name}`), bytes)));
      expect([name, (await cutTo(size - 5)).outcome]).toEqual([name, 'fail']);
      expect([name, (await cutTo(0)).outcome]).not.toEqual([name, 'pass']);
    }
  });

  it('fails when mydumper has not finished, or a database lacks its file', async () => {
    for (const change of [
      () => renameSync(at('changed/metadata'), at('changed/metadata.partial')),
      () => rmSync(at('changed/quay-schema-create.sql')),
    ])
      expect((await listed(changed('plain', change))).evidence['fault']).toBe('cut-off');
  });

  it('warns if the data file is missing for a table that had rows', async () => {
    const name = changed('plain', () => rmSync(at('changed/quay.ships.sql')));
    const found = await proveCounting(bench, 'mydumper', name);
    expect([found.outcome, found.summary]).toEqual(['warn', expect.stringContaining('are now empty: `quay`.`ships`.')]);
  });

  it('fails with fewer rows than the metadata of a newer version states', async () => {
    const name = changed('plain', () => {
      appendFileSync(at('changed/metadata'), '\n[`quay`.`ships`]\nreal_table_name=ships\nrows = 2\n');
      rmSync(at('changed/quay.ships.sql'));
    });
    const found = await proveCounting(bench, 'mydumper', name);
    expect(found.summary).toContain('expected 2 rows in `quay`.`ships` according to the metadata, but found 0');
    expect(found.outcome).toBe('fail');
  });
});
