// @needs bubblewrap
/** Tests that a rehearsal's own commands change nothing outside the sandbox. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type ListenOptions } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findProgramPath } from '../../../../electron/engine/base/tool/find-program.ts';
import { openLab, type RunLab, step } from '../../../support/run-lab.ts';

const SCRATCH = 'scratch: { dir: { kind: directory } }';
const own = (id: string, fields: string): string => step(id, `${fields}\nmodes: {}`);
const script = (text: string): string => `kind: run\nrun: ${JSON.stringify(['sh', '-ec', text])}`;

function liveFile({ folder }: RunLab): string {
  mkdirSync(join(folder, 'live'));
  const path = join(folder, 'live', 'stock.csv');
  writeFileSync(path, 'today');
  return path;
}

async function listen(options: ListenOptions): Promise<{ address: unknown; connections: () => number }> {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  onTestFinished(() => void server.close());
  await once(server.listen(options), 'listening');
  return { address: server.address(), connections: () => connections };
}

function withoutBubblewrap(): RunLab {
  const processEnv = { PATH: '' };
  const lab = openLab({ processEnv });
  processEnv.PATH = join(lab.folder, 'bin');
  mkdirSync(processEnv.PATH);
  symlinkSync(findProgramPath('sh', { PATH: process.env['PATH'] ?? '' }) ?? '', join(processEnv.PATH, 'sh'));
  return lab;
}

it.each([
  ['its command', (path: string) => script(`echo old >${path}`)],
  ['its check', (path: string) => `kind: run\nrun: ['true']\nverify: [{ run: [cp, /dev/null, ${path}] }]`],
  [
    'a row of its loop',
    (path: string) => `kind: run\nfor_each: [{ file: ${path} }]\nrun: [cp, /dev/null, '{{row.file}}']`,
  ],
  ['a command whose input has a rehearsal value', (path: string) => `kind: run\nrun: [cp, '{{backup}}', ${path}]`],
])('keeps a live file from %s', async (_, fields) => {
  const lab = openLab();
  const path = liveFile(lab);
  const sample = join(lab.folder, 'sample.csv');
  writeFileSync(sample, 'old');
  const front = `params: { backup: { type: string, default: /backups/stock.csv, rehearsal: ${sample} } }`;
  const done = await lab.drive(own('restore', fields(path)), { front });
  expect(done.step('restore').state).toBe('failed');
  expect(done.step('restore').reason).toContain('can only write to the sandbox');
  expect(readFileSync(path, 'utf8')).toBe('today');
});

it.each([
  ['without a system file', '', ''],
  ['that has left its host', 'on: store\n', ', on: laptop'],
])('keeps a live file from a form that repeats the live command, in a step %s', async (_, host, moved) => {
  const lab = openLab();
  const path = liveFile(lab);
  const system = 'blackstart: 1\nsystem: test\ntitle: T\nplaces: { store: { ssh: root@store.invalid } }\n';
  if (host !== '') writeFileSync(join(lab.folder, 'books', 'system.yaml'), system);
  const run = `run: [unlink, ${path}]`;
  const fields = `kind: run\n${host}${run}\npoint_of_no_return: true\nmodes: { rehearsal: { ${run}${moved} } }`;
  const done = await lab.drive(step('clear', fields));
  expect(done.step('clear').reason).toContain('can only write to the sandbox');
  expect(readFileSync(path, 'utf8')).toBe('today');
});

it('lets a command read a backup and a secret, and write to the sandbox', async () => {
  const lab = openLab({ processEnv: { ...process.env, TOKEN: 'made-up-token' } });
  const backup = liveFile(lab);
  const staging = join(lab.folder, 'staging', 'new');
  mkdirSync(join(lab.folder, 'staging'));
  const front = `${SCRATCH}
params: { folder: { type: string, default: /srv/stock, rehearsal: ${staging} } }
secrets: { token: { prompt: Token, sources: [{ env: TOKEN }] } }`;
  const copy = `mkdir {{folder}}; for to in {{folder}} {{scratch.dir.path}} . $(mktemp -d); do cp ${backup} $to; done`;
  const done = await lab.drive(own('restore', script(`test -s {{secret_file:token}}; ${copy}`)), { front });
  expect(done.step('restore')).toMatchObject({ state: 'succeeded' });
  expect(readFileSync(join(staging, 'stock.csv'), 'utf8')).toBe('today');
  expect(existsSync(join(done.live.runDir, 'tmp'))).toBe(false);
});

it("lets a command write to its target's sandbox folder, but not to the live folder inside it", async () => {
  const lab = openLab();
  const path = liveFile(lab);
  const places = `places: { stock: { folder: ${dirname(path)} } }`;
  const rehearsal = `rehearsal: { places: { stock: { folder: ${lab.folder} } } }`;
  const system = `blackstart: 1\nsystem: test\ntitle: T\n${places}\n${rehearsal}\n`;
  writeFileSync(join(lab.folder, 'books', 'system.yaml'), system);
  const done = await lab.drive(
    own('restore', `${script('printf old >restored; printf old >live/stock.csv')}\non: stock`),
  );
  expect(done.step('restore').reason).toContain('can only write to the sandbox');
  expect(readFileSync(join(lab.folder, 'restored'), 'utf8')).toBe('old');
  expect(readFileSync(path, 'utf8')).toBe('today');
});

it('reaches no port, socket or process of the laptop, unless a parameter points it there', async () => {
  const lab = openLab();
  const port = await listen({ host: '127.0.0.1', port: 0 });
  const socket = await listen({ path: join(lab.folder, 'live.sock') });
  const service = spawn('sleep', ['600']);
  onTestFinished(() => void service.kill());
  const number = Reflect.get(Object(port.address), 'port');
  const commands = `curl -s 127.0.0.1:${number} || :; curl -s --unix-socket ${lab.folder}/live.sock http://x || :`;
  writeFileSync(join(lab.folder, 'books', 'stop.sh'), `${commands}; kill ${service.pid} || :`);
  const confined = await lab.drive(own('stop', "kind: run\nrun: [sh, '{{runbook_dir}}/stop.sh']"));
  expect(confined.step('stop').state).toBe('succeeded');
  expect([port.connections(), socket.connections(), service.signalCode]).toEqual([0, 0, null]);

  const front = `params: { port: { type: int, default: 443, rehearsal: '${number}' } }`;
  await lab.drive(own('ask', script('curl -s 127.0.0.1:{{port}} || :')), { front });
  expect(port.connections()).toBe(1);
});

it('runs a command unconfined in a live recovery, and with its own rule for rehearsals', async () => {
  const lab = openLab();
  const path = liveFile(lab);
  await lab.drive(step('restore', `${script(`printf rehearsed >${path}`)}\nmodes: { rehearsal: run }`));
  expect(readFileSync(path, 'utf8')).toBe('rehearsed');
  await lab.people.enroll({ name: 'Kim', roles: ['operator'], passphrase: 'a made-up passphrase' });
  await lab.drive(own('restore', script(`printf live >${path}`)), { mode: 'live', operator: 'kim' });
  expect(readFileSync(path, 'utf8')).toBe('live');
});

it('asks once for each text that the laptop cannot confine', async () => {
  const lab = withoutBubblewrap();
  const path = liveFile(lab);
  const body = (text: string): string => own('restore', script(`printf ${text} >>${path}`));
  const asked = await lab.drive(body('-a'));
  expect(asked.step('restore').state).toBe('waiting');
  expect(asked.step('restore').reason).toContain('cannot confine');

  await lab.drive(body('+a'), { answers: { point_of_no_return: { restore: 'restore' } } });
  await lab.drive(body('+a'));
  const changed = await lab.drive(body('+b'));
  expect(changed.step('restore')).toMatchObject({ state: 'waiting' });
  expect(readFileSync(path, 'utf8')).toBe('today+a+a');
});

it('asks before a background service, which confined commands could not connect to', async () => {
  const done = await openLab().drive(own('serve', "kind: run\nrun: [./serve]\nbackground: { stop: ['true'] }"));
  expect(done.step('serve').reason).toContain('starts a background service');
});
