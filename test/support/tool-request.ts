/**
 * Builds tool requests with defaults for everything that a test does not care about, and a sink that keeps output in
 * memory.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import { createRedactor } from '../../electron/engine/base/secrets/create-redactor.ts';
import { spawnerIn } from '../../electron/engine/base/tool/spawner.ts';
import type { OutputSink, ToolRequest } from '../../electron/engine/base/tool/tool.ts';

export interface MemorySink extends OutputSink {
  text(): string;
  bytes(): Buffer;
}

export function memorySink(): MemorySink {
  const chunks: Uint8Array[] = [];
  const bytes = (): Buffer => Buffer.concat(chunks);
  return {
    write: (chunk) => void chunks.push(Uint8Array.from(chunk)),
    ready: async () => {},
    finish: async () => ({ sha256: createHash('sha256').update(bytes()).digest('hex'), size: bytes().length }),
    bytes,
    text: () => bytes().toString(),
  };
}

/**
 * The engine spawns tools directly until its spawner process is ready, and through the spawner after that. Both must
 * behave the same.
 */
export const SPAWN_MODES: readonly (readonly [string, { node?: string }])[] = [
  ['as a child of the engine', {}],
  ['as a child of the spawner', { node: process.execPath }],
];

export async function whenReady({ node }: { node?: string }): Promise<void> {
  if (node !== undefined) await vi.waitUntil(() => spawnerIn(node), { timeout: 30_000 });
}

let count = 0;
/** Returns a marker that is unique across all test processes. */
export function newMarker(): string {
  count += 1;
  return `test-${process.pid}-${count}-${process.hrtime.bigint()}/step/1`;
}

export function toolRequest(argv: readonly string[], more: Partial<ToolRequest> = {}): ToolRequest {
  return {
    stages: [argv],
    cwd: tmpdir(),
    env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
    marker: newMarker(),
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: memorySink(),
    ...more,
  };
}

export function fixtureProgram(name: string): string {
  return fileURLToPath(new URL(`../fixtures/programs/${name}`, import.meta.url));
}

/** Returns the running processes that have the marker in their environment, without using any engine code. */
export function pidsWithMarker(marker: string): number[] {
  return pidsWithEnv(`BLACKSTART_STEP=${marker}`);
}

/** Returns the running processes that have this `NAME=value` in their environment. */
export function pidsWithEnv(setting: string): number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const status = readFileSync(`/proc/${pid}/status`, 'utf8');
        return (
          !/^State:\s+[ZX]/mu.test(status) && readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(setting)
        );
      } catch {
        return false;
      }
    });
}
