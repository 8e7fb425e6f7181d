// @needs ssss
/** The number that is typed with a share sheet decides neither whose sheet it is nor who is blamed. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { KeysView } from '../../electron/contract/key-register.ts';
import { commandFolder } from '../support/command-folder.ts';
import { ageBackup, linesOfPage, typedPage } from '../support/paper-sheets.ts';
import { useCheapCommitmentsStandIn } from '../support/scrypt.ts';

useCheapCommitmentsStandIn();

const cli = commandFolder();
const keys = (command: string, ...args: string[]) => cli.run('keys', command, '--key', 'mill', '--json', ...args);
const pageOf = (x: number, key = 'mill'): string => readFileSync(join(cli.folder, key, `sheet-${x}.html`), 'utf8');
const typedAs = (stated: number, x: number, key = 'mill'): string =>
  cli.write(`${key}-${x}-as-${stated}.txt`, typedPage(stated, pageOf(x, key)));
const unnumbered = (x: number): string => cli.write(`${x}.txt`, typedPage(x, pageOf(x)).replace(/^.*\n/u, ''));
let identity = '';

beforeAll(async () => {
  mkdirSync(join(cli.folder, 'backups'));
  identity = await ageBackup(join(cli.folder, 'backups'));
  cli.write('identity.txt', identity);
  const plan = ['--backups', 'backups', '--secret-file', 'identity.txt', '--people', 'Ada,Ben,Cem', '--threshold', '2'];
  for (const key of ['mill', 'other'])
    expect(await cli.run('keys', 'create', '--key', key, ...plan, '--folder', key)).toMatchObject({ status: 0 });
}, 120_000);
afterAll(() => cli.remove());

it('reconstructs the key from sheets with a wrong number or none', async () => {
  const sheets = [typedAs(1, 2), unnumbered(3)];
  expect((await keys('read-back', '--sheets', ...sheets)).json()).toMatchObject({ proven: true, unread: [1] });
  expect(
    await keys('combine', '--scheme', 'ssss', '--shares', ...sheets, '--output', 'key.txt', '--i-understand'),
  ).toMatchObject({ status: 0 });
  expect(readFileSync(join(cli.folder, 'key.txt'), 'utf8')).toBe(identity);
}, 120_000);

it("blames nobody for another key's sheet, its QR code, or a sheet that is entered twice", async () => {
  const digits = linesOfPage(pageOf(1, 'other')).map(({ groups }) => groups.replaceAll(' ', ''));
  const foreign = [typedAs(1, 1, 'other'), cli.write('code.txt', `1-${digits.join('')}`)];
  expect((await keys('verify', '--shares', ...foreign, typedAs(2, 2), typedAs(3, 2))).status).not.toBe(0);
  const view = KeysView.omit({ ceremony: true }).parse((await cli.run('keys', 'status', '--json')).json());
  const [first, second] = view.keys.find(({ key }) => key === 'mill')?.versions[0]?.shares ?? [];
  expect(view.history[0]?.ok).toBe(false);
  expect([first?.last, second?.last?.ok]).toEqual([null, true]);
}, 120_000);
