/** Tests the health check step against local test servers. */
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { START_COMMAND } from '../support/start-command.ts';
import { HealthReport } from '../../electron/contract/health-results.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';

const Answer = z.object({ run: z.object({ steps: z.array(z.unknown()), health_checks: HealthReport.optional() }) });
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

const run = (mode: Mode, system: object, ...more: string[]) => runText(whole, mode, system, more);

function runNamed(checks: string[], mode: Mode, system: object, ...more: string[]) {
  const step = { id: 'works', kind: 'check', check: 'works', checks, restores_service: true };
  return runText(runbookText('whole', [step]), mode, system, more);
}

async function runText(text: string, mode: Mode, system: object, more: string[]) {
  const folder = writeSystem(join(cli.folder, 'shop'), system, { whole: text });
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
  const shown = said.stdout === '' ? undefined : Answer.safeParse(JSON.parse(said.stdout)).data?.run;
  const rows = shown?.health_checks?.rows.map(({ name, result }) => `${name}: ${result}`);
  return { ...said, step: shown?.steps[0], rows };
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

it('runs the checks that a step names, and a failed one leaves the recovery not verified', async () => {
  const runs = join(cli.folder, 'runs');
  const works = [
    { name: 'Mail arrives', run: ['false'] },
    { name: 'The shop opens', http: (await listen('Teapot')).http },
    {
      name: 'The tests pass',
      run: ['sh', '-c', 'echo run >> "$0"; echo FAIL', runs],
      expect: { contains: 'OK' },
      once: true,
    },
  ];
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const answers = cli.write(
    'answers.yaml',
    JSON.stringify({ failures: { works: [{ do: 'override', by: 'Kim', reason: 'A test' }] } }),
  );
  const more = ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test', '--answers', answers];
  const said = await runNamed(['The tests pass', 'The shop opens'], 'live', { works }, ...more);
  expect(said.rows, said.stdout + said.stderr).toEqual(['The tests pass: failed', 'The shop opens: passed']);
  expect(said.stderr).toContain('without verifying that Shop is recovered. 1 of 2 health checks failed.');
  expect(said.status).toBe(1);
  expect(readFileSync(runs, 'utf8')).toBe('run\n');
});

it('shows the checks that a rehearsal leaves out as skipped', async () => {
  const live = await listen('Teapot');
  const sandbox = await listen('Teapot');
  const works = ['Mail arrives', 'The shop opens'].map((name) => ({ name, http: live.http }));
  const rehearsal = { works: { name: 'The shop opens', http: sandbox.http } };
  expect((await run('rehearsal', { works, rehearsal })).rows).toEqual([
    'The shop opens: passed',
    'Mail arrives: skipped',
  ]);
  expect((await runNamed(['Mail arrives'], 'rehearsal', { works, rehearsal })).rows).toEqual(['Mail arrives: skipped']);
  expect(live.asked).toEqual([]);
});

it("runs the system's own checks with the parameters of the rehearsal", async () => {
  const live = await listen('Teapot');
  const sandbox = await listen('Teapot');
  const system = {
    values: { url: live.http },
    works: [{ name: 'The shop opens', http: '{{url}}' }],
    rehearsal: { works: 'same', values: { url: sandbox.http } },
  };
  expect((await runNamed(['The shop opens'], 'rehearsal', system)).rows).toEqual(['The shop opens: passed']);
  expect([live.asked, sandbox.asked]).toEqual([[], ['/health']]);
});
