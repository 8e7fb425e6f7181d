/**
 * Installs Blackstart in a clean root, with data folders that send their nightly run results to a real ntfy server in
 * that root.
 */
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';
import type { CleanRoot } from '../install/clean-root.ts';
import { nightlyRunbook } from '../support/nightly-runbook.ts';
import type { RunningRoot } from './running-root.ts';

/** A nightly run takes minutes on an emulated machine. */
export const SLOWLY = { interval: 1000, timeout: 480_000 };
const NTFY = '127.0.0.1:8080';
/** Contains characters that are special to cron and systemd. */
const PROGRAM = "/opt/Kim's 5% $HOME/program";
const Message = z.object({ title: z.string(), message: z.string(), priority: z.int() });

type Laptop = Pick<RunningRoot, 'must'>;

export interface NightlyRun {
  /** Runs Blackstart on the data folder and returns its output. Throws if it fails. */
  run(words: string): string;
  setTimer(at: string, more?: string): string;
  messages(): z.infer<typeof Message>[];
  /** Waits for a message, then returns one line per message with its priority, title and text. */
  delivered(): Promise<string>;
  /** Waits until the nightly run has started, then sends it the signal. */
  signal(signal: 'KILL' | 'STOP'): Promise<void>;
}

export function installBlackstart(root: CleanRoot): void {
  const { files } = z
    .object({ files: z.array(z.string()) })
    .parse(JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')));
  const modules = ['better-sqlite3', 'commander', '@lydell', '@napi-rs'].map((name) => `node_modules/${name}`);
  for (const part of ['package.json', ...files, ...modules].filter((one) => existsSync(join(ROOT, one))))
    cpSync(join(ROOT, part), root.path(join(PROGRAM, part)), { recursive: true });
  cpSync(process.execPath, root.path(join(PROGRAM, '../runtime/node')));
  symlinkSync(join(PROGRAM, 'electron/cli/blackstart'), root.path('/usr/local/bin/blackstart'));
}

/** The server keeps its messages in memory only. */
export async function startNtfy(laptop: Laptop): Promise<void> {
  laptop.must(
    `: >ntfy.yml; ntfy serve -c ntfy.yml --listen-http ${NTFY} --visitor-request-limit-burst 9999 >ntfy.log 2>&1 &`,
  );
  await vi.waitFor(() => laptop.must(`curl -sSf http://${NTFY}/v1/health`), SLOWLY);
}

/** Creates a data folder with one backup, and an ntfy topic with the same name. */
export function prepareNight(laptop: Laptop, name: string, query?: string): NightlyRun {
  laptop.must(`mkdir -p ${name}/own; cd ${name}; echo http://${NTFY}/${name} >hook
    sqlite3 wiki.db 'CREATE TABLE pages AS SELECT 1'
    echo ${Buffer.from(nightlyRunbook({ query })).toString('base64')} | base64 -d >own/wiki.runbook.md`);
  const run: NightlyRun['run'] = (words) =>
    laptop.must(`cd ${name}; blackstart --data-dir "Kim's 5%" --runbooks own ${words}`);
  const messages: NightlyRun['messages'] = () =>
    (laptop.must(`curl -sf 'http://${NTFY}/${name}/json?poll=1'`).match(/.+/gu) ?? []).map((line) =>
      Message.parse(JSON.parse(line)),
    );
  return {
    run,
    messages,
    setTimer: (at, more = '') => run(`timer set --at ${at} --webhook-file hook --webhook-service ntfy ${more}`),
    async delivered() {
      await expect.poll(messages, SLOWLY).not.toEqual([]);
      return messages()
        .map(({ priority, title, message }) => `${priority} ${title} ${message}`)
        .join('\n');
    },
    async signal(signal) {
      const find = `pgrep -f '^/opt/.*blackstart.mjs prove --all .*/${name}/hook'`;
      laptop.must(`kill -${signal} ${await vi.waitFor(() => laptop.must(find), SLOWLY)}`);
    },
  };
}
