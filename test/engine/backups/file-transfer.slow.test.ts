// @needs 7z, busybox
/** Tests how a step's files reach the target: wrong guesses, unusual archives, and interrupted transfers. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { TAR_WITH_ATTRIBUTES } from '../../../electron/engine/base/files/attribute-rules.ts';
import { StageRequest } from '../../../electron/contract/stage-request.ts';
import { plainRestore, type StepRestore } from '../../../electron/engine/restore/step/step-restore.ts';
import { stageForStep } from '../../../electron/engine/restore/step/stage-for-step.ts';
import { createAttributedFolder, listAttributes, portableAttributes } from '../../support/file-attributes.ts';
import { FolderReceiver } from '../../support/folder-receiver.ts';
import { makeBench } from '../../support/probe.ts';
import { mayMount, mountSmallDisk } from '../../support/small-disk.ts';

const MB = 1024 * 1024;
const RESTORED = 'restored';
const STAGING = 'live.blackstart-new_1';

let folder = '';
let notes = '';
const sh = (script: string): string =>
  execFileSync('bash', ['-ec', script], { cwd: folder, encoding: 'latin1' }).trim();
const receiverWith = (settings: Partial<FolderReceiver> = {}, path?: string): FolderReceiver =>
  Object.assign(new FolderReceiver(join(folder, 'live'), path), settings);

beforeEach(() => {
  const own = mkdtempSync(join(tmpdir(), 'transfer-'));
  folder = own;
  onTestFinished(() => rmSync(own, { recursive: true }));
  sh('mkdir -p srv/app live outside; echo old > live/old');
});

interface Options {
  name?: string;
  only?: string;
  namespaces?: StepRestore['namespaces'];
}

/** Returns the reason if nothing is restored. */
async function restore(
  receiver: FolderReceiver,
  { name = 'app.tar', only, namespaces = [] }: Options = {},
): Promise<string> {
  const bench = makeBench();
  onTestFinished(() => bench.remove());
  sh(`touch -d 2026-01-02 ${name}`);
  const backup = { kind: 'backup', at: join(folder, name), only, level: 'restored' };
  const unset = { needs_alive: [], secrets: [], before: '', newest: '', owner: '', target: '' };
  const request = StageRequest.parse({
    ...unset,
    name: 'app',
    prefix: 'app',
    backup,
    into: 'folder',
    known_as: '/srv/app',
  });
  const staged = await stageForStep(request, { ...plainRestore(receiver), namespaces }, bench.context());
  if ('outcome' in staged) return `${staged.outcome}: ${staged.summary}`;
  notes = staged.notes.join('\n');
  receiver.swap(staged.facts);
  return RESTORED;
}

function expectSameAs(original: string): void {
  const list = (top: string): string =>
    sh(`cd ${top}; find . -mindepth 1 -printf '%p %y %m %U:%G %l' -type f -printf ' %Ts' , -printf '\\n' | sort`);
  expect(list('live')).toBe(list(original));
  expect(sh(`diff -r --no-dereference ${original} live; ls -A outside; find . -name '*new_1*'`)).toBe('');
}

describe.each(['GNU', 'BusyBox'])('a target with %s', (tools) => {
  const receiver = (settings?: Partial<FolderReceiver>): FolderReceiver =>
    receiverWith(settings, tools === 'GNU' ? undefined : join(folder, 'bin'));
  beforeEach(() => void sh('mkdir bin; busybox --install -s bin'));

  it('resumes twice inside a file, and trusts nothing that it finds', async () => {
    sh(String.raw`cd srv/app; mkdir a empty; echo 1 > a/moved; echo 2 > b-changed; echo 3 > b-mode
      for name in $'c\n\'"\\ $x' $'d\xfe' $'d\xff'; do head -c 200k /dev/urandom > "$name"; done
      head -c 4M /dev/urandom > $'large %s\xe9\n'; ln b-mode z-hard; ln -s $'d\xff' z-soft; chmod 440 large*
      cd ../..; tar --sort=name -cf app.tar srv`);
    expect(await restore(receiver({ cutAt: 2 * MB }))).toMatch(/^unknown/u);
    expect(sh(`stat -c %a ${STAGING}; ls live`)).toBe('700\nold');
    expect(await restore(receiver({ cutAt: 2 * MB }))).toMatch(/^unknown/u);
    sh(`top=$PWD; cd ${STAGING}/*/srv/app; rm -r a; ln -s $top/outside a; mkdir -p stray/x z-soft; touch empty
      echo X > b-changed; touch -r $top/srv/app/b-changed b-changed; chmod 4777 b-mode`);
    const last = receiver();
    expect(await restore(last)).toBe(RESTORED);
    expectSameAs('srv/app');
    expect(last.sentBytes).toBeLessThan(0.77 * MB);
  });

  it('detects an archive that ends early between two members', async () => {
    sh('echo 1 > srv/app/a; tar -cf app.tar srv; echo 2 > srv/app/a; tar -rf app.tar srv/app/a');
    expect(await restore(receiver({ garble: (input) => input.subarray(0, 1024) }))).toContain('transfer was truncated');
  });

  it('gets the last of duplicate members, sparse files, and a hard link to a file that is not selected', async () => {
    sh(`echo 1 > first; ln first srv/app/hard; echo 2 > srv/app/x; mkdir srv/app/y; ln -s y srv/app/z
      truncate -s 600k srv/app/holes; echo 3 >> srv/app/holes; truncate -s 1M srv/app/holes; tar -Scf app.tar first srv
      cd srv/app; rm -r x y z; mkdir x; echo 4 | tee x/inner y z; cd ../..; tar -rf app.tar srv/app/[xyz]`);
    expect(await restore(receiver(), { only: 'app' })).toBe(RESTORED);
    expectSameAs('srv/app');
  });
});

it('resends a partial file whose start is corrupt, and keeps the attributes of one that is not', async () => {
  createAttributedFolder(join(folder, 'app'));
  sh('head -c 1M /dev/urandom >> app/tool; tar --xattrs -cf app.tar app');
  for (const damage of ['true', `echo X | dd of=$(ls ${STAGING}/*/app/tool) conv=notrunc status=none`]) {
    await restore(receiverWith({ cutAt: MB / 2 }));
    sh(`${damage}; rm -rf live.blackstart-before*`);
    expect(await restore(receiverWith())).toBe(RESTORED);
    expectSameAs('app');
    expect(listAttributes(join(folder, 'live'))).toEqual(portableAttributes(join(folder, 'app')));
  }
});

it.each([
  ['a link that leaves the folder', 'ln -s $PWD/outside srv/app/way', 'srv/app/way/file'],
  ['a chain of links', 'ln -s $PWD/outside srv/app/out; ln -s out srv/app/way', 'srv/app/way/file'],
  ['its parent folders', 'true', 'srv/../../../outside/file'],
])('refuses a member that leads through %s', async (_, prepare, member) => {
  sh(`${prepare}; echo 1 | tee file srv/app/a; tar -Pcf app.tar --transform 's,^file,${member},' srv file`);
  expect(await restore(receiverWith())).toMatch(/^fail.* would be extracted/u);
  expect(sh('ls outside; ls live')).toBe('old');
});

it('creates nothing on the laptop through a link whose name is displayed like a folder', async () => {
  sh(String.raw`ln -s $PWD/outside srv/app/out; cd srv/app; ln -s out $'\xff'; mkdir $'\xfe'; ln -s x $'\xfe/planted'
    echo 1 > a; sha256sum a > SHA256SUMS; tar -cf ../../app.tar a SHA256SUMS out $'\xff' $'\xfe/planted'`);
  expect(await restore(receiverWith())).toBe(RESTORED);
  expect(sh('ls -A outside')).toBe('');
});

it('refuses a truncated dump among the files, although it is too large to keep', async () => {
  sh(String.raw`{ printf -- '--\n-- PostgreSQL database dump\n--\n\nCREATE TABLE public.t (a text);\n'
    echo 'COPY public.t (a) FROM stdin;'; yes $(seq -s, 2000) | head -n 600; } > srv/app/shop.bak; tar -cf app.tar srv`);
  expect(await restore(receiverWith())).toMatch(/^fail.*shop\.bak.*truncated/u);
  sh(
    String.raw`printf '\\.\n\n--\n-- PostgreSQL database dump complete\n--\n\n' >> srv/app/shop.bak; tar -cf app.tar srv`,
  );
  expect(await restore(receiverWith())).toBe(RESTORED);
  expectSameAs('srv/app');
});

it('compares a large file with the checksum list', async () => {
  sh('cd srv/app; seq 800000 > a; md5sum a > MD5SUMS; echo 1 >> a; tar -cf ../../app.tar .');
  expect(await restore(receiverWith())).toBe(RESTORED);
  expect(notes).toContain('Checksum mismatch for 1 file');
});

it('does not resume complete files one by one if the target has rounded their times', async () => {
  sh('head -c 2M /dev/zero | split -b 64k - srv/app/ --additional-suffix=.raw; tar -cf app.tar srv');
  await restore(receiverWith({ cutAt: MB }));
  sh(`touch -d 2020-01-01 ${STAGING}/*/srv/app/*`);
  let commands = 0;
  const garble = (input: Buffer): Buffer => {
    commands += 1;
    return input;
  };
  expect(await restore(receiverWith({ garble }))).toBe(RESTORED);
  expectSameAs('srv/app');
  expect(commands).toBeLessThan(8);
});

it.runIf(mayMount)("stops the transfer once the target's disk is full", () => {
  const disk = mountSmallDisk('1m');
  onTestFinished(disk.unmount);
  const script = join(import.meta.dirname, '../../../electron/engine/databases/folder/extract.sh');
  const unread = sh(`cd srv; truncate -s 1M {1..2000}
    tar -c . | { bash -c '${TAR_WITH_ATTRIBUTES.replaceAll("'", '"')}; . ${script}' sh ${disk.path} acls '' &> ../said || head -c 1M | wc -c; }`);
  expect(Number(unread)).toBe(MB);
  expect(sh('cat said')).toMatch(/No space left|Wrote only/u);
});

it("does not send the rest of a server's archive", async () => {
  sh('mkdir usr var; truncate -s 40M usr/a; truncate -s 2M var/b; echo 1 > srv/app/a; tar -Scf app.tar usr srv var');
  const receiver = receiverWith();
  expect(await restore(receiver)).toBe(RESTORED);
  expectSameAs('srv/app');
  expect(receiver.sentBytes).toBeLessThan(MB);
});

it.runIf(process.getuid?.() === 0)('corrects the owners that only the end of the archive reveals', async () => {
  sh('cd srv/app; echo 1 | tee a b; chown 1000:1000 a; chown 100032:100032 b; tar -cf ../../app.tar a b');
  const ranges = [
    { inner: 0, outer: 1000, count: 1 },
    { inner: 1, outer: 100_000, count: 65_536 },
  ];
  const namespaces = [{ users: ranges, groups: ranges }];
  expect(await restore(receiverWith(), { namespaces })).toBe(RESTORED);
  expect(sh('stat -c %u:%g live/a live/b')).toBe('0:0\n33:33');
});

it.runIf(process.getuid?.() === 0)('resumes a read-only file in a read-only folder without root', async () => {
  sh(`mkdir -p app/a/b; head -c 1M /dev/urandom > app/a/b/large; ln -s /etc app/a/b/link; chmod -R a-w app/a/b
    tar -cf app.tar app; chown -hR 4711:4711 .`);
  const account = { uid: 4711, gid: 4711 };
  await restore(receiverWith({ account, cutAt: MB / 2 }));
  const last = receiverWith({ account });
  expect(await restore(last)).toBe(RESTORED);
  expectSameAs('app');
  expect(last.sentBytes).toBeLessThan(0.6 * MB);
});

it('keeps the modes in a zip archive, and calls a corrupt one corrupt', async () => {
  sh('seq 9000 | tee srv/app/a > srv/app/b; chmod 750 srv/app/a; 7zz a app.zip srv');
  expect(await restore(receiverWith(), { name: 'app.zip' })).toBe(RESTORED);
  expectSameAs('srv/app');
  sh('echo X | dd of=app.zip bs=1 seek=2000 conv=notrunc status=none');
  expect(await restore(receiverWith(), { name: 'app.zip' })).toMatch(/^fail.* corrupt/u);
});
