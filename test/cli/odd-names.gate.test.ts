/**
 * Tests that file, folder and table names cannot inject into terminal or HTML output, and do not prevent saving a
 * system.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it, onTestFinished } from 'vitest';
import { quoteForShell } from '../../electron/cli/own-command.ts';
import { toPrintableLines, withColour } from '../../electron/cli/printable.ts';
import { sqlName } from '../../electron/contract/quoting.ts';
import { toDisplayName } from '../../electron/engine/backups/contents/count-tables.ts';
import { commandFolder, errorOf, type CommandFolder } from '../support/command-folder.ts';

const RAW = /[\0-\u0008\u000b-\u001f\u007f-\u009f\u200f\u2028-\u202e\u2066-\u2069]|^FORGED/mu;
const ODD = 'a\u001b[2J\u009b\u202e\r\nFORGED';
const today = new Date().toISOString().slice(0, 10);

function open(): CommandFolder {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  mkdirSync(join(here.folder, 'nas'));
  return here;
}

function writeArchive({ folder }: CommandFolder, name: string, folders: readonly string[]): void {
  for (const one of folders) {
    mkdirSync(join(folder, 'site', one), { recursive: true });
    writeFileSync(join(folder, 'site', one, 'page.txt'), `The page of ${one}\n`);
  }
  execFileSync('tar', ['-czf', join(folder, 'nas', `${name}-${today}.tar.gz`), '-C', folder, 'site']);
}

function writeDatabase({ folder }: CommandFolder, tables: readonly string[]): void {
  const database = new DatabaseSync(join(folder, 'nas', `till-${today}.db`));
  for (const table of tables.map(sqlName))
    database.exec(`CREATE TABLE ${table} ("created\u202e_at" TIMESTAMP); INSERT INTO ${table} VALUES ('${today}')`);
  database.close();
}

describe('the terminal', () => {
  it('keeps its own colours, and escapes the same codes in a name', () => {
    expect(toPrintableLines([`\n${withColour('1', 'a\u001b[0m\nb')}`, 'c'])).toBe(
      '\n\u001b[1ma‹U+001B›[0m b\u001b[0m\nc\n',
    );
  });

  it('quotes an odd argument so that it can be pasted', () => {
    const name = "it's\u001b\u202e\u200d";
    const word = quoteForShell(name);
    expect(word).not.toMatch(RAW);
    expect(execFileSync('bash', ['-c', `printf %s ${word}`], { encoding: 'utf8' })).toBe(name);
  });

  it.each([
    [`a'b"c`, `a'b"c`],
    [`"a'b""c"`, `a'b"c`],
    ['"Shop"."Order.Lines"', 'Shop.Order.Lines'],
  ])('shows the table %s as %s', (name, shown) => {
    expect(toDisplayName(name)).toBe(shown);
  });
});

describe('a backup with odd names', () => {
  it('is tested, listed, restored and saved without a raw character in any output', async () => {
    const here = open();
    writeArchive(here, ODD, [ODD, 'x\u2067y', 'notes –old', 'plain']);
    let printed = '';
    for (const argv of [
      ['prove', 'nas', '--no-save', '--report', 'page.html'],
      ['prove', '--list'],
      ['prove', '--list', '--json'],
      ['restore', 'nas', '--to', 'back'],
      ['prove', 'nas', '--save', '--name', 'site'],
      ['ready', 'site-restore'],
      ['status'],
      ['report', 'last', '--format', 'md'],
      ['report', 'last', '--format', 'csv'],
    ]) {
      const { status, stdout, stderr } = await here.run(...argv);
      expect(status, `${argv.join(' ')}\n${stdout}${stderr}`).toBe(0);
      const said = argv.includes('csv') ? stdout.replaceAll('\r\n', '\n') : `${stdout}${stderr}`;
      expect
        .soft(
          said.split('\n').filter((line) => RAW.test(line)),
          argv.join(' '),
        )
        .toEqual([]);
      printed += said;
    }
    expect(printed).toContain('a‹U+001B›[2J‹U+009B›‹U+202E› FORGED');
    const page = readFileSync(join(here.folder, 'page.html'), 'utf8');
    expect(page).toContain('x‹U+2067›y');
    expect(page).not.toMatch(/[\u001b\u009b\u202e\u2067]/u);
    expect((await here.run('report', 'verify', 'page.html')).status).toBe(0);
    expect((await here.run('prove', `nas/${ODD}`)).stderr).not.toMatch(RAW);
  });

  it('is saved with the checks of its other tables', async () => {
    const here = open();
    writeDatabase(here, [`a'b"c`, 'b\u202ed', 'c\u200bd']);
    const { status, stdout, stderr } = await here.run('prove', 'nas', '--save', '--name', 'till');
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/^ {2}a'b"c +1 /mu);
    expect(stdout).toContain('b‹U+202E›d');
    expect(readFileSync(join(here.folder, 'till.system.yaml'), 'utf8')).toContain(`rows: {a'b"c: 1}`);
    expect((await here.run('ready', 'till-restore')).status).toBe(0);
  });

  it.each([
    [['--by', 'Kim\u202e'], '--by'],
    [['--min-rows', 'b\u202ed=1'], 'backups.database.rows'],
    [['--into', 'x\u202ey'], 'values.folder.default'],
  ])('is not saved with %j, and the refusal names the value', async (given, named) => {
    const here = open();
    writeDatabase(here, ['b\u202ed']);
    const said = await here.run('prove', 'nas', '--save', '--json', ...given);
    expect(errorOf(said)).toMatchObject({ code: 'refused', message: expect.stringContaining(named) });
    expect(readdirSync(here.folder).filter((name) => name.endsWith('.yaml'))).toEqual([]);
  });
});
