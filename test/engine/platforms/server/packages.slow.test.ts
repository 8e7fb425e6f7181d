import { spawn, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WAITING_LINE } from '../../../../electron/contract/transfer-progress.ts';
import { parseAnswer } from '../../../../electron/engine/platforms/server/rebuild/call-merge.ts';
import { parseStatus } from '../../../../electron/engine/platforms/server/dpkg/database.ts';
import { compareVersions } from '../../../../electron/engine/platforms/server/dpkg/versions.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { archiveOf } from '../../../../electron/engine/snapshots/store/files-archive.ts';
import { requestOf, TargetFolder, type Texts, toFiles } from '../../../support/merge-program.ts';

/** Each entry is "NAME VERSION; FIELD; FIELD". */
function statusOf(entries: readonly string[]): string {
  const paragraphs = entries.map((entry) =>
    entry.replace(' ', '\nStatus: install ok installed\nVersion: ').replaceAll('; ', '\n'),
  );
  return paragraphs.map((paragraph) => `Package: ${paragraph}\n\n`).join('');
}

const STATUS = '/var/lib/dpkg/status';
/** The real one needs root to remove a package. `hosts/bare-server` runs it. */
const DPKG_STAND_IN = '#!/bin/sh\nall=$*\nprintf %s "${all#* -- }" >"$0.removed"\n';
const INFO = '/var/lib/dpkg/info';

/** dpkg warns of a package without these. */
const complete = (entries: readonly string[]): string =>
  statusOf(entries.map((entry) => `${entry}; Architecture: all; Maintainer: Example; Description: Example`));

const createTarget = (production: string[], own: string[], files: Texts = {}): Promise<TargetFolder> =>
  TargetFolder.create({ [STATUS]: complete(own), ...files }, requestOf({}, { status: complete(production) }));

async function inputOf(files: ReturnType<typeof toFiles>): Promise<Buffer> {
  const layer = await archiveOf(files);
  return Buffer.concat([Buffer.from(`${hash('sha256', layer)} ${layer.length}\n`), layer]);
}

async function plan(production: string[], own: string[]): Promise<Record<string, string>> {
  const target = await createTarget(production, own, { '/bin/dpkg': DPKG_STAND_IN });
  chmodSync(target.at('/bin/dpkg'), 0o755);
  vi.stubEnv('PATH', `${target.at('/bin')}:${process.env['PATH']}`);
  target.merge('remove-conflicts');
  const answer = target.merge('plan-software');
  const todo = answer('todo').join('\n');
  const lists = {
    copied: answer('copy').join(' '),
    removed: existsSync(target.at('/bin/dpkg.removed')) ? target.read('/bin/dpkg.removed') : '',
    skipped: /its own: (.*)/u.exec(todo)?.[1] ?? '',
    broken: /fix-broken install" for (.*)/u.exec(todo)?.[1] ?? '',
    modules: /counterparts of (.*)/u.exec(todo)?.[1] ?? '',
  };
  return Object.fromEntries(Object.entries(lists).filter(([, names]) => names !== ''));
}

const version = fc.stringMatching(/^(?:1:)?1[019.~+aZ]{0,4}(?:-[01~a.]{1,3})?$/u);

it('orders versions in the same way in the merge and in the comparison', async () => {
  const pairs = await fc.sample(fc.tuple(version, version), { numRuns: 500 });
  const side = (side: 0 | 1): string[] => pairs.map((pair, index) => `p${index} ${pair[side]}`);
  const newer = pairs.flatMap((pair, index) => (compareVersions(...pair) > 0 ? `p${index}` : []));
  expect(await plan(side(0), side(1))).toEqual({ copied: newer.join(' ') });
});

it.runIf(spawnSync('dpkg', ['--version']).status === 0)('orders versions as dpkg does', async () => {
  const agrees = fc.property(version, version, (a, b) => {
    const operator = ['lt', 'eq', 'gt'][compareVersions(a, b) + 1] ?? '';
    expect(spawnSync('dpkg', ['--compare-versions', a, operator, b]).status).toBe(0);
  });
  await fc.assert(agrees, { numRuns: isLongRun ? 3_000 : 100 });
});

it('ignores obsolete configuration files', () => {
  const sum = '0'.repeat(32);
  const text = statusOf([
    `lib 1; Multi-Arch: same; Architecture: i386; Conffiles:;  /etc/a b ${sum};  /etc/c ${sum} obsolete`,
  ]);
  expect(parseStatus(text)).toMatchObject([{ id: 'lib:i386', conffiles: ['/etc/a b'] }]);
});

describe('the packages of a merge', () => {
  const MAILER = 'Provides: mta; Conflicts: mta';

  it('are those that are missing or newer, apart from the kernel and the network', async () => {
    const production = ['a 2', 'b 1', 'c 1', 'd 1', 'linux-image-amd64 6', 'netplan.io 1'];
    expect(await plan(production, ['a 1', 'b 2', 'c 1'])).toEqual({ copied: 'a d' });
  });

  it("leave out what requires production's kernel release, but not what works with any", async () => {
    const production = [
      'linux-image-6.12.9+deb13-amd64 1',
      'linux-signatures-video-6.12.9+deb13-amd64 1',
      'tape+modules 1; Depends: tool, linux-image-6.12.9+deb13-amd64 | linux-image-6.12.9+deb13-amd64-unsigned',
      'tool 1; Depends: linux-image-6.12.9+deb13-amd64 | linux-image-amd64',
    ];
    expect(await plan(production, ['linux-image-amd64 1'])).toEqual({ copied: 'tool', modules: 'tape+modules' });
  });

  it('keep the older version of a source if a package of either side requires it', async () => {
    const libc = (version: number): string[] => [
      `libc ${version}; Source: glibc`,
      `libc-bin ${version}; Source: glibc; Depends: libc (= ${version})`,
    ];
    const withHeaders = [...libc(1), 'libc-dev 1; Depends: libc (= 1)'];
    expect(await plan(withHeaders, libc(2))).toEqual({ copied: 'libc libc-bin libc-dev' });
    expect(await plan(libc(2), withHeaders)).toEqual({});
  });

  it('replace a conflicting one, but not what can use the replacement', async () => {
    const target = [
      'exim4 1; Depends: exim4-daemon',
      `exim4-daemon 1; Depends: exim4-base; ${MAILER}`,
      'exim4-base 1; Depends: exim4-config',
      'exim4-config 1; Conflicts: postfix',
      'mailx 1; Depends: exim4 | mta',
    ];
    expect(await plan([`postfix 1; ${MAILER}`], target)).toEqual({
      copied: 'postfix',
      removed: 'exim4 exim4-daemon exim4-base exim4-config',
    });
  });

  it('never remove what the login needs', async () => {
    const target = ['openssh-server 1; Depends: crypto', 'crypto 1'];
    expect(await plan(['other-crypto 1; Conflicts: crypto'], target)).toEqual({ skipped: 'other-crypto' });
  });

  it('name a dependency that only the internet can satisfy', async () => {
    expect(await plan(['driver 1; Depends: linux-headers-6', 'linux-headers-6 1'], [])).toEqual({
      copied: 'driver',
      broken: 'driver',
    });
  });
});

describe('installing packages', () => {
  const OWN = {
    [`${INFO}/tool.list`]: '/usr/bin\n/usr/bin/tool\n/usr/bin/dropped\n',
    [`${INFO}/tool.prerm`]: 'old',
    '/usr/bin/tool': 'old',
    '/usr/bin/dropped': 'old',
  };
  const LAYER = toFiles({ [`${INFO}/tool.list`]: '/usr/bin\n/usr/bin/tool\n', '/usr/bin/tool': 'new' });

  async function stage(production = ['tool 2'], own = ['tool 1']): Promise<TargetFolder> {
    const target = await createTarget(production, own, OWN);
    target.merge('plan-software');
    target.merge('stage-software', await inputOf(LAYER));
    return target;
  }

  it('replaces the files, and removes those that only the old version had', async () => {
    const target = await stage(['tool 2'], ['agent 1', 'tool 1']);
    expect(target.read('/usr/bin/tool')).toBe('old');
    target.merge('apply-software');
    expect(target.read('/usr/bin/tool')).toBe('new');
    expect(readdirSync(target.at('/usr'), { recursive: true })).toEqual(['bin', 'bin/tool']);
    expect(readdirSync(target.at(INFO))).toEqual(['tool.list']);
    expect(target.read(STATUS)).toBe(complete(['agent 1', 'tool 2']));
  });

  it.each([
    ['1', []],
    ['2', [expect.stringContaining("held at 2 instead of production's 1")]],
  ])("keeps production's hold on a target that has version %s", async (own, todo) => {
    const held = (entry: string): string => complete([entry]).replace('Status: install', 'Status: hold');
    const target = await TargetFolder.create(
      { [STATUS]: complete([`tool ${own}`]) },
      requestOf({}, { status: held('tool 1') }),
    );
    expect(target.merge('plan-software')('todo')).toEqual(todo);
    target.merge('stage-software');
    target.merge('apply-software');
    expect(target.read(STATUS)).toBe(held(`tool ${own}`));
  });

  it('keeps the complete packages of an interrupted transfer, unless they are damaged', async () => {
    const target = await createTarget(['a 1', 'b 1', 'c 1'], []);
    const layerOf = (name: string) => inputOf(toFiles({ [`/usr/bin/${name}`]: name }));
    const [a, b, c] = await Promise.all([layerOf('a'), layerOf('b'), layerOf('c')]);
    const digestOf = (input: Buffer): string => input.toString('latin1', 0, 64);
    expect(target.merge('plan-software')('received')).toEqual([]);
    expect(() => target.merge('stage-software', Buffer.concat([a, b, c]).subarray(0, -1))).toThrow('incomplete');
    expect(() => target.merge('apply-software')).toThrow('not staged');
    target.write({ [`/usr/layers.blackstart-stage/${digestOf(b)}`]: 'damaged' });
    expect(target.merge('plan-software')('received')).toEqual([digestOf(a)]);
    const resumed = Buffer.concat([Buffer.from(`${digestOf(a)} 0\n`), b, c]);
    target.merge('stage-software', resumed);
    target.merge('apply-software');
    expect(readdirSync(target.at('/usr'), { recursive: true })).toEqual(['bin', 'bin/a', 'bin/b', 'bin/c']);
  });

  it('installs a backup program with its dependencies first, and leaves the rest to the next plan', async () => {
    const production = ['borgbackup 1; Depends: python, libc', 'python 1; Depends: libz', 'libz 1', 'libc 1', 'web 1'];
    const target = await createTarget(production, ['libc 2']);
    expect(target.merge('plan-programs restic borgbackup')('copy')).toEqual(['borgbackup', 'python', 'libz']);
    target.merge('stage-software');
    target.merge('apply-software');
    expect(target.merge('plan-programs restic borgbackup')('copy')).toEqual([]);
    expect(target.merge('plan-software')('copy')).toEqual(['web']);
  });

  it('installs no backup program first if that would replace a package', async () => {
    const target = await createTarget(['restic 1; Depends: libc', 'libc 2'], ['libc 1']);
    expect(target.merge('plan-programs restic')('copy')).toEqual([]);
    expect(target.merge('plan-software')('copy')).toEqual(['restic', 'libc']);
  });

  it('installs nothing if a received package has vanished', async () => {
    const target = await createTarget(['a 1'], []);
    target.merge('plan-software');
    expect(() => target.merge('stage-software', Buffer.from(`${'0'.repeat(64)} 0\n`))).toThrow('No such file');
    expect(() => target.merge('apply-software')).toThrow('not staged');
  });

  it("names the program that holds dpkg's lock while it waits", async () => {
    const target = await createTarget([], []);
    const script = `use Fcntl; $0 = 'upgrader'; $| = 1; open F, '>', shift; fcntl F, F_SETLK, $l = pack 's x62', F_WRLCK;
      print 'locked'; <STDIN>`;
    const holder = spawn('perl', ['-e', script, target.at('/var/lib/dpkg/lock-frontend')]);
    onTestFinished(() => void holder.kill());
    await once(holder.stdout, 'data');
    const merge = spawn('perl', [target.at('/var/lib/blackstart-server/merge/merge.pl'), 'plan-software']);
    const [notice] = parseAnswer(String(await once(merge.stdout, 'data')))('waiting');
    expect(notice).toBe(`Waiting for dpkg's lock on the target, which upgrader (PID ${holder.pid}) holds.`);
    expect(notice).toMatch(WAITING_LINE);
    holder.stdin.end();
    expect(await once(merge, 'exit')).toEqual([0, null]);
  });

  it('changes nothing if another program has installed a package since the plan', async () => {
    const target = await stage();
    target.write({ [STATUS]: complete(['tool 3']) });
    expect(() => target.merge('apply-software')).toThrow('Another program has changed');
    expect(target.read('/usr/bin/tool')).toBe('old');
  });
});

it("updates the target's resolver together with systemd, but does not add one", async () => {
  const withResolver = (number: number): string[] => [
    `systemd ${number}`,
    `systemd-resolved ${number}; Depends: systemd (= ${number})`,
  ];
  const request = requestOf({}, { status: complete(withResolver(2)), own_updates: ['systemd-resolved'] });
  const listCopied = async (own: string[]): Promise<string[]> =>
    (await TargetFolder.create({ [STATUS]: complete(own) }, request)).merge('plan-software')('copy');
  expect(await listCopied(withResolver(1))).toEqual(['systemd', 'systemd-resolved']);
  expect(await listCopied(['systemd 1'])).toEqual(['systemd']);
});

it("declares the packages whose files stay the target's", async () => {
  const target = await createTarget(['added 1', 'same 1', 'newer 1', 'grub-pc 1'], ['same 1', 'newer 2']);
  target.merge('plan-software');
  const declared = target.merge('list-deviations')('deviation');
  expect(declared).toEqual(['same-package same', 'own-package newer', 'own-package grub-pc']);
});

it("copies a diverted file only if one of the target's packages has it under that name", async () => {
  const diversions = '/usr/bin/man\n/usr/bin/man.real\n:\n/usr/lib/libx.so\n/usr/lib/libx.so.merged\n:\n';
  const own = { [STATUS]: '', [`${INFO}/man.list`]: '/usr/bin/man\n', '/usr/bin/man': '', '/usr/lib/libx.so': '' };
  const target = await TargetFolder.create(own, requestOf({}, { diversions }));
  target.merge('plan-software');
  target.merge('stage-software');
  target.merge('apply-software');
  expect(readdirSync(target.at('/usr/bin'))).toEqual(['man', 'man.real']);
  expect(readdirSync(target.at('/usr/lib'))).toEqual(['libx.so']);
});

it('declares a configuration file that was edited on the target', async () => {
  const sum = hash('md5', 'shipped');
  const entry = `sudo 1; Conffiles:;  /etc/edited file ${sum};  /etc/plain ${sum};  /etc/deleted ${sum}`;
  const target = await createTarget([entry], [entry], { '/etc/edited file': 'edited', '/etc/plain': 'shipped' });
  target.merge('plan-software');
  expect(target.merge('list-deviations')('deviation')).toEqual(['same-package sudo', 'own-edit /etc/edited file']);
});
