import { expect, it } from 'vitest';
import { withNewSite } from '../../../../electron/engine/data-folder/open/conclude-rebuild.ts';
import { findMisnamed, findSystem } from '../../../../electron/engine/runbooks/system-file/read-system.ts';

function read(text: string) {
  const bytes = Buffer.from(`blackstart: 1\nsystem: shop\ntitle: “Shop”\n${text}\n`);
  const { system, faults } = findSystem('shop', (file) => (file === 'system.yaml' ? bytes : null));
  return { ...system?.definition, faults: faults.map(({ line, message }) => `${line}: ${message}`) };
}

it('accepts durations and dates as people type them', () => {
  expect(read('targets: { rto: 4 hours, rpo: 30 min }\nreviewed: 25 April 2026')).toMatchObject({
    targets: { rto: '4h', rpo: '30m' },
    reviewed: '2026-04-25',
    faults: [],
  });
});

it.each([
  ['ssh: root@a.example:2222, sudo: yes', { ssh: 'root@a.example', port: 2222, sudo: true }],
  ["ssh: '[2001:db8::1]:2222'", { ssh: '2001:db8::1', port: 2222 }],
  ['ssh: root@2001:db8::1', { ssh: 'root@2001:db8::1' }],
])('reads the target %s', (fields, server) => {
  const { places, faults } = read(`places: { server: { ${fields} } }`);
  expect([places, faults]).toEqual([{ server }, []]);
});

it.each([
  ['places: { a: { folder: “/srv/my photos” } }', '4: places.a.folder is in curly quotes'],
  ['values: { host: ‘a.example’ }', '4: values.host is in curly quotes'],
  ['places: { a: { ssh: a.example:2222, port: 22 } }', '4: The port in'],
  ['places: { a: { ssh: a.example:70000 } }', '4: The port in'],
])('refuses %s', (text, fault) => {
  expect(read(text).faults.join()).toContain(fault);
});

it('keeps the port when only the host moves', () => {
  const text = 'places: { a: { ssh: old:2222 } }';
  const host = { path: ['places', 'a', 'ssh'], value: 'new' };
  const port = { path: ['places', 'a', 'port'], value: 22, isDefault: true };
  expect(withNewSite(text, [host])).toContain('{ ssh: new, port: 2222 }');
  expect(withNewSite(text, [host, port])).toContain('{ ssh: new, port: 22 }');
});

it.each([
  ['"1"', true],
  ['"2"', false],
])('reads the quoted version %s', (version, isRead) => {
  const bytes = Buffer.from(`blackstart: ${version}\nsystem: shop\ntitle: Shop\n`);
  expect(findSystem('shop', (file) => (file === 'system.yaml' ? bytes : null)).system !== null).toBe(isRead);
});

it.each([
  ['system.YAML', 'system.yaml'],
  ['System.yaml', 'system.yaml'],
  ['shop.system.yml', 'shop.system.yaml'],
])('names the cause if the file is called %s', (name, meant) => {
  const readBeside = (file: string) => (file === name ? Buffer.from('blackstart: 1') : null);
  expect(findMisnamed(findSystem('shop', readBeside), readBeside)?.fix).toContain(meant);
});
