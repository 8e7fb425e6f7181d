import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  OUTPUT_FILES,
  readProvisioned,
} from '../../../../electron/engine/features/start-incident/provision/provision.ts';

const SYSTEMS = [
  { system: 'db', site: '10.0.0.5' },
  { system: 'wiki', site: '10.0.0.5' },
  { system: 'shop', site: 'kubernetes://prod' },
];

function read(targets: string, knownHosts = '') {
  const folder = mkdtempSync(join(tmpdir(), 'provisioned-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, OUTPUT_FILES.TARGETS_FILE.name), targets);
  writeFileSync(join(folder, OUTPUT_FILES.KNOWN_HOSTS_FILE.name), knownHosts);
  return readProvisioned(folder, SYSTEMS);
}

it('gives each site its target, whether a system or the old host names it', () => {
  expect(read('# new\r\n10.0.0.5 = ssh://root@10.1.0.5\r\n\r\nshop=kubernetes://dr')).toEqual({
    problem: null,
    targets: { '10.0.0.5': 'ssh://root@10.1.0.5', 'kubernetes://prod': 'kubernetes://dr' },
    hostKeys: [],
  });
});

it.each([
  ['db=', 'is not SYSTEM='],
  ['db=ssh://root@', 'is not SYSTEM='],
  ['Apply complete!', 'is not SYSTEM='],
  ['mail=ssh://root@10.1.0.5', 'names none of your systems'],
  ['db=ssh://root@10.1.0.5\nwiki=ssh://root@10.1.0.6', 'a second address'],
])('rejects %j', (text, problem) => {
  const output = read(text);
  expect(output.problem).toContain(problem);
  expect(output.targets).toEqual({});
});

it('takes one key of each target, and none of another host', () => {
  const lines = ['[10.1.0.5]:2222 ssh-rsa AAAA', 'db,[10.1.0.5]:2222 ssh-ed25519 BBBB', 'nas ssh-ed25519 CCCC'];
  expect(read('db=ssh://root@10.1.0.5:2222', lines.join('\n'))).toMatchObject({
    hostKeys: [{ host: '[10.1.0.5]:2222', type: 'ssh-ed25519', key: 'BBBB' }],
  });
});
