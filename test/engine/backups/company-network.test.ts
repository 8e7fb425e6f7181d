/**
 * Simulates a corporate network with a private CA and an authenticating proxy. Every program that Blackstart starts
 * must be able to connect.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { classifyResticError } from '../../../electron/engine/backups/formats/restic/restic-errors.ts';
import { isNetworkVariable } from '../../../electron/engine/base/platform/network-environment.ts';
import { toolEnvironment } from '../../../electron/engine/base/tool/environment.ts';
import { runTool } from '../../../electron/engine/base/tool/run-tool.ts';
import { postWebhook } from '../../../electron/engine/features/nightly/webhook.ts';
import { withoutInjectingVariables } from '../../../electron/shell/security.ts';
import { labEnv } from '../../lab/daemon.ts';
import { makeAuthority, makeLeaf } from '../../support/certificates.ts';
import { makeBench } from '../../support/probe.ts';
import { openLab, step } from '../../support/run-lab.ts';
import { filesWith } from '../../support/secret-traces.ts';
import { toolRequest } from '../../support/tool-request.ts';

const bench = makeBench();
const AUTHORITY = join(bench.folder, 'house.crt');
let server: Server;
let url: string;
/** Drops the host's network variables so that only those set by the test apply. */
const OWN = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isNetworkVariable(name)));

beforeAll(async () => {
  makeAuthority(bench.folder, 'house');
  makeLeaf(bench.folder, 'intranet', { by: 'house', names: 'DNS:localhost,IP:127.0.0.1' });
  server = createServer(
    { cert: readFileSync(join(bench.folder, 'intranet.crt')), key: readFileSync(join(bench.folder, 'intranet.key')) },
    (_request, response) => response.end('well'),
  );
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  url = `https://127.0.0.1:${address.port}/health`;
});
afterAll(() => {
  server.close();
  bench.remove();
});

it.each(['x509: certificate signed by unknown authority', 'Proxy Authentication Required', 'Forbidden'])(
  'a restic repository is not corrupt after the error "%s"',
  (cause) => {
    const output = `Fatal: unable to open config file: Stat: Get "https://s3.invalid/backups/": ${cause}`;
    expect(() => classifyResticError({ at: 's3://backups/restic' }, output)).toThrow('unreachable');
  },
);

it('a restic repository is only corrupt after an error that concerns its data', () => {
  const classify = (output: string) => classifyResticError({ at: '/mnt/nas/restic' }, output);
  expect(() => classify('Fatal: Input/output error')).toThrow(expect.objectContaining({ reason: 'not-understood' }));
  expect(classify('Fatal: repository contains errors')).toMatchObject({ fault: 'damaged' });
});

describe('with a corporate CA', () => {
  it('the webhook trusts a CA that was specified after the process started', async () => {
    const request = { address: new URL(url), headers: {}, body: '' };
    expect(await postWebhook(request, { NODE_EXTRA_CA_CERTS: AUTHORITY })).toBeNull();
    expect(await postWebhook(request, {})).not.toBeNull();
  });

  it.each(['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'])(
    'a check connects to a valid server if %s specifies the CA',
    async (name) => {
      const env = toolEnvironment({ ...OWN, [name]: AUTHORITY }, []);
      expect(
        await bench.probe({ kind: 'http', url, verify: [{ stdout: { contains: 'well' } }] }, { env }),
      ).toMatchObject({ outcome: 'pass' });
      expect(await bench.probe({ kind: 'http', url }, { env: toolEnvironment(OWN, []) })).toMatchObject({
        outcome: 'fail',
      });
      expect(
        await bench.probe(
          { kind: 'tls', cert: 'intranet.crt', key: 'intranet.key', ca: 'house.crt', names: ['localhost'] },
          { env },
        ),
      ).toMatchObject({ outcome: 'pass' });
    },
  );

  it('so does a program started by a step, through its own setting', async () => {
    const ask = `fetch(${JSON.stringify(url)}).then((answer) => answer.text()).then((text) => process.stdout.write(text))`;
    const start = (env: NodeJS.ProcessEnv): ReturnType<typeof runTool> =>
      runTool(toolRequest([process.execPath, '-e', ask], { env: toolEnvironment(env, []) }));
    expect((await start({ ...OWN, NODE_EXTRA_CA_CERTS: AUTHORITY })).stdout.text).toBe('well');
    expect(await start(OWN)).toMatchObject({ ok: false });
  });
});

describe('a single list of network settings', () => {
  const ways = {
    https_proxy: 'http://proxy.example:3128',
    NO_PROXY: '.example',
    SSL_CERT_DIR: '/certs',
    AWS_CA_BUNDLE: '/ca.pem',
    REQUESTS_CA_BUNDLE: '/ca.pem',
    CURL_CA_BUNDLE: '/ca.pem',
    NODE_EXTRA_CA_CERTS: '/ca.pem',
  };
  const others = { NODE_TLS_REJECT_UNAUTHORIZED: '0', NODE_OPTIONS: '--require x', OPENSSL_CONF: '/x' };

  it('applies to steps, checks, the engine process and the lab', () => {
    const env = { ...ways, ...others, PATH: '/usr/bin' };
    expect(toolEnvironment(env, [])).toEqual({ ...ways, PATH: '/usr/bin' });
    expect(withoutInjectingVariables(env)).toEqual({ ...ways, PATH: '/usr/bin', OPENSSL_CONF: '/x' });
    expect(labEnv(env)).toMatchObject({ ...ways, NO_PROXY: '.example,localhost,127.0.0.0/8,::1,.local' });
    expect(Object.keys(labEnv(env)).filter((name) => name in others)).toEqual([]);
  });
});

it('the password in a proxy URL is masked in everything that a run stores', async () => {
  const lab = openLab({ processEnv: { ...OWN, HTTPS_PROXY: 'http://kim:br%40ss-lantern@proxy.example:3128' } });
  // Print the password URL-encoded, decoded, and in the Base64 form that is sent to the proxy.
  const shown =
    'pair=$(printf "%s" "$HTTPS_PROXY" | sed -E "s/%40/@/; s,.*//(.*)@proxy.*,\\1,"); printf "%s\\n" "$HTTPS_PROXY" "$pair"; printf "%s" "$pair" | base64';
  const { run, step: stepOf } = await lab.drive(
    step(
      'show',
      `kind: run\nrun: [sh, -c, ${JSON.stringify(shown)}]\nverify:\n  - { stdout: { contains: proxy.example } }`,
    ),
  );
  expect(run.state).toBe('succeeded');
  expect(JSON.stringify(stepOf('show'))).not.toContain('lantern');
  const output = filesWith(lab.folder, 'proxy.example:3128').map((path) => readFileSync(path, 'utf8'));
  expect(output).toContain('http://‹masked:proxy_1›@proxy.example:3128\n‹masked:proxy_2›\n‹masked:proxy_2›\n');
  await lab.close();
  expect([...filesWith(lab.folder, 'ss-lantern'), ...filesWith(lab.folder, 'kim:br@ss-lantern')]).toEqual([]);
});
