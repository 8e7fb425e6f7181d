/** The script that keeps Ampora's runbook away from production, with the real curl, kubectl and pg_isready. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { missingForLab } from '../lab/ampora/ampora-lab.ts';
import { aimKubectlAt } from '../lab/kubernetes/no-cluster.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';

const PRODUCTION = 'ampora.acme.test';
const SANDBOX = `sandbox.${PRODUCTION}`;

describe.skipIf(missingForLab().length > 0)("the checks of Ampora's target", () => {
  let home: string;
  let url: string;
  const server = createServer((request, response) => {
    if (request.url === '/up/health/ready') response.end('{"status":"healthy"}');
    else if (request.url === '/maintenance/health/ready') response.end('We are back soon.');
    else response.writeHead(404).end();
  });
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'bs-target-'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${z.object({ port: z.int() }).parse(server.address()).port}`;
    aimKubectlAt(url, home);
    for (const [name, host] of Object.entries({ sandbox: SANDBOX, copied: PRODUCTION })) {
      mkdirSync(join(home, name));
      writeFileSync(
        join(home, name, 'kustomization.yaml'),
        `configMapGenerator: [{ name: web, literals: [host=${host}] }]`,
      );
    }
  });
  afterAll(() => {
    server.close();
    rmSync(home, { recursive: true });
  });

  const check = (...words: string[]) =>
    promisify(execFile)('bash', [join(SHIPPED, 'ampora', 'check-target.sh'), ...words], {
      env: { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: home },
    });
  const checkSandbox = ({
    archiving = 'off',
    host = SANDBOX,
    health = `https://${SANDBOX}`,
    overlay = 'sandbox',
    sockets = 'sandbox',
  }) =>
    check(
      'sandbox',
      archiving,
      host,
      health,
      join(home, overlay),
      join(home, sockets),
      '5432',
      PRODUCTION,
      'prod',
      join(home, 'prod'),
    );

  it('refuse an Ampora that is up, but not a maintenance page or an error', async () => {
    await expect(check('down', `${url}/up`)).rejects.toThrow('Ampora is up');
    for (const path of ['maintenance', 'gone'])
      expect((await check('down', `${url}/${path}`)).stdout).toContain('No healthy Ampora');
  });

  it('accept a sandbox on a subdomain of production', async () => {
    expect((await checkSandbox({})).stdout).toContain('those of a sandbox');
  });

  it.each([
    [{ archiving: 'preserve' }, "production's WAL archive"],
    [{ host: PRODUCTION }, 'hostname or health_url'],
    [{ health: `https://${PRODUCTION}:443` }, 'hostname or health_url'],
    [{ sockets: 'prod' }, "pg_host is production's"],
    [{ overlay: 'prod' }, "The overlay is production's"],
    [{ overlay: 'copied' }, `The overlay names ${PRODUCTION}`],
  ])('refuse a drill with %j', async (values, reason) => {
    await expect(checkSandbox(values)).rejects.toThrow(reason);
  });
});
