// @needs hosts, postgres
// @long variant of test/e2e/rebuild.test.ts
/** Keeps a rehearsed systemd service from a terminal without a display, and uses the command that it prints. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync } from 'node:fs';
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
let filesBackup: string;

beforeAll(async () => {
  lab = await startHostLab();
  laptop = laptopFor(lab, 'billing');
  const production = await lab.startHost({ systemd: true });
  const billing = await installBilling(lab, production);
  filesBackup = (await billing.backUp(laptop.nas)).files;
  await laptop.add(production, '--no-rehearse');
  await production.destroy();
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  laptop.remove();
});

const leftovers = (): string[] =>
  readdirSync(join(laptop.data, 'scratch')).filter((name) => /^(?:host|bs)-/u.test(name));

async function keepAndLogIn(): Promise<{ child: ChildProcess; output: string }> {
  const env = { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] };
  const child = spawn(BLACKSTART, ['rehearse', 'billing', '--keep', '--data-dir', laptop.data, ...UNLOCK], { env });
  onTestFinished(() => void child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
  await vi.waitUntil(() => output.includes('press Ctrl-C') || child.exitCode !== null, SLOW);
  const curl = /^ {2}(curl --proxy .*)$/mu.exec(output)?.[1] ?? expect.fail(output);
  const account = await runProgram(['sh', '-c', `${curl}api/v1/user --user ${USER.name}:${USER.password}`]);
  expect(account).toContain(`"login":"${USER.name}"`);
  return { child, output };
}

it('serves the site without the folder lock, and removes it on Ctrl-C', SLOW, async () => {
  const { child } = await keepAndLogIn();
  expect(await laptop.run(...ENROLL)).toMatchObject({ status: 0 });
  expect(leftovers()).not.toEqual([]);
  child.kill('SIGINT');
  await once(child, 'exit');
  expect(leftovers()).toEqual([]);
  expect(await laptop.run('audit-log', 'verify')).toMatchObject({ status: 0 });
  expect(child.exitCode).toBe(0);
});

it(
  'serves a site with differences from a sandbox server, and removes it there if Blackstart is killed',
  SLOW,
  async () => {
    const server = await lab.startHost({ systemd: true, packages: ['curl', 'uidmap'] });
    // A user namespace can only mount these if they are visible without masks.
    await server.run(
      'for kind in proc sysfs; do mkdir -p /run/whole/$kind; mount -t $kind none /run/whole/$kind; done',
    );
    const file = join(laptop.folder, 'billing.system.yaml');
    appendFileSync(file, `rehearsal: { places: { server: { ssh: root@${server.address} } } }\n`);
    const hosts = (): Promise<string> => server.run('ls /var/tmp | grep blackstart-host || true');
    const dropAttachments =
      'gunzip <"$0" | tar --delete --wildcards "*attachments*" | gzip >"$0.new" && mv "$0.new" "$0"';
    await runProgram(['sh', '-c', dropAttachments, filesBackup]);
    const { child, output } = await keepAndLogIn();
    expect.soft(output).toContain('differs from production');
    expect(await hosts()).not.toBe('');
    child.kill('SIGKILL');
    await expect.poll(hosts, { timeout: 30_000, interval: 500 }).toBe('');
    await expect.poll(leftovers, { timeout: 30_000 }).toEqual([]);
  },
);
