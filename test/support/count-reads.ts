/** Runs a command under strace, and counts the bytes that it and its programs read from each backup in `nas/`. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { blackstart } from '../integration/command-line.ts';

export async function countReads(argv: readonly string[], place: { cwd: string; env: Record<string, string> }) {
  const logs = mkdtempSync(join(place.cwd, 'trace-'));
  const strace = ['strace', '--seccomp-bpf', '-ff', '-y', '-s0', '-e', 'trace=read,pread64', '-o', join(logs, 'log')];
  const result = await blackstart(argv, { ...place, as: (command) => [...strace, ...command] });
  const reads = listFiles(logs).flatMap(({ path }) => [
    ...readFileSync(path, 'latin1').matchAll(/\/nas\/([^/>]+).* = (\d+)$/gmu),
  ]);
  const bytesOf = (backup: string): number =>
    reads.reduce((sum, [, name, bytes]) => sum + (name === backup ? Number(bytes) : 0), 0);
  return { ...result, bytesOf };
}
