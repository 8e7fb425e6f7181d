// @needs hosts, postgres
// @long variant of test/e2e/rebuild.test.ts
/** Keeps a rehearsed systemd service from a terminal without a display, and uses the command that it prints. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { BLACKSTART } from '../integration/command-line.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { installBilling } from '../support/hosts/projects/billing.ts';
import { USER } from '../support/hosts/projects/project.ts';
import { runProgram } from '../support/hosts/shell.ts';

const SLOW = { timeout: FIRST_START_MS };

let lab: HostLab;
let laptop: Laptop;

beforeAll(async () => {
  lab = await startHostLab();
  laptop = laptopFor(lab, 'billing');
  const production = await lab.startHost({ systemd: true });
  await (await installBilling(lab, production)).backUp(laptop.nas);
  await laptop.add(production, '--no-rehearse');
  await production.destroy();
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  laptop.remove();
});

const leftovers = (): string[] =>
  readdirSync(join(laptop.data, 'scratch')).filter((name) => /^(?:host|bs)-/u.test(name));

it.each([
  { signal: 'SIGINT', status: 0 },
  { signal: 'SIGKILL', status: null },
] as const)('serves the site without the folder lock, and removes it on $signal', SLOW, async ({ signal, status }) => {
  const env = { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] };
  const child = spawn(BLACKSTART, ['rehearse', 'billing', '--keep', '--data-dir', laptop.data, ...UNLOCK], { env });
  onTestFinished(() => void child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
  await vi.waitUntil(() => output.includes('press Ctrl-C') || child.exitCode !== null, SLOW);
  const curl = /^ {2}(curl --proxy .*)$/mu.exec(output)?.[1] ?? expect.fail(output);

  const account = await runProgram(['sh', '-c', `${curl}api/v1/user --user ${USER.name}:${USER.password}`]);
  expect(account).toContain(`"login":"${USER.name}"`);
  expect(await laptop.run(...ENROLL.with(2, signal))).toMatchObject({ status: 0 });
  expect(leftovers()).not.toEqual([]);

  child.kill(signal);
  await once(child, 'exit');
  expect(child.exitCode, output).toBe(status);
  await expect.poll(leftovers, { timeout: 30_000 }).toEqual([]);
  expect(await laptop.run('audit-log', 'verify')).toMatchObject({ status: 0 });
});
