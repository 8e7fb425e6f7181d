// @needs hosts, postgres
/** Keeps a rehearsed systemd service on a sandbox server. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { keepAndLogIn, listLeftovers } from '../support/hosts/kept-site.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { installBilling } from '../support/hosts/projects/billing.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { ALLOW_SANDBOX } from '../support/hosts/allow-sandbox.ts';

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

it(
  'serves a site with differences from a sandbox server, and removes it there if Blackstart is killed',
  SLOW,
  async () => {
    const server = await lab.startHost({ systemd: true, packages: ['curl', 'uidmap'] });
    await server.run(ALLOW_SANDBOX);
    const file = join(laptop.folder, 'billing.system.yaml');
    appendFileSync(file, `rehearsal: { places: { server: { ssh: root@${server.address} } } }\n`);
    const hosts = (): Promise<string> => server.run('ls /var/tmp | grep blackstart-host || true');
    const dropAttachments =
      'gunzip <"$0" | tar --delete --wildcards "*attachments*" | gzip >"$0.new" && mv "$0.new" "$0"';
    await runProgram(['sh', '-c', dropAttachments, filesBackup]);
    const { child, stdout } = await keepAndLogIn(laptop.data, { ...lab.env, ...OPERATOR_ENV }, UNLOCK);
    expect.soft(stdout).toContain('differs from production');
    expect(await hosts()).not.toBe('');
    child.kill('SIGKILL');
    await expect.poll(hosts, { timeout: 30_000, interval: 500 }).toBe('');
    await expect.poll(() => listLeftovers(laptop.data), { timeout: 30_000 }).toEqual([]);
  },
);
