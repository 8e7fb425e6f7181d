/** Tests which parts of a Compose file are passed to the container engine. */
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { interpolate } from '../../../electron/engine/snapshots/compose-file/variables.ts';
import { environmentOf, volumesOf } from '../../../electron/engine/sandbox/application/compose-data.ts';
import { readComposeServices } from '../../../electron/engine/sandbox/application/compose-services.ts';
import { parseIsolationArgs } from '../../../electron/engine/sandbox/application/isolation-spec.ts';

function project(service: string) {
  const folder = mkdtempSync(join(tmpdir(), 'compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'compose.yaml');
  const copy = join(folder, 'copy');
  const text = `services:\n  web: ${service}\n`;
  writeFileSync(file, text);
  mkdirSync(copy);
  const [web] = readComposeServices({ file, sha256: hash('sha256', text) }, new Map());
  if (web === undefined) throw new Error('no service');
  const order = parseIsolationArgs(['--project', '/srv/shop', '--files', 'data', '', '/srv/shop', copy], {});
  const left = [...web.leftOut];
  const leaveOut = (what: string): void => void left.push(what);
  const volumes = () => volumesOf(web, order, 'scratch', leaveOut).map((one) => one.replace(/:r[wo]$/u, ''));
  return { web, folder, file, copy, left, volumes, environment: () => environmentOf(web, order, leaveOut) };
}

it('mounts only restored files and scratch volumes, and names what it leaves out', () => {
  const mounts =
    "['./up:/up', '../other:/other', '/srv/shop-2:/two', 'cache:/cache', '/srv:/all', { source: /opt/x, target: /x }]";
  const { copy, left, volumes } = project(
    `{ image: web, cap_add: [SYS_ADMIN], devices: [/dev/x], restart: always, volumes: ${mounts} }`,
  );
  expect(volumes()).toEqual([`${copy}/up:/up`, 'scratch-cache:/cache', `${copy}:/all/shop`]);
  expect(left).toEqual(['cap_add', 'devices', 'mount ../other', 'mount /srv/shop-2', 'mount /opt/x']);
});

it('follows no link out of the restored files', () => {
  const { folder, copy, volumes, environment } = project("{ image: web, volumes: ['./up/more:/up'] }");
  for (const name of ['up', '.env']) symlinkSync(folder, join(copy, name));
  expect(volumes).toThrow('is a symlink');
  expect(environment).toThrow('is a symlink');
});

it('takes the values of variables from restored settings, but no path', () => {
  const { copy, volumes, environment } = project(
    "{ image: web, env_file: app.env, environment: ['B=${A}'], volumes: ['${A}:/a'] }",
  );
  writeFileSync(join(copy, 'live.env'), 'A=./up');
  symlinkSync('live.env', join(copy, '.env'));
  writeFileSync(join(copy, 'app.env'), 'B=old\nC="c d"');
  expect(environment()).toBe('B=./up\nC=c d\n');
  expect(volumes()).toEqual([]);
  expect(interpolate('$$A ${A:-${B-b}} ${A-x}. ${C:+c} $C', new Map(Object.entries({ A: '', C: '1' })))).toBe(
    '$A b . c 1',
  );
});

it('refuses a file that changed after the runbook was read, or that takes a part from another', () => {
  const { file } = project('{ image: web }');
  expect(() => readComposeServices({ file, sha256: '0'.repeat(64) }, new Map())).toThrow(
    'has not changed since the runbook was loaded',
  );
  expect(() => project('{ extends: { file: other.yaml, service: web } }')).toThrow('without include or extends');
});

it('passes no variable that is unset or has an invalid name', () => {
  const { left, environment } = project("{ image: web, environment: [UNSET, 'EMPTY=', 'Db:Host=x'] }");
  expect(environment()).toBe('EMPTY=\n');
  expect(left).toEqual(['variable Db (multi-line value or invalid name)']);
});

it('reads the short and long forms of a service, and refuses a field of the wrong type', () => {
  const { web, volumes, left } = project(`
    image: 'web:\${TAG:-1}'
    command: serve --name "a b"
    entrypoint: []
    ports: ['127.0.0.1:\${PORT:-8080}:80/tcp', { target: 443 }]
    expose: [9000]
    volumes: [/cache, '\${UNSET}:/a', { type: tmpfs, target: /run }]
    healthcheck: { test: curl localhost }
    depends_on: { db: { condition: service_healthy } }`);
  expect(web).toMatchObject({
    image: 'web:1',
    command: ['serve', '--name', 'a b'],
    entrypoint: [],
    ports: [{ port: 80, published: 8080 }, { port: 443 }, { port: 9000 }],
    tmpfs: ['/run'],
    healthCheck: ['CMD-SHELL', 'curl localhost'],
    dependencies: [{ name: 'db', condition: 'service_healthy' }],
  });
  expect([volumes(), left]).toEqual([['/cache'], ['mount ${UNSET}']]);
  expect(() => project('{ image: web, volumes: ./data }')).toThrow('Fix the field services.web.volumes.');
});
