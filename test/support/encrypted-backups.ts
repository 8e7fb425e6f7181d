/** One small backup for each format and kind of key, and every way in which Blackstart opens it. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import { RestoreBench } from './restore-step.ts';
import { saveSnapshotRecipient } from '../../electron/engine/snapshots/store/key.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from './snapshots.ts';
import { followReadme } from './stock-commands.ts';

export interface EncryptedBackup {
  name: string;
  /** Saves the folder `source` at `at`. It may use the file `passphrase` or remove it, and may write the file `key`. */
  make: string;
  at: string;
  only?: string;
  /** The stock commands prompt on a terminal, or leave a part of the backup to the operator. */
  needsOperator?: true;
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
    const { at, needsOperator } = this.#backup;
    const proved = await this.cli.run('prove', this.at(at), ...this.keyOptions, '--no-save');
    expect(proved.stdout, proved.stderr).toContain('Verified');
    this.describe();
    const run = await this.run('live');
    expect(run.status, run.why).toBe(0);
    expect(readFileSync(this.at('live/invoice.txt'), 'utf8')).toBe('paid\n');
    if (needsOperator !== true) await this.#followKit();
  }

  async #followKit(): Promise<void> {
    saveSnapshotRecipient(this.cli.data, SAMPLE_RECIPIENT);
    const packed = await this.cli.run('kit', 'pack', 'kit', '--no-program', '--runbooks', this.runbooks);
    expect(packed.status, packed.stderr).toBe(0);
    const work = followReadme(this.at('kit'), { typed: SAMPLE_KEY });
    expect(readFileSync(`${work}/shop/files/restored/invoice.txt`, 'utf8')).toBe('paid\n');
  }
}
