// @needs 7z, sqlite3, zip
/**
 * Conformance suite for every format: an intact backup yields its data, corruption is detected through every wrapper,
 * and a restore test leaves nothing behind.
 */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RestoreTest } from '../../../../electron/contract/restore-test.ts';
import { BackupRestore } from '../../../../electron/contract/restore.ts';
import { listFiles, namesInFolder } from '../../../../electron/engine/base/files/file-access.ts';
import { FORMAT_IDS } from '../../../../electron/engine/detection/formats/registry.ts';
import { commandFolder, type CommandFolder } from '../../../support/command-folder.ts';
import { openFilesIn } from '../../../support/open-files.ts';
import { backUpWithRestic, ITEMS, PASSPHRASE, runIn, type Sample } from './sample.ts';
import { endsIn, hasBackupName } from '../../../../electron/engine/backups/names/extensions.ts';
import { SAMPLES } from './samples.ts';
import { isLongRun } from '../../../support/property-seed.ts';

/** The only format that the default test run checks through the wrappers. */
const WRAPPED = 'sqlite';

const DAMAGES: Record<string, (file: string, size: number) => void> = {
  cut: (file, size) => truncateSync(file, Math.floor(size / 3)),
  emptied: (file) => truncateSync(file, 0),
  'without a file': (file) => rmSync(file),
};

const WRAPPINGS: Record<string, (folder: string, into: string) => void> = {
  tar: (folder, into) => void runIn(folder, ['tar', '-cf', join(into, 'all.tar'), '.']),
  'tar.gz': (folder, into) => void runIn(folder, ['tar', '-czf', join(into, 'all.tar.gz'), '.']),
  zip: (folder, into) => void runIn(folder, ['zip', '-ry', join(into, 'all.zip'), '.']),
  'a split 7z with a password': (folder, into) =>
    void runIn(folder, ['7zz', 'a', '-snl', '-mx1', '-mhe', `-p${PASSPHRASE}`, '-v1k', '-v1g', join(into, 'all.7z')]),
  restic: (folder, into) => backUpWithRestic(folder, join(into, 'all')),
};

let here: CommandFolder;
beforeAll(() => {
  here = commandFolder({ PASSPHRASE });
});
afterAll(() => here.remove());

function newFolder(): string {
  const folder = join(mkdtempSync(join(here.folder, 'case')), 'nas');
  mkdirSync(folder);
  for (const above of [here.folder, dirname(folder)]) chmodSync(above, 0o755);
  return folder;
}

/** Includes folder timestamps, which reveal a lock file that was created and removed. */
function fingerprint(folder: string): string[] {
  return ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })].map((name) => {
    const state = lstatSync(join(folder, name));
    const bytes = state.isFile() ? readFileSync(join(folder, name)) : '';
    return `${name} ${state.mode} ${state.mtimeMs} ${createHash('sha256').update(bytes).digest('hex')}`;
  });
}

const Answer = z.object({ outcome: z.string(), proofs: z.array(RestoreTest) });

async function prove(folder: string): Promise<{ outcome: string; proofs: RestoreTest[]; said: string }> {
  // Backdate the files, because a file written seconds ago may still be growing and is treated differently.
  const anHourAgo = Date.now() / 1000 - 3600;
  for (const { path } of listFiles(folder)) utimesSync(path, anHourAgo, anHourAgo);
  const before = fingerprint(folder);
  const result = await here.run('prove', folder, '--no-save', '--json', '--passphrase-env', 'PASSPHRASE');
  expect(fingerprint(folder)).toEqual(before);
  expect(namesInFolder(join(here.data, 'scratch'))).toEqual([]);
  await expect.poll(() => openFilesIn(folder, join(here.data, 'scratch'))).toEqual([]);
  expect(result.stdout + result.stderr).not.toContain(PASSPHRASE);
  // A repository that cannot even be listed produces an error instead of a test result.
  if (result.stdout === '')
    return { outcome: result.status === 1 ? 'fail' : 'refused', proofs: [], said: result.stderr };
  const answer = Answer.parse(result.json());
  return { ...answer, said: answer.proofs.map(({ summary }) => summary).join('\n') };
}

it('every format has a sample', () => {
  expect(FORMAT_IDS.filter((engine) => SAMPLES[engine] === undefined)).toEqual([]);
});

for (const engine of FORMAT_IDS) {
  const sample = SAMPLES[engine];
  if (sample !== undefined && (isLongRun || sample.isSlow !== true)) describe(engine, () => testSample(engine, sample));
}

function testSample(engine: string, sample: Sample): void {
  let made = '';
  beforeAll(async () => {
    made = newFolder();
    await sample.make(made, newFolder());
  });

  /** @returns null if the damage would remove the backup's only file, or cannot be detected in this format */
  function damaged(damage: string): string | null {
    if (sample.hasNoChecksums === true) return null;
    const copy = newFolder();
    cpSync(made, copy, { recursive: true, verbatimSymlinks: true });
    const files = listFiles(copy).toSorted((a, b) => b.size - a.size);
    const vital = files.find(({ path }) => sample.vital?.test(path.slice(copy.length)) !== false);
    if (vital === undefined) throw new Error('The sample lacks its vital file.');
    chmodSync(vital.path, 0o644); // Git's pack files are read-only.
    DAMAGES[damage]?.(vital.path, vital.size);
    return existsSync(vital.path) || files.length > 1 ? copy : null;
  }

  async function expectSound(folder: string): Promise<RestoreTest[]> {
    const { outcome, proofs, said } = await prove(folder);
    expect(sample.sound ?? ['pass'], said).toContain(outcome);
    if (outcome === 'pass') expect(proofs.flatMap(({ tables }) => tables.map(({ rows }) => rows))).toContain(ITEMS);
    return proofs;
  }

  it('is verified if intact', async () => {
    expect((await expectSound(made)).map(({ backup }) => backup.engine)).toEqual([engine]);
  });

  // Otherwise, an empty or corrupt one inside another backup would pass as an ordinary file.
  it('has a known extension, if it is a single file', () => {
    const [file, ...others] = readdirSync(made, { withFileTypes: true });
    const names = file?.isFile() === true && others.length === 0 ? [file.name] : [];
    expect(names.filter((name) => !hasBackupName(name) && !endsIn('foreign').test(name))).toEqual([]);
  });

  it('is restored into a folder, and nothing is restored if it is corrupt', async () => {
    const restore = (folder: string, to: string) =>
      here.run('restore', folder, '--to', to, '--json', '--passphrase-env', 'PASSPHRASE');
    const before = fingerprint(made);
    const to = newFolder();
    const sound = await restore(made, to);
    expect(sound.status, sound.stdout + sound.stderr).toBe(0);
    const { files, commands } = BackupRestore.parse(sound.json());
    expect([files?.count, fingerprint(made)]).toEqual([listFiles(to).length, before]);
    expect(Math.min(files?.bytes ?? 0, commands.length)).toBeGreaterThan(0);
    const cut = damaged('cut');
    const empty = newFolder();
    if (cut !== null) expect([(await restore(cut, empty)).status, namesInFolder(empty)]).toEqual([1, []]);
  });

  it.for(Object.keys(DAMAGES))('fails when %s', async (damage, { skip }) => {
    const { outcome, said } = await prove(damaged(damage) ?? skip());
    expect(outcome, said).toBe('fail');
  });

  const wrappings = Object.entries(WRAPPINGS).filter(
    ([name]) => isLongRun || (engine === WRAPPED && name !== 'restic'),
  );
  for (const [name, wrap] of wrappings)
    it(`is judged inside ${name}`, async () => {
      const wrapped = (folder: string): string => {
        const into = newFolder();
        wrap(folder, into);
        return into;
      };
      await expectSound(wrapped(made));
      for (const damage of Object.keys(DAMAGES)) {
        const folder = damaged(damage);
        if (folder === null) continue;
        const { outcome, said } = await prove(wrapped(folder));
        expect.soft(outcome, `${damage}: ${said}`).toBe('fail');
      }
    });
}
