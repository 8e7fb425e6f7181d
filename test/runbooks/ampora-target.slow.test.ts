// @needs kubectl
/**
 * Tests the steps that keep Ampora's runbook from touching production. Each runs on its own in a live run, with real
 * curl, kubectl and pg_isready.
 */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { missingForLab } from '../lab/ampora/ampora-lab.ts';
import { aimKubectlAt } from '../lab/kubernetes/no-cluster.ts';
import { loadRunbook } from '../support/load-runbook.ts';
import { finish, openLab } from '../support/run-lab.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PRODUCTION = 'ampora.acme.test';
const SANDBOX = `sandbox.${PRODUCTION}`;
const OVERLAYS = {
  sandbox: `configMapGenerator: [{ name: web, literals: [host=${SANDBOX}] }]`,
  prod: 'configMapGenerator: [{ name: web }]',
  copied: `configMapGenerator: [{ name: web, literals: [host=${PRODUCTION}] }]`,
  secret: 'secretGenerator: [{ name: ampora-secrets, literals: [master-key=old] }]',
};
const runbook = loadRunbook(join(SHIPPED, 'ampora', 'ampora-total-loss.runbook.md'));

describe.skipIf(missingForLab().length > 0)("the guards of Ampora's recovery", () => {
  const home = mkdtempSync(join(tmpdir(), 'bs-target-'));
  let url: string;
  const server = createServer((request, response) => {
    const [, status = '', body = ''] = request.url?.split('/') ?? [];
    response.writeHead(Number(status) || 404).end(body);
  });
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${z.object({ port: z.int() }).parse(server.address()).port}`;
    aimKubectlAt(url, home);
    writeFileSync(join(home, 'pg-password'), 'not-the-password\n', { mode: 0o600 });
    for (const [name, text] of Object.entries(OVERLAYS)) {
      const folder = join(home, 'deploy', 'kustomize', 'overlays', name);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'kustomization.yaml'), text);
    }
  });
  afterAll(() => {
    server.close();
    rmSync(home, { recursive: true });
  });

  async function stateOf(id: string, values: Record<string, string>): Promise<string> {
    const steps = runbook.steps
      .filter((step) => step.id === id)
      .map((step) => ({ ...step, needs: [], block: { ...step.block, when: undefined } }));
    const lab = openLab({
      findRunbook: () => ({ ...runbook, steps, front: { ...runbook.front, roles: {} } }),
      processEnv: { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: home },
    });
    const params = {
      restore_to: '2026-11-20 00:00:00+00',
      tenants_min: '1',
      kit: home,
      archiving: 'off',
      health_url: url,
      hostname: SANDBOX,
      overlay: 'sandbox',
      pg_host: join(home, 'sandbox'),
      production_hostname: PRODUCTION,
      production_overlay: 'prod',
      production_pg_host: join(home, 'prod'),
      ...values,
    };
    await lab.people.enroll({ name: 'Kim', roles: ['operator'], passphrase: 'a long passphrase' });
    const live = await lab.runs.start({ id: runbook.front.id, mode: 'live', operator: 'kim', params }, 'auto');
    return (await finish(lab, live, {})).step(id).state;
  }

  it.each([
    ['200/Healthy', 'failed'],
    ['204/', 'failed'],
    ['301/', 'failed'],
    ['503/unhealthy', 'succeeded'],
  ])('interpret the response %s as the state of the old Ampora: the step has %s', async (answer, state) => {
    expect(await stateOf('old-is-down', { health_url: `${url}/${answer}` })).toBe(state);
  });

  it.each(['sandbox-only', 'sandbox-overlay', 'render-overlay'])('%s accepts a sandbox on a subdomain', async (id) => {
    expect(await stateOf(id, {})).toBe('succeeded');
  });

  it.each([
    ['sandbox-only', { archiving: 'preserve' }],
    ['sandbox-only', { hostname: PRODUCTION }],
    ['sandbox-only', { pg_host: join(home, 'prod') }],
    ['sandbox-overlay', { overlay: 'prod' }],
    ['sandbox-overlay', { overlay: 'copied' }],
    ['render-overlay', { overlay: 'secret' }],
  ])('%s refuses %j', async (id, values) => {
    expect(await stateOf(id, values)).toBe('failed');
  });
});
