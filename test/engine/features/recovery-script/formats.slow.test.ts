// @needs age, borg, gpg, sqlite3
/** Tests an encrypted backup, and restores it in place with the printed commands. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KIT_PATHS, secretPath } from '../../../../electron/engine/runbooks/kit/kit-layout.ts';
import { encryptTo } from '../../../../electron/engine/snapshots/store/key.ts';
import { printedStep } from '../../../../electron/engine/script-writer/printed-step.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../../../support/snapshots.ts';
import { flatSteps, followSteps, stepsIn, writeStepFiles } from '../../../support/printed-steps.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'a passphrase of the backup';
const ARCHIVE = 'tar -cz -C source .';

it.each([
  {
    name: 'age',
    make: `mkdir nas; ${ARCHIVE} | age -r ${SAMPLE_RECIPIENT} > nas/shop-2026-10-01.tar.gz.age`,
    at: 'nas/shop-*.tar.gz.age',
    secret: SAMPLE_KEY,
    option: '--key-file',
    chosen: '"$(ls "$KIT"/../nas/*)"',
  },
  {
    name: 'gpg',
    make: `mkdir nas; ${ARCHIVE} | gpg --batch --no-keyring --no-symkey-cache --no-random-seed-file --s2k-count=65536 --pinentry-mode=loopback --passphrase-file key -c > nas/shop-2026-10-01.tar.gz.gpg`,
    at: 'nas/shop-*.tar.gz.gpg',
    secret: PASSPHRASE,
    option: '--passphrase-file',
    chosen: '"$(ls "$KIT"/../nas/*)"',
  },
  {
    name: 'Borg',
    make: 'export BORG_PASSPHRASE="$(cat key)"; borg init -e repokey nas; cd source; borg create ../nas::monday .',
    at: 'nas',
    secret: PASSPHRASE,
    option: '--passphrase-file',
    chosen: 'monday',
  },
])('restores a folder and the latest SQLite file from $name', { timeout: 240_000 }, async (row) => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const at = (...names: string[]): string => join(cli.folder, ...names);
  const shell = (line: string): string =>
    execFileSync('sh', ['-ec', line], {
      cwd: cli.folder,
      stdio: 'pipe',
      env: { PATH: process.env['PATH'], HOME: cli.folder },
    }).toString();
  cli.write('key', row.secret);
  shell(`mkdir -p source/uploads live/uploads; echo restored > source/uploads/invoice.txt
    sqlite3 source/shop-30-09-2026.sqlite 'CREATE TABLE orders (item)'; touch -d 2026-09-30 source/shop-30-09-2026.sqlite
    sqlite3 source/shop-13-10-2026.sqlite "CREATE TABLE orders (item); INSERT INTO orders VALUES ('lantern')"
    sqlite3 live/shop.db 'CREATE TABLE orders (item)'; ${row.make}`);
  const proved = await cli.run('prove', at(row.at), row.option, at('key'), '--no-save');
  expect(proved.stdout, proved.stderr).toContain('Verified');

  const fields = {
    secrets: { backup_key: { sources: [{ file: at('key') }] } },
    backups: { all: { at: at(row.at), key: 'backup_key' } },
    places: { db: { sqlite: at('live/shop.db') }, uploads: { folder: at('live/uploads') } },
  };
  const restores = [{ on: 'db' }, { on: 'uploads', only: 'uploads' }].map((one) => ({
    id: `restore-${one.on}`,
    kind: 'restore',
    backup: 'all',
    point_of_no_return: true,
    ...one,
  }));
  const steps = stepsIn(
    writeSystem(at('shop'), fields, { 'shop-restore': runbookText('shop-restore', restores) }),
    cli.data,
  );
  await writeStepFiles(at('kit'), 'shop', steps);
  mkdirSync(at('kit', KIT_PATHS.secrets, 'shop'), { recursive: true });
  writeFileSync(
    at('kit', secretPath('shop', 'backup_key')),
    await encryptTo(SAMPLE_RECIPIENT, Buffer.from(row.secret)),
  );
  const setUp = printedStep('', {
    commands: ['set -o pipefail', `KIT=${at('kit')} RAM=$PWD KEY=${cli.write('kit.key', SAMPLE_KEY)}`],
  });
  const typed = [setUp, ...flatSteps(steps.procedures[0])];
  if (row.name !== 'Borg') {
    shell('head -c -5 nas/* > truncated');
    const refused = await followSteps(typed, {
      folder: cli.folder,
      values: { BACKUP_ALL: at('truncated') },
      isPasted: true,
    });
    expect(shell("ls live/uploads; sqlite3 live/shop.db 'SELECT count(*) FROM orders'"), refused.output).toBe('0\n');
  }
  const { isDone, output } = await followSteps(typed, { folder: cli.folder, values: { BACKUP_ALL: row.chosen } });
  expect(isDone, output).toBe(true);
  expect(readFileSync(at('live/uploads/invoice.txt'), 'utf8'), output).toBe('restored\n');
  expect(shell("sqlite3 live/shop.db 'SELECT item FROM orders'"), output).toBe('lantern\n');
});
