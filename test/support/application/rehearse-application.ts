/**
 * Helpers for rehearsals that start an application, and for test listeners that the application must not be able to
 * reach.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type ListenOptions } from 'node:net';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { z } from 'zod';
import { HealthReport } from '../../../electron/contract/health-results.ts';
import { attempt } from '../../../electron/engine/base/platform/attempt.ts';
import { type CommandFolder, commandFolder } from '../command-folder.ts';
import { runbookText, writeSystem } from '../system-folder.ts';

const Step = z.looseObject({ id: z.string(), state: z.string(), reason: z.string().nullish() });
const Answer = z.object({
  run: z.object({ id: z.string(), steps: z.array(Step), health_checks: HealthReport.optional() }),
});

export const WORKS_STEP = { id: 'works', kind: 'check', check: 'works', restores_service: true };
export const REHEARSE = ['rehearse', 'whole', '--operator', 'Kim', '--json'];

export function folderOfTest(env: Record<string, string> = {}): CommandFolder {
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  return cli;
}

export function writeShop(cli: CommandFolder, system: object, steps: readonly object[]): string {
  return writeSystem(join(cli.folder, 'shop'), system, { whole: runbookText('whole', steps) });
}

/** `states` has `not proven` for a simulated step. `printed` is all program output that is stored in the audit log. */
export async function rehearse(cli: CommandFolder, system: object, steps: readonly object[]) {
  const said = await cli.run(...REHEARSE, '--runbooks', writeShop(cli, system, steps));
  if (said.stdout === '') throw new Error(said.stderr);
  const { run } = Answer.parse(said.json());
  const states = Object.fromEntries(
    run.steps.map(({ id, state, reason }) => [id, reason === 'Simulated' ? 'not proven' : state]),
  );
  const blobs = readdirSync(join(cli.data, 'blobs'), { recursive: true, withFileTypes: true }).filter((one) =>
    one.isFile(),
  );
  const printed = blobs
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    .filter((text) => !text.startsWith('{"format"'));
  const report = async (): Promise<string> => (await cli.run('report', run.id, '--format', 'json')).stdout;
  const results = run.health_checks?.rows.map(({ result }) => result);
  return {
    states,
    results,
    report,
    printed: printed.join('\n'),
    why: `${said.stderr}\n${printed.join('\n').slice(-6000)}`,
  };
}

/** Starts a listener that counts incoming connections. */
export async function listenOnHost(at: ListenOptions = { host: '127.0.0.1', port: 0 }) {
  const heard = { port: 0, connections: 0 };
  const server = createServer((socket) => {
    heard.connections += 1;
    socket.on('error', () => {}).end('HTTP/1.0 200 OK\r\n\r\nTeapot');
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(at, resolve));
  heard.port = z.object({ port: z.number() }).safeParse(server.address()).data?.port ?? 0;
  return heard;
}

export function processesNaming(text: string): string[] {
  return readdirSync('/proc').filter(
    (pid) => attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.includes(text) === true,
  );
}
