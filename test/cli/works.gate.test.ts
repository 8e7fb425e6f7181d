/** Tests the health check step against local test servers. */
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { START_COMMAND } from '../support/start-command.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';

const Answer = z.object({ run: z.object({ steps: z.array(z.unknown()) }) });
const whole = runbookText('whole', [{ id: 'works', kind: 'check', check: 'works' }]);

let cli: CommandFolder;
const servers: Server[] = [];
beforeEach(() => {
  cli = commandFolder({ PASS: 'a long passphrase of Kim' });
});
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
  return cli.remove();
});

/** @param statuses status codes of the first responses; later responses are 200 */
async function listen(page: string, ...statuses: number[]) {
  const asked: unknown[] = [];
  const server = createServer((request, response) => {
    response.writeHead(statuses[asked.length] ?? 200).end(page);
    asked.push(request.url);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { asked, http: `http://127.0.0.1:${z.object({ port: z.number() }).parse(server.address()).port}/health` };
}

async function run(mode: Mode, system: object, ...more: string[]) {
  const folder = writeSystem(join(cli.folder, 'shop'), system, { whole });
  const said = await cli.run(
    START_COMMAND[mode],
    'whole',
    '--runbooks',
    folder,
    '--operator',
    'Kim',
    '--json',
    ...more,
  );
  return { ...said, step: said.stdout === '' ? null : Answer.safeParse(JSON.parse(said.stdout)).data?.run.steps[0] };
}

it('polls the live address in a live run until it responds as expected', async () => {
  const { asked, http } = await listen('Teapot', 503);
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const reasons = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'];
  const said = await run('live', { works: { http, contains: 'Teapot' } }, ...reasons);
  expect(said.status, said.stdout + said.stderr).toBe(0);
  expect(asked).toEqual(['/health', '/health']);
});

it('requests only the sandbox in a rehearsal, and nothing without one', async () => {
  const live = await listen('Teapot');
  const sandbox = await listen('empty');
  const moved = await listen('HTTP 200', 302);
  const works = { http: live.http };
  expect((await run('rehearsal', { works })).step).toMatchObject({ reason: 'Simulated' });
  for (const wrong of [{ http: sandbox.http, contains: 'Teapot' }, { http: moved.http }]) {
    const rehearsal = { works: { ...wrong, within: '2s' } };
    expect((await run('rehearsal', { works, rehearsal })).step).toMatchObject({ state: 'failed' });
  }
  expect((await run('rehearsal', { works, rehearsal: { works: { http: sandbox.http } } })).status).toBe(0);
  const same = await run('rehearsal', { works, rehearsal: { works: { http: `${live.http}/other` } } });
  expect(same.stdout + same.stderr).toContain('This health check points to the production system');
  expect(live.asked).toEqual([]);
});
