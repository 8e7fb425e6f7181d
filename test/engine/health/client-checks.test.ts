/** Runs checks from this machine against real programs and servers on loopback. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ClientCheck } from '../../../electron/contract/health-checks.ts';
import { livingProcesses } from '../../../electron/engine/base/tool/process-table.ts';
import { createRunTool } from '../../../electron/engine/base/tool/run-tool.ts';
import { listPrograms, readScript } from '../../../electron/engine/features/system-settings/read-script.ts';
import type { CheckedSite } from '../../../electron/engine/health/checked-site.ts';
import { createLaptopClient } from '../../../electron/engine/health/client.ts';
import { runCheck } from '../../../electron/engine/health/run-check.ts';
import { REAL_NAMES } from '../../../electron/engine/health/site-names.ts';
import { runOnLaptop } from '../../../electron/engine/sandbox/sandbox-server.ts';

const folder = mkdtempSync(join(tmpdir(), 'client-checks-'));
const laptop = { dataDir: folder, runTool: createRunTool(), env: { PATH: process.env['PATH'] ?? '' } };
const site: CheckedSite = {
  client: createLaptopClient((request) => runOnLaptop(laptop, request), REAL_NAMES),
  address: '127.0.0.1',
  moves: {},
  serverAddresses: [],
  zones: [],
  trustAnchors: '',
  usesRealDns: false,
  readSecret: () => Promise.resolve(null),
};

let web: Server;
let other: Server;
let port: number;
let otherPort: number;
let closedPort: number;

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

beforeAll(async () => {
  web = createServer(({ url, headers }, response) => {
    response.statusCode = url === '/staff' ? 403 : 200;
    response.end(`Welcome to ${headers.host ?? ''}`);
  });
  port = await listen(web);
  other = createServer().on('connection', (socket) => socket.end('SSH-2.0-OpenSSH\r\n'));
  otherPort = await listen(other);
  const closed = createServer();
  closedPort = await listen(closed);
  closed.close();
});

afterAll(() => {
  web.close();
  other.close();
  rmSync(folder, { recursive: true });
});

const resultOf = async (check: ClientCheck, more: Partial<CheckedSite> = {}) =>
  (await runCheck(check, { ...site, ...more })).map(({ result, detail }) => `${result} ${detail}`.trim()).join('\n');

it('requests a page under its own name from the new site', async () => {
  const page = `http://wiki.firm.invalid:${port}/`;
  expect(await resultOf({ page, contains: 'to wiki.firm.invalid' })).toBe('passed');
  expect(await resultOf({ page, contains: 'Handbook' })).toBe('failed The page does not contain “Handbook”.');
  expect(await resultOf({ page: `${page}staff` })).toBe('failed The HTTP status is 403, not 200.');
});

it('follows an address that the rebuild has changed', async () => {
  const check = { page: `http://127.0.0.2:${port}/` };
  expect(await resultOf(check)).toMatch(/^failed/u);
  expect(await resultOf(check, { moves: { '127.0.0.2': '127.0.0.1' } })).toBe('passed');
});

it('fails after the cutover if the real DNS has the old address', async () => {
  const check = { page: `http://localhost:${port}/` };
  expect(await resultOf(check, { usesRealDns: true })).toBe('passed');
  const moves = { '127.0.0.1': '127.0.0.2' };
  expect(await resultOf(check, { usesRealDns: true, moves })).toBe('failed localhost has the old address 127.0.0.1.');
});

it('takes only a refusal for a refusal', async () => {
  expect(await resultOf({ page: `http://wiki.invalid:${port}/staff`, refused: true })).toBe('passed');
  expect(await resultOf({ page: `http://wiki.invalid:${port}/`, refused: true })).toMatch(
    /^failed The HTTP status is 200/u,
  );
  expect(await resultOf({ page: `http://wiki.invalid:${closedPort}/`, refused: true })).toMatch(/^failed/u);
  expect(await resultOf({ protocol: 'mysql', port: closedPort, refused: true })).toMatch(/^passed/u);
  expect(await resultOf({ protocol: 'mysql', port: otherPort, refused: true })).toMatch(
    /^failed .* accepts the connection/u,
  );
});

it('does not take an open port for a mail server', async () => {
  expect(await resultOf({ protocol: 'imap', port: otherPort })).toMatch(/^failed The exchange with/u);
});

it('blames the laptop for a missing client, also of a proposed check', async () => {
  const bare = { ...laptop, env: { PATH: folder } };
  const client = createLaptopClient((request) => runOnLaptop(bare, request), REAL_NAMES);
  const needs = 'It needs the program smbclient on this laptop.';
  expect(await resultOf({ protocol: 'smb' }, { client })).toBe(`unknown ${needs}`);
  expect(await resultOf({ protocol: 'smb', proposed: true }, { client })).toBe(`unknown ${needs}`);
});

function addScript(text: string, variables: Record<string, string> = {}) {
  const path = join(folder, 'smoke test.sh');
  writeFileSync(path, text);
  writeFileSync(join(folder, 'client.key'), Buffer.from([0, 255, 10]));
  const given = Object.entries(variables).map(([name, value]) => ({ name, value: new TextEncoder().encode(value) }));
  const { check, bytes } = readScript({ path, files: [join(folder, 'client.key')], variables: given });
  return { check, stored: { readSecret: () => Promise.resolve(bytes) } };
}

it('gives a script its files and variables, and masks them in its output', async () => {
  const text = '[ "$(wc -c <client.key)" -eq 3 ] && echo "ok key"\r\necho "not ok login: wrong $PASSWORD"\r\n';
  const { check, stored } = addScript(text, { PASSWORD: "it's $made-up" });
  expect(await resultOf(check, stored)).toBe('passed\nfailed wrong ‹masked:variable_1›');
});

it.each([
  ['Base64', 'printf "clerk:%s" "$PASSWORD" | base64', btoa('clerk:p@ss/made up').slice(8, 20)],
  ['URL encoding', 'echo "https://clerk:p%40ss%2Fmade%20up@wiki"', 'made%20up'],
])('masks a variable in %s', async (_, command, trace) => {
  const { check, stored } = addScript(`echo "not ok login"; ${command}\n`, { PASSWORD: 'p@ss/made up' });
  const result = await resultOf(check, stored);
  expect(result).toContain('‹masked:variable_1›');
  expect(result).not.toContain(trace);
});

it('does not let a missing program pass as a refusal', async () => {
  const { check, stored } = addScript('no-such-client --open hr || echo "ok HR is closed"\n');
  expect(await resultOf(check, stored)).toBe('unknown It needs the program no-such-client on this laptop.');
});

it('runs only the script that the system file names', async () => {
  const { check } = addScript('echo ok\n');
  const { stored } = addScript('echo ok other\n');
  expect(await resultOf(check, stored)).toMatch(/^unknown The stored script is not the one/u);
  expect(await resultOf(check)).toMatch(/^unknown .* locked or lacks it/u);
});

it('ends the daemon of a script', async () => {
  const pidFile = join(folder, 'daemon.pid');
  const { check, stored } = addScript(`sleep 60 >/dev/null 2>&1 &\necho $! >'${pidFile}'\n`);
  expect(await resultOf(check, stored)).toBe('passed');
  expect(livingProcesses().some(({ pid }) => pid === Number(readFileSync(pidFile, 'utf8')))).toBe(false);
});

it('stops a script that floods its output', async () => {
  const { check, stored } = addScript('yes\n');
  expect(await resultOf(check, stored)).toMatch(/^unknown/u);
});

it('stops a script that hangs', async () => {
  const { check, stored } = addScript('echo ok first; sleep 60\n');
  expect(await resultOf({ ...check, timeout: '1s' }, stored)).toMatch(/^passed\nfailed The script did not finish/u);
});

it("lists a script's programs, but not its functions or what it runs elsewhere", () => {
  const text = `#!/usr/bin/env bash
share() { timeout 5 smbclient "//files/$1" -c ls; }
declare -a seen; if [ "$(dig +short files)" ]; then share hr | jq .; fi
ssh dc <<'X'
samba-tool dbcheck
X
"$TOOL" --version`;
  expect(listPrograms(text)).toEqual(['bash', 'dig', 'jq', 'smbclient', 'ssh', 'timeout']);
  expect(listPrograms('#!/usr/bin/python3\nimport ldap\n')).toEqual(['python3']);
});
