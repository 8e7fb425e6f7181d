/** Tests which parts of a Compose file are passed to the container engine. */
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { environmentOf, volumesOf } from '../../../../electron/engine/system/sandbox/compose-data.ts';
import { interpolate, readComposeFile } from '../../../../electron/engine/system/sandbox/compose-file.ts';
import { parseIsolationArgs } from '../../../../electron/engine/system/sandbox/isolation-spec.ts';

function project(service: string) {
  const folder = mkdtempSync(join(tmpdir(), 'compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, copy, text] = [join(folder, 'compose.yaml'), join(folder, 'copy'), `services:\n  web: ${service}\n`];
  writeFileSync(file, text);
  mkdirSync(copy);
  const [web] = readComposeFile({ file, sha256: hash('sha256', text) });
  if (web === undefined) throw new Error('no service');
  const order = parseIsolationArgs(['--project', '/srv/shop', '--files', 'data', '', '/srv/shop', copy], {});
  const left = [...web.leftOut];
  const leaveOut = (what: string): void => void left.push(what);
  const volumes = () => volumesOf(web, order, 'scratch', leaveOut).map((one) => one.replace(/:r[wo]$/u, ''));
  return { folder, file, copy, left, volumes, environment: () => environmentOf(web, order, leaveOut) };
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
  expect(interpolate('$$A ${A:-${B-b}} ${A-x}. ${C:+c} $C', { A: '', C: '1' })).toBe('$A b . c 1');
});

it('refuses a file that changed after the runbook was read, or that takes a part from another', () => {
  const { file } = project('{ image: web }');
  expect(() => readComposeFile({ file, sha256: '0'.repeat(64) })).toThrow(
    'has not changed since the runbook was loaded',
  );
  expect(() => project('{ extends: { file: other.yaml, service: web } }')).toThrow('without include or extends');
});
