/** Runs the merge program on a folder, with the inputs that a run would send. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type MergeRequest, programArchive } from '../../electron/engine/platforms/server/merge/request.ts';
import { type MergeAnswer, parseAnswer } from '../../electron/engine/platforms/server/rebuild/call-merge.ts';
import { STATE_FOLDER } from '../../electron/engine/platforms/server/rebuild/server-snapshot.ts';
import { type ConfigFile, fileOfRoot } from '../../electron/engine/snapshots/store/source.ts';

/** Keyed by the absolute path. */
export type Texts = Readonly<Record<string, string>>;

export const toFiles = (texts: Texts): ConfigFile[] =>
  Object.entries(texts).map(([path, text]) => ({ ...fileOfRoot(path, text), mode: 0o644 }));

export function requestOf(
  files: Texts,
  setup: Partial<MergeRequest['setup']> = {},
  server: Partial<MergeRequest['server']> = {},
): MergeRequest {
  const lists = { deleted: [], disabled: [], supporting: [], mounts: [], logs: [], devices: [], attributed: [] };
  return {
    system: 'depot',
    swapFiles: [],
    dataFolders: ['/home', '/srv/app'],
    server: { accounts: [], groups: [], cron_files: [], firewalls: [], ...server },
    setup: { status: '', diversions: '', interface: '', ...lists, ...setup },
    stored: toFiles(files),
    settings: toFiles(files),
  };
}

export class TargetFolder {
  readonly root = realpathSync(mkdtempSync(join(tmpdir(), 'merge-')));
  operator = 'root';

  static async create(files: Texts, request: MergeRequest): Promise<TargetFolder> {
    const target = new TargetFolder();
    onTestFinished(() => rmSync(target.root, { recursive: true }));
    for (const folder of ['/usr', '/var/lib/dpkg/updates', `${STATE_FOLDER}/merge`])
      mkdirSync(target.at(folder), { recursive: true });
    target.write({ '/var/lib/dpkg/status': '', ...files });
    execFileSync('tar', ['-xmf', '-', '-C', target.at(`${STATE_FOLDER}/merge`)], {
      input: await programArchive(request),
    });
    return target;
  }

  at(path: string): string {
    return join(this.root, path);
  }

  read(path: string): string {
    return readFileSync(this.at(path), 'utf8');
  }

  write(files: Texts): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(this.at(path)), { recursive: true });
      writeFileSync(this.at(path), text);
    }
  }

  /** It also throws if Perl prints a warning. */
  merge(args: string, input: Buffer = Buffer.of()): MergeAnswer {
    const program = this.at(`${STATE_FOLDER}/merge/merge.pl`);
    const env = { PATH: process.env['PATH'], SUDO_USER: this.operator };
    const { status, stdout, stderr } = spawnSync('perl', [program, ...args.split(' ')], {
      env,
      input,
      encoding: 'utf8',
    });
    if (status !== 0 || stderr !== '') throw new Error(`${args} ended with ${status}: ${stderr}`);
    return parseAnswer(stdout);
  }
}
