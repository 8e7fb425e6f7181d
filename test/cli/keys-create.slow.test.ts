// @needs ssss
/** Tests creating a key escrow from the CLI, with flags and interactively, and then using its share sheets. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EXIT } from '../../electron/contract/exit-codes.ts';
import { KeysView } from '../../electron/contract/key-register.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf, type CommandFolder } from '../support/command-folder.ts';
import { scanOfPdf } from '../support/drive-sheets.ts';
import { isLongRun } from '../support/property-seed.ts';
import { ageBackup, linesOfPage, photograph, resticRepository, typedPage, withTypo } from '../support/paper-sheets.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SAMPLE_APP_KEY, SAMPLE_KEY, sampleReading, storeSnapshot } from '../support/snapshots.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const PATH = process.env['PATH'] ?? '';
const LONG = { timeout: 300_000 };

function open(env: Record<string, string> = {}): CommandFolder {
  const here = commandFolder(env);
  mkdirSync(join(here.folder, 'backups'));
  onTestFinished(() => here.remove());
  return here;
}

const pageOf = ({ folder }: CommandFolder, x: number, sheets = 'sheets'): string =>
  readFileSync(join(folder, sheets, `sheet-${x}.html`), 'utf8');
const typed = (here: CommandFolder, numbers: readonly number[], sheets = 'sheets'): string[] =>
  numbers.map((x) => here.write(`${sheets}-${x}.txt`, typedPage(x, pageOf(here, x, sheets))));
const create = (here: CommandFolder, ...more: string[]) => runForJson(here, 'create', ...more);
const readBack = (here: CommandFolder, files: readonly string[]) => runForJson(here, 'read-back', '--sheets', ...files);
const TWO_OF_THREE = ['--people', 'Nina,Tomas', 'Aylin', '--threshold', '2'];

async function runForJson(here: CommandFolder, command: string, ...more: string[]) {
  const result = await here.run('keys', command, '--key', 'shop', '--json', ...more);
  return { ...result, json: result.stdout === '' ? result.stderr : result.json() };
}

async function keyOf(here: CommandFolder) {
  const [key] = KeysView.omit({ ceremony: true }).parse((await here.run('keys', 'status', '--json')).json()).keys;
  return {
    state: key?.state,
    alarms: key?.alarms.map(({ kind }) => kind),
    shares: key?.versions[0]?.shares.map(({ state }) => state),
  };
}

/** Writes the key to its file and runs the last command block on the share sheet. */
function runAsPrinted(cwd: string, page: string, key: string, newest = ''): void {
  const commands = [...page.matchAll(/<pre>([^]*?)<\/pre>/gu)].at(-1)?.[1] ?? '';
  writeFileSync(join(cwd, 'key.txt'), `${key}\n`);
  execFileSync(
    'sh',
    ['-ec', commands.replaceAll('&#x26;', '&').replaceAll('&#x3C;', '<').replaceAll('NEWEST', newest)],
    { cwd, stdio: 'ignore' },
  );
}

function restoreAsPrinted({ folder }: CommandFolder, page: string, key: string, newest = ''): string {
  const cwd = join(folder, 'clean');
  mkdirSync(cwd);
  runAsPrinted(cwd, page, key, newest);
  return readFileSync(join(cwd, 'restored', 'orders.txt'), 'utf8');
}

/** Installs an `lp` stub that saves each print job to a file. */
function standInForLp({ folder, write }: CommandFolder): void {
  chmodSync(
    write(
      'lp',
      `#!/bin/sh\n[ "$2" = office ] || exit 1\ncat > "${folder}/job-$(ls "${folder}" | grep -c '^job-').pdf"\n`,
    ),
    0o755,
  );
}

describe('keys create', () => {
  it('says that a key of five bytes must be replaced', LONG, async () => {
    const here = open();
    await ageBackup(join(here.folder, 'backups'));
    const key = ['--key', 'shop', '--secret-file', here.write('key.txt', 'tulip'), '--backups', 'backups'];
    const { stdout, stderr } = await here.run('keys', 'create', ...key, ...TWO_OF_THREE, '--folder', 'sheets');
    expect(stdout + stderr).toContain('Give the backup a longer key');
  });

  it('completes only after every share sheet is read back and the key has decrypted a backup', LONG, async () => {
    const here = open({ KIM: 'kim signs the record', EMPTY: '' });
    const identity = await ageBackup(join(here.folder, 'backups'));
    here.write('identity.txt', `# a comment\n${identity}\n`);
    const made = await create(
      here,
      '--backups',
      'backups',
      '--secret-file',
      'identity.txt',
      ...TWO_OF_THREE,
      '--folder',
      'sheets',
    );
    expect(made).toMatchObject({ status: 0, json: { finished: false, unread: [1, 2, 3], wrapped: false } });
    expect(statSync(join(here.folder, 'sheets', 'sheet-1.html')).mode & 0o777).toBe(0o600);
    expect(await keyOf(here)).toEqual({ state: 'bad', alarms: ['unfinished'], shares: ['never', 'never', 'never'] });

    const groups = linesOfPage(pageOf(here, 2))[2]?.groups ?? '';
    const typo = here.write('typo.txt', typedPage(2, pageOf(here, 2)).replace(groups, withTypo(groups)));
    expect(await readBack(here, [typo, 'sheets/sheet-3.html', ...typed(here, [1])])).toMatchObject({
      status: 1,
      json: {
        unread: [2, 3],
        proven: false,
        sheets: [{ result: 'unreadable' }, { detail: expect.stringContaining('line 3 has a typo') }, { x: 1 }],
      },
    });
    expect(await readBack(here, typed(here, [2, 3]))).toMatchObject({
      status: 0,
      json: { finished: true, verification: { level: 'L4' } },
    });
    expect(await keyOf(here)).toEqual({ state: 'good', alarms: [], shares: ['verified', 'verified', 'verified'] });

    await here.run('people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'KIM');
    const sign = async (...more: string[]) =>
      (await here.run('keys', 'sign', 'last', '--as', 'kim-lee', ...more)).status;
    expect([await sign(), await sign('--passphrase-env', 'EMPTY')]).toEqual([EXIT.usage, EXIT.refused]);
    const signer = spawnInTerminal(['keys', 'sign', 'last', '--as', 'kim-lee', '--data-dir', here.data], {
      env: { PATH },
      cwd: here.folder,
    });
    await signer.at('Personal passphrase:', 'kim signs the record');
    expect((await signer.end()).status).toBe(0);
    await here.run('keys', 'record', 'last', '-o', 'record.html');
    expect(readFileSync(join(here.folder, 'record.html'), 'utf8')).toMatch(
      /Kim Lee.*witness.*stored in the audit log/su,
    );

    const newest = readdirSync(join(here.folder, 'backups')).at(-1);
    expect(restoreAsPrinted(here, pageOf(here, 1), identity, newest)).toBe('twelve lanterns\n');
    for (const secret of [identity, groups, groups.replaceAll(' ', '')])
      expect(filesWith(here.data, secret)).toEqual([]);
  });

  it('rejects invalid input before anything is printed or enrolled', async () => {
    const here = open({ PATH: '/nowhere' });
    here.write('key.txt', 'lantern harbour');
    const refusal = async (...more: string[]) => errorOf(await create(here, '--folder', 'sheets', ...more));
    expect(await refusal('--secret-file', 'key.txt', ...TWO_OF_THREE)).toMatchObject({
      code: 'not-found',
      hint: expect.stringContaining('apt install ssss'),
    });
    for (const wrong of [
      ['--secret-file', 'key.txt', '--people', 'Nina,nina', '--threshold', '2'],
      ['--secret-file', 'key.txt', '--people', 'Nina,Tomas', '--threshold', '1'],
      ['--secret-file', 'key.txt', '--people', 'Nina,Tomas', '--threshold', '3'],
      ['--generate', 'age', '--people', 'Nina'],
      ['--people', 'Nina'],
    ])
      expect(await refusal(...wrong)).toMatchObject({ code: 'usage' });
    expect(await refusal('--secret-file', 'key.txt', '--people', 'Nina', '--backups', 'elsewhere')).toMatchObject({
      code: 'not-found',
    });
    expect(existsSync(join(here.folder, 'sheets'))).toBe(false);
    expect((await keyOf(here)).state).toBeUndefined();
  });

  it(
    'prints share sheets for a restic repository, accepts photos and scans, and re-splits from them',
    LONG,
    async () => {
      const bin = open();
      standInForLp(bin);
      const here = open({ PATH: `${bin.folder}:${PATH}` });
      const password = 'Schlüssel der Werkstatt';
      const common = [
        '--backups',
        resticRepository(here.folder, password),
        '--secret-file',
        'key.txt',
        ...TWO_OF_THREE,
      ];
      here.write('key.txt', 'another password');
      expect(errorOf(await create(here, ...common, '--printer', 'office')).code).toBe('bad');
      here.write('key.txt', `${password}\n`);
      expect(errorOf(await create(here, ...common, '--printer', 'nowhere')).code).toBe('refused');
      expect(await create(here, ...common, '--printer', 'office')).toMatchObject({
        status: 0,
        json: { wrapped: true },
      });

      const job = (number: number): string => join(bin.folder, `job-${number}.pdf`);
      // A poor photo takes seconds to make and to decode. By default, sheets.slow.test.ts reads one.
      const first = isLongRun
        ? photograph(readFileSync(job(0)), 1, join(here.folder, 'first.jpg'))
        : scanOfPdf(job(0), 1);
      const second = scanOfPdf(job(1), 1);
      const third = scanOfPdf(job(2), 1);
      // Verifying the laptop's copy of the key must not count as verifying the printed shares.
      await here.run('keys', 'verify', '--key', 'shop', '--secret-file', here.write('bare.txt', password), '--backups');
      expect(await readBack(here, [first])).toMatchObject({ status: 5, json: { proven: false } });
      expect((await here.run('keys', 'verify-share', '--key', 'shop', '--share', second)).status).toBe(0);
      expect((await here.run('keys', 'verify', '--key', 'shop', '--shares', first, third, '--backups')).status).toBe(0);
      expect((await keyOf(here)).alarms).toEqual([]);

      const again = await here.run(
        'keys',
        'create',
        '--key',
        'shop',
        '--reshare',
        '--shares',
        second,
        third,
        '--people',
        'Nina,Mira',
        '--threshold',
        '2',
        '--folder',
        'new',
        '--by',
        'Kim Lee',
      );
      expect((await here.run('keys', 'record', 'last', '--json')).json()).toMatchObject({ operator: 'Kim Lee' });
      expect(again.stdout).toContain('The old share sheets can still reconstruct the key');
      expect((await keyOf(here)).alarms).toEqual(['unfinished']);
      expect(await readBack(here, typed(here, [1, 2], 'new'))).toMatchObject({ status: 0 });
      expect((await keyOf(here)).alarms).toEqual(expect.arrayContaining(['not-destroyed']));
      await here.run(
        'keys',
        'combine',
        '--scheme',
        'ssss',
        '--shares',
        first,
        second,
        '--output',
        'old.key',
        '--i-understand',
      );
      expect(readFileSync(join(here.folder, 'old.key'), 'utf8')).toBe(password);
      expect(restoreAsPrinted(here, pageOf(here, 1, 'new'), password)).toBe('twelve lanterns\n');
    },
  );

  it.runIf(isLongRun)(
    'generates a key for one sealed copy, which is not verified until a backup uses it',
    LONG,
    async () => {
      const here = open();
      const made = await create(
        here,
        '--backups',
        'backups',
        '--generate',
        'age',
        '--new-key-file',
        'new.key',
        '--people',
        'Nina',
        '--folder',
        'sheets',
      );
      const identity = readFileSync(join(here.folder, 'new.key'), 'utf8').trim();
      expect(made.stdout + made.stderr).not.toContain(identity);
      expect(await readBack(here, typed(here, [1]))).toMatchObject({ status: 1, json: { unread: [], proven: false } });
      await ageBackup(join(here.folder, 'backups'), identity);
      expect(errorOf(await runForJson(here, 'verify', '--secret-file', 'new.key', '--backups')).code).toBe('refused');
      expect(await readBack(here, typed(here, [1]))).toMatchObject({ status: 0, json: { finished: true } });
      const split = ['--reshare', ...TWO_OF_THREE, '--folder', 'split', '--secret-file'];
      expect(errorOf(await create(here, ...split, here.write('other.txt', 'lantern'))).code).toBe('refused');
      expect(await create(here, ...split, ...typed(here, [1]))).toMatchObject({ status: 0, json: { generation: 2 } });
    },
  );

  it('asks for everything at a terminal, and names the line with a typo', LONG, async () => {
    const here = open();
    const password = 'lantern harbour tide';
    resticRepository(here.folder, password);
    const sit = (...argv: string[]) =>
      spawnInTerminal(['keys', ...argv, '--data-dir', here.data], {
        env: { PATH },
        cwd: here.folder,
        patienceMs: 120_000,
      });
    const person = sit('create');
    await person.at('Custodians (comma-separated', 'Nina, Tomas, Aylin');
    await person.at('reconstruct the key, out of 3 [2]', '');
    await person.at('Backups encrypted with this key', 'restic');
    await person.at('Key ID [', 'shop');
    await person.at('Key file (Enter to type', '');
    await person.at('Key (input hidden', password);
    await person.at('Confirm key', password);
    await person.at('folder [', 'sheets');
    await person.at('Sheet 1, Nina. Photo or file', '');
    for (const { label, groups, check } of linesOfPage(pageOf(here, 1))) {
      if (label === '3')
        await person.at('Line 3: ', `${withTypo(groups)} ${check}`).then(() => person.at('Line 3 does not match'));
      await person.at(`Line ${label}: `, `${label} ${groups} ${check}`);
    }
    await person.at('Sheet 2, Tomas. Photo or file', 's');
    await person.at('Sheet 3, Aylin. Photo or file', typed(here, [3])[0]);
    await person.at('Key shop version 1 decrypts');
    const { status, shown } = await person.end();
    expect(status).toBe(5);
    for (const secret of [password, linesOfPage(pageOf(here, 1))[0]?.groups]) expect(shown).not.toContain(secret);

    const tomas = sit('verify-share', '--key', 'shop', '--share', '-');
    for (const { label, groups, check } of linesOfPage(pageOf(here, 2)))
      await tomas.at(label === '1' ? 'line 1 of its sheet' : `Line ${label} `, `${groups} ${check}`);
    await tomas.at('Line 5 ', '');
    await tomas.at('Line W1 ', '');
    const misplacedLine = '5f0c 91ab 77de 20c4';
    await tomas.at('Sheet number', misplacedLine);
    await tomas.at('number at the top of the sheet');
    await tomas.at('Sheet number', '2');
    expect(await tomas.end()).toMatchObject({ status: 0, shown: expect.not.stringContaining(misplacedLine) });
    expect((await keyOf(here)).state).toBe('good');

    // A ceremony knows the sheets' layout, so it asks for neither further lines nor a sheet number.
    const ceremony = sit('verify', '--key', 'shop', '--shares', '-');
    for (const sheet of [3, 1])
      for (const { label, groups, check } of linesOfPage(pageOf(here, sheet)))
        await ceremony.at(`Line ${label}: `, `${groups} ${check}`);
    await ceremony.at('Line 1: ', '');
    expect(await ceremony.end()).toMatchObject({ status: 0 });
  });
});

it('splits the snapshot key, and the sheet’s command opens a snapshot', LONG, async () => {
  const here = open({ BLACKSTART_CREDENTIALS: 'vault', VAULT: 'a long passphrase' });
  const vault = ['--vault-passphrase-env', 'VAULT'];
  const split = () =>
    here.run('keys', 'create', '--snapshot-key', ...TWO_OF_THREE, '--folder', 'sheets', '--json', ...vault);
  const { id } = await storeSnapshot(here.data, await sampleReading());
  expect(errorOf(await split()).code).toBe('waiting');
  const stored = await here.run(
    'credentials',
    'set',
    'blackstart/snapshot-key',
    '--value-file',
    here.write('key', SAMPLE_KEY),
    ...vault,
  );
  expect(stored.status, stored.stderr).toBe(0);
  const made = await split();
  expect(existsSync(join(here.folder, 'sheets')), made.stderr).toBe(true);
  const folder = join(here.data, 'snapshots/systems/shop', id);
  runAsPrinted(folder, pageOf(here, 1), SAMPLE_KEY);
  expect(readFileSync(join(folder, 'config/srv/shop/.env'), 'utf8')).toContain(SAMPLE_APP_KEY);
});

it('tests a new password on the backups before it prints the sheets of a rotation', async () => {
  const here = open();
  const repository = resticRepository(here.folder, 'first password');
  const keyed = (password: string) => ['--secret-file', here.write('password', password), '--folder', password];
  await create(here, '--backups', repository, ...TWO_OF_THREE, ...keyed('first password'));
  expect(errorOf(await create(here, '--rotate', ...keyed('mistyped'))).code).toBe('bad');
  expect(existsSync(join(here.folder, 'mistyped'))).toBe(false);
  expect((await create(here, '--rotate', '--unused-key', ...keyed('not used yet'))).json).toMatchObject({ version: 2 });
});
