/** Helpers for moving systems to another laptop with a kit. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { PackedKit } from '../../electron/contract/kit.ts';
import { type CommandFolder, commandFolder } from './command-folder.ts';
import { OPERATOR_ENV, UNLOCK } from './hosts/operator.ts';
import { typedPage } from './paper-sheets.ts';

export const CUSTODIANS = ['Nina', 'Tomas', 'Aylin', 'Jonas', 'Mira'];

/**
 * Puts the snapshot key on paper, 3 of 5, and reads every sheet back.
 * @returns What a person would type from each sheet.
 */
export async function printSnapshotKey(
  laptop: Pick<CommandFolder, 'run' | 'folder' | 'write'>,
  ...more: string[]
): Promise<string[]> {
  const folder = join(laptop.folder, `sheets${more.length}`);
  const split = ['--people', ...CUSTODIANS, '--threshold', '3', '--folder', folder];
  const made = await laptop.run('keys', 'create', '--snapshot-key', ...split, ...more);
  expect(made.status, made.stderr).toBe(0);
  const sheets = CUSTODIANS.map((_, at) =>
    typedPage(at + 1, readFileSync(join(folder, `sheet-${at + 1}.html`), 'utf8')),
  );
  const read = await laptop.run('keys', 'read-back', '--key', 'snapshots', '--sheets', ...writeSheets(laptop, sheets));
  expect(read.status, read.stdout + read.stderr).toBe(0);
  return sheets;
}

export const writeSheets = ({ write }: Pick<CommandFolder, 'write'>, sheets: readonly string[]): string[] =>
  sheets.map((text, at) => write(`typed-${at + 1}.txt`, text));

/** It has no keyring, and its own home folder. */
export function bareLaptop(
  env: Record<string, string> = {},
): CommandFolder & { home: string; runLocked: CommandFolder['run'] } {
  const home = commandFolder();
  const cli = commandFolder({ HOME: home.folder, ...OPERATOR_ENV, ...env });
  return {
    ...cli,
    home: home.folder,
    run: (...args) => cli.run(...args, ...UNLOCK),
    runLocked: cli.run,
    remove: () => [cli, home].forEach((one) => one.remove()),
  };
}

export function freshLaptop(env: Record<string, string> = {}): ReturnType<typeof bareLaptop> {
  const fresh = bareLaptop(env);
  onTestFinished(() => fresh.remove());
  return fresh;
}

export async function pack(from: Pick<CommandFolder, 'run'>, to: string, ...more: string[]): Promise<PackedKit> {
  const result = await from.run('kit', 'pack', to, '--no-program', '--json', ...more);
  expect(result.status, result.stderr).toBe(0);
  return PackedKit.parse(result.json());
}
