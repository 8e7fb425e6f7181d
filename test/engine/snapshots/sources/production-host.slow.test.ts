/** Runs the real script in this machine's shell, on files in a temporary folder. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ConfigFiles } from '../../../../electron/engine/snapshots/sources/config-files.ts';
import { parseFrom } from '../../../../electron/engine/platforms/discover.ts';
import type { HostAccess } from '../../../../electron/engine/snapshots/sources/host-access.ts';
import { filesOn } from '../../../../electron/engine/snapshots/sources/host-files.ts';
import { openSource } from '../../../../electron/engine/platforms/open-source.ts';
import { ProductionHost } from '../../../../electron/engine/snapshots/sources/production-host.ts';
import {
  encodeRequest,
  readScript,
  REFUSED,
} from '../../../../electron/engine/snapshots/sources/script/read-script.ts';
import { sourceFolder } from '../../../support/source-folder.ts';
import { subjectOfProject } from '../../../../electron/engine/platforms/compose/read/subject.ts';
import { subjectOfUnits } from '../../../../electron/engine/platforms/systemd/read/subject.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'production-')));
afterAll(() => rmSync(root, { recursive: true }));
const { signal } = new AbortController();
const subject = subjectOfProject({ compose: 'shop' });

function withDockerStandIn(script: string): HostAccess {
  const bin = mkdtempSync(join(root, 'bin-'));
  writeFileSync(join(bin, 'docker'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { folder: sourceFolder({ PATH: `${bin}:/usr/bin:/bin` }), place: 'laptop' };
}

async function sizeOf(stream: AsyncIterable<Uint8Array>): Promise<number> {
  let size = 0;
  for await (const chunk of stream) size += chunk.length;
  return size;
}

describe.runIf(process.platform === 'linux')('requests to a host', () => {
  it('collects files with any name and content', async () => {
    const folder = join(root, 'odd $(id) `id`');
    const names = ["it's", '-rf', 'a\nb', 'a\\nb', '*', ' x ', 'ends\n', '%s\\c', 'größe'];
    const content = Buffer.from(Array.from({ length: 200_000 }, (_, index) => index % 256));
    mkdirSync(folder);
    for (const name of names)
      writeFileSync(join(folder, name), Buffer.concat([content, Buffer.from(name)]), { mode: 0o600 });
    symlinkSync('a\nb', join(folder, 'link'));
    const config = await ProductionHost.use(withDockerStandIn('exit 1'), subject, signal, async (host) => {
      const collected = new ConfigFiles(filesOn(host));
      await collected.add(folder);
      await collected.add(join(root, 'absent'));
      return collected;
    });
    for (const name of names) {
      const file = config.get(join(folder, name));
      expect([
        name,
        file?.mode,
        Buffer.concat([content, Buffer.from(name)]).equals(file?.content ?? Buffer.of()),
      ]).toEqual([name, 0o600, true]);
    }
    expect(config.get(join(folder, 'link'))?.path).toBe(join(folder, 'a\nb'));
    expect(config.gaps).toEqual([
      { prerequisite: 'config', severity: 'fail', text: expect.stringContaining('absent does not exist') },
    ]);
  });

  it('aborts a response that is too large or too slow', async () => {
    const ask = (script: string, limits: object) =>
      ProductionHost.use(withDockerStandIn(script), subject, signal, (host) => host.ask('engine', [], limits));
    await expect(ask('exec yes', {})).rejects.toMatchObject({ code: 'refused' });
    await expect(ask('exec sleep 600', { timeoutMs: 100 })).rejects.toMatchObject({ reason: 'unreachable' });
  });

  it('streams images, and fails if the stream is too long or ends with an error', async () => {
    const save = (script: string) =>
      sizeOf(
        ProductionHost.stream(withDockerStandIn(script), subject, signal, { verb: 'save', args: ['a'], maxBytes: 4e6 }),
      );
    expect(await save('head -c 3000000 /dev/zero')).toBe(3e6);
    await expect(save('exec yes')).rejects.toMatchObject({ code: 'refused' });
    await expect(save('echo half; exit 1')).rejects.toMatchObject({ code: 'bad' });
  });

  it.each([
    ['echo "permission denied while trying to connect" >&2; exit 1', 'refused', 'no-engine'],
    ['exit 127', 'not-found', 'no-engine'],
    ['[ "$1" != ps ] || echo a; echo "{}"', 'bad', 'no-engine'],
    ['exit 0', 'not-found', 'nothing-deployed'],
  ])('explains an engine that does: %s', async (script, code, reason) => {
    const request = {
      settings: { compose: 'shop', on: 'here' },
      definition: { places: { here: 'laptop' as const } },
      baseDir: root,
    };
    await expect(openSource(withDockerStandIn(script).folder, request).read(signal)).rejects.toMatchObject({
      code,
      reason,
    });
  });
});

describe.runIf(process.platform === 'linux')('the forced command', () => {
  const own = join(root, 'shop');
  const other = join(root, 'shop-other');
  for (const folder of [own, other]) mkdirSync(folder);
  writeFileSync(join(own, 'file'), 'OWN');
  writeFileSync(join(other, 'file'), 'FOREIGN');
  symlinkSync(other, join(own, 'folder-link'));
  symlinkSync(join(other, 'file'), join(own, 'app.ini'));
  writeFileSync(join(root, 'forced'), readScript(subject, { paths: [own], images: [], units: [] }));
  const { env } = withDockerStandIn('exit 0').folder.options;
  const send = (verb: string, ...args: string[]) =>
    spawnSync('/bin/sh', [join(root, 'forced')], { env, input: encodeRequest('-', verb, args), encoding: 'utf8' });

  it('reads its own paths', () => {
    expect(send('read', `${own}/file`)).toMatchObject({ status: 0, stdout: expect.stringMatching(/\nOWN$/u) });
    expect(send('folders', root).status).toBe(0);
    expect(send('search', own).stdout).not.toContain('app.ini');
  });

  it.each([
    ['read', `${other}/file`],
    ['read', `${own}/../shop-other/file`],
    ['read', `${own}/folder-link/file`],
    ['read', `${own}/app.ini`],
    ['search', `${own}/folder-link`],
    ['stat', `${own}/file`, `${other}/file`],
    ['folders', other],
    ['list', root, '1'],
    ['list', own, '1 -name x'],
    ['read', 'file'],
    ['projects', 'docker'],
    ['save', 'other:1'],
    ['save', '--output=x'],
    ['database', 'other', 'postgres'],
    ['networks', 'other'],
    ['unit', 'other.service'],
    ['resolve', own],
  ])('refuses %s %s', (verb, ...args) => {
    const { status, stdout } = send(verb, ...args);
    expect([status, stdout.trim().split('\n').length]).toEqual([REFUSED, 1]);
  });
});

describe.runIf(process.platform === 'linux').each(['released', 'current'])('an installed %s script', (age) => {
  const subjects = { board: subjectOfProject({ compose: 'board' }), ledger: subjectOfUnits(['ledger.service']) };
  type System = keyof typeof subjects;

  function scriptOf(system: System): string {
    if (age === 'current') return readScript(subjects[system], { paths: [], images: [], units: [] });
    const archive = join(import.meta.dirname, '../../../released/5895efd/systems.tar.xz');
    const args = ['-xOf', archive, '--wildcards', `*access/${system}.json`];
    const { stdout } = spawnSync('tar', args, { encoding: 'utf8' });
    return z.object({ script: z.string() }).parse(JSON.parse(stdout)).script;
  }

  /** The stand-in for ssh runs the script, as sshd runs a forced command. */
  function withSshStandIn(system: System): HostAccess {
    const bin = mkdtempSync(join(root, 'bin-'));
    const programs = {
      ssh: scriptOf(system),
      docker: `echo '"com.docker.compose.project": "board"'`,
      podman: 'exit 1',
      systemctl: 'exit 0',
    };
    for (const [name, code] of Object.entries(programs))
      writeFileSync(join(bin, name), `#!/bin/sh\n${code}\n`, { mode: 0o755 });
    return { folder: sourceFolder({ PATH: `${bin}:/usr/bin:/bin`, HOME: root }), place: { ssh: 'stand-in.invalid' } };
  }

  it.each(['board', 'ledger'] as const)('of %s is too old once the reader has another verb', async (system) => {
    const later = { ...subjects[system], verbs: `${subjects[system].verbs}\ndo_later() { :; }` };
    const access = { ...withSshStandIn(system), system };
    const answer = await ProductionHost.use(access, subjects[system], signal, (host) => host.ask('facts'));
    expect(answer.status).toBe(0);
    await expect(ProductionHost.use(access, later, signal, () => expect.fail())).rejects.toMatchObject({
      reason: 'outdated-script',
      hint: expect.stringContaining(`system access ${system} --install`),
    });
  });

  it.each([
    ['another project', 'board', subject],
    ['another container engine', 'board', subjectOfProject({ compose: 'board', engine: 'podman' })],
    ['other units', 'ledger', subjectOfUnits(['ledger.service', 'mail.service'])],
    ['units instead of a project', 'board', subjects.ledger],
    ['a project instead of units', 'ledger', subjects.board],
  ] as const)('is refused for %s', async (_, system, other) => {
    const used = ProductionHost.use(withSshStandIn(system), other, signal, async () => {});
    await expect(used).rejects.toMatchObject({ reason: 'outdated-script' });
  });
});

it('parses the source of a system', () => {
  expect(parseFrom('ssh://me@shop.example.com:2222', root)).toEqual({
    host: { ssh: 'me@shop.example.com', port: 2222 },
  });
  expect(parseFrom('ssh://[2001:db8::1]', root)).toEqual({ host: { ssh: '2001:db8::1' } });
  expect(parseFrom('compose.yaml', root)).toEqual({ file: join(root, 'compose.yaml') });
  for (const text of ['ssh://-v', 'ssh://me:password@host', 'ssh://host:0', 'http://host'])
    expect(() => parseFrom(text, root)).toThrow(expect.objectContaining({ code: 'usage' }));
});
