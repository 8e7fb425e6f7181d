/** One small backup for each format and kind of key, and every way in which Blackstart opens it. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { printedStep } from '../../electron/engine/script-writer/printed-step.ts';
import { secretPath } from '../../electron/engine/runbooks/kit/kit-layout.ts';
import { encryptTo } from '../../electron/engine/snapshots/store/key.ts';
import { flatSteps, followSteps, stepsIn, writeStepFiles } from './printed-steps.ts';
import { RestoreBench } from './restore-step.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from './snapshots.ts';

export interface EncryptedBackup {
  name: string;
  /** Saves the folder `source` at `at`. It may use the file `passphrase` or remove it, and may write the file `key`. */
  make: string;
  at: string;
  only?: string;
  /** What the kit's operator selects, or null if the kit's command prompts on a terminal. */
  restorePoint?: string | null;
}

export const ARCHIVE = 'tar -cz -C source .';
export const GPG = 'gpg --batch --s2k-count=65536 --pinentry-mode=loopback --passphrase-file passphrase';
export const NEW_GPG_KEY = `mkdir -m 700 .gnupg; echo 's2k-count 65536' > .gnupg/gpg-agent.conf
  trap 'gpgconf --kill all' EXIT; ${GPG} --quick-generate-key shop future-default`;

export class EncryptedShop extends RestoreBench {
  readonly #backup: EncryptedBackup;
  /** The file of each secret. The names differ from those that `prove` gives a key and its passphrase. */
  readonly #files: Record<string, string>;
  readonly keyOptions: string[];

  constructor(backup: EncryptedBackup) {
    super();
    onTestFinished(this.cli.remove);
    this.#backup = backup;
    this.cli.write('passphrase', 'a lantern\'s "pass" $phrase\n');
    this.shell(`mkdir source live nas; echo paid > source/invoice.txt; ${backup.make}`);
    const given = ['key', 'passphrase'].filter((name) => existsSync(this.at(name)));
    this.keyOptions = given.flatMap((name) => [`--${name}-file`, this.at(name)]);
    this.#files = Object.fromEntries(given.map((name, index) => [index === 0 ? 'nas' : 'nas_passphrase', name]));
  }

  shell(script: string): void {
    const { folder } = this.cli;
    execFileSync('sh', ['-ec', script], {
      cwd: folder,
      stdio: 'pipe',
      env: { PATH: process.env['PATH'], HOME: folder },
    });
  }

  /** @param first Steps before the restore. */
  describe(...first: object[]): void {
    const { at, only = '.' } = this.#backup;
    const secrets = Object.entries(this.#files).map(
      ([name, file]) => [name, { sources: [{ file: this.at(file) }], binary: file === 'key' }] as const,
    );
    const system = {
      secrets: Object.fromEntries(secrets),
      backups: { files: { at: this.at(at), key: 'nas', only } },
      places: { files: { folder: this.at('live') } },
      rehearsal: { places: { files: 'temporary' } },
    };
    this.write(system, [...first, { backup: 'files', on: 'files' }]);
  }

  async expectToOpenEverywhere(): Promise<void> {
    const { at, restorePoint = '' } = this.#backup;
    const proved = await this.cli.run('prove', this.at(at), ...this.keyOptions, '--no-save');
    expect(proved.stdout, proved.stderr).toContain('Verified');
    this.describe();
    const run = await this.run('live');
    expect(run.status, run.why).toBe(0);
    this.#takeRestoredFile();
    if (restorePoint === null) return;
    await this.#followKit(restorePoint);
    this.#takeRestoredFile();
  }

  #takeRestoredFile(): void {
    expect(readFileSync(this.at('live/invoice.txt'), 'utf8')).toBe('paid\n');
    rmSync(this.at('live/invoice.txt'));
  }

  async #followKit(restorePoint: string): Promise<void> {
    const steps = stepsIn(this.runbooks, this.cli.data);
    await writeStepFiles(this.at('kit'), 'shop', steps);
    for (const [name, file] of Object.entries(this.#files)) {
      const path = this.at(`kit/${secretPath('shop', name)}`);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, await encryptTo(SAMPLE_RECIPIENT, readFileSync(this.at(file))));
    }
    const variables = `KIT=${this.at('kit')} RAM=$PWD KEY=${this.cli.write('kit.key', SAMPLE_KEY)}`;
    const setUp = printedStep('', { commands: ['set -o pipefail', "trap 'gpgconf --kill all' EXIT", variables] });
    const operator = { folder: this.cli.folder, values: { BACKUP_FILES: restorePoint } };
    const { isDone, output } = await followSteps([setUp, ...flatSteps(steps.procedures[0])], operator);
    expect(isDone, output).toBe(true);
  }
}
