/** Servers that are started by the first test file that needs them, shared by all workers, and stopped after the run. */
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { z } from 'zod';
import { withLock } from '../../scripts/lock.mjs';

const FOLDER = 'BLACKSTART_TEST_SERVERS';

/** Vitest's global setup. Returns the teardown. */
export function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'servers-'));
  process.env[FOLDER] = folder;
  writeFileSync(join(folder, 'pids'), '');
  return () => {
    for (const pid of readFileSync(join(folder, 'pids'), 'utf8').split('\n').filter(Boolean)) kill(Number(pid));
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  };
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The server has already exited.
  }
}

/**
 * Returns the address of the named server, and starts it if this is the first request in the run.
 * @param start starts the server in an empty folder, and returns its address and its process IDs
 */
export function sharedServer<Address>(
  name: string,
  schema: z.ZodType<Address>,
  start: (folder: string) => Promise<{ address: Address; pids: readonly number[] }>,
): Promise<Address> {
  const run = process.env[FOLDER];
  if (run === undefined) throw new Error('shared-servers.ts is not in the globalSetup of this suite');
  const file = join(run, `${name}.json`);
  return withLock(`${name}-${basename(run)}`, async () => {
    if (!existsSync(file)) {
      mkdirSync(join(run, name), { recursive: true });
      const { address, pids } = await start(join(run, name));
      appendFileSync(join(run, 'pids'), pids.map((pid) => `${pid}\n`).join(''));
      writeFileSync(file, JSON.stringify(address));
    }
    return schema.parse(JSON.parse(readFileSync(file, 'utf8')));
  });
}
