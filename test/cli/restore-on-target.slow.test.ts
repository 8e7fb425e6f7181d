// @needs borg, ceph, conda, rclone, restic, root, sshd
/** Runs restic and Borg on the target, with a real store and SSH host, each behind a proxy that counts the bytes. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type Clock, systemClock } from '../../electron/engine/base/platform/clock.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { DOWNLOAD_MS, installPrograms } from '../support/conda-programs.ts';
import {
  createAttributedFolder,
  listAttributes,
  portableAttributes,
  shareWithSamba,
} from '../support/file-attributes.ts';
import { type FaultyProxy, type ObjectStore, openObjectStore, startFaultyProxy } from '../support/object-store.ts';
import { makeBench } from '../support/probe.ts';
import { serveRest } from '../support/rest-server.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { RestoreBench, type RestoreRun } from '../support/restore-step.ts';
import { shellIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { type SshHost, SshLab } from '../support/ssh-host.ts';

useCheapScryptStandIn();

const KEY = `pass $word ${randomBytes(6).toString('hex')}`;
const Bucket = 'restore-on-target';
const MB = 1_000_000;
const LIST_WORK = 'ls -A "$(stat -c %m live)" | grep blackstart-restore || :';
const FETCHED = 'The target restored the files';

let store: ObjectStore;
let lab: SshLab;
let host: SshHost;
let newResticPath: string;
let link: FaultyProxy;
let gateway: FaultyProxy;
let bench: RestoreBench;
const sh = (script: string): string => shellIn(bench.cli, script);
const setOnTarget = (variable: string): void => writeFileSync(join(host.home, '.bashrc'), `export ${variable}\n`);

beforeAll(async () => {
  store = await openObjectStore();
  await store.client.send(new CreateBucketCommand({ Bucket }));
  lab = new SshLab();
  host = await lab.onLoopback();
  newResticPath = await installPrograms('restic=0.18');
}, DOWNLOAD_MS);
afterAll(() => lab.close());

beforeEach(async () => {
  link = await startFaultyProxy(host.port);
  gateway = await startFaultyProxy(Number(new URL(store.tlsEndpoint).port));
  writeFileSync(lab.knownHosts, `[127.0.0.1]:${new URL(link.endpoint).port} ${host.publicKey()}\n`);
  bench = new RestoreBench({ ...store.env, HOME: lab.home, KEY });
  sh('mkdir -p old/media live/media; echo live > live/media/live; echo one > old/media/one');
});
afterEach(async () => {
  await Promise.all([link.stop(), gateway.stop()]);
  rmSync(join(host.home, '.bashrc'), { force: true });
  bench.cli.remove();
});

/** Adds awkward names and everything that a restore must leave out. */
function fillMedia(megabytes: number): void {
  sh(String.raw`cd old/media; for n in $(seq ${megabytes / 4}); do head -c ${4 * MB} /dev/urandom > $n.bin; done
    echo a > "$(printf -- '-odd\n\377.json')"; ln -s /etc/hostname out; mknod null c 1 3; chown -hR 1234:99 .`);
  createAttributedFolder(bench.at('old/media'));
  shareWithSamba(bench.at('old/media'));
}

function expectMedia(): void {
  const list = (folder: string): string => sh(`find ${folder} ! -type c -printf '%P %y %U:%G %m %n\\n' | sort`);
  expect(sh('diff -r --no-dereference old/media live/media || :')).toBe('Only in old/media: null');
  expect(list('live/media')).toBe(list('old/media'));
  expect(listAttributes(bench.at('live/media'))).toEqual(portableAttributes(bench.at('old/media')));
  expect(sh('ls live | grep -v before_')).toBe('media');
}

function backUpWithRestic(): void {
  resticInitStandIn(bench.at('repo'), KEY);
  addSnapshot();
}

function addSnapshot(): void {
  sh(`RESTIC_PASSWORD='${KEY}' restic -q --no-cache --compression off -r repo backup "$PWD/old"`);
}

/** Returns the fields of a backup in the system file. */
function inStore(path: string): { at: string; endpoint: string; ca: string } {
  return { at: `s3://${Bucket}/${path}`, endpoint: gateway.endpoint.replace('http', 'https'), ca: store.authority };
}

async function upload(path: string): Promise<ReturnType<typeof inStore>> {
  const prefix = randomBytes(4).toString('hex');
  for (const file of sh(`find '${path}' -type f`).split('\n')) {
    const Body = readFileSync(bench.at(file));
    await store.client.send(new PutObjectCommand({ Bucket, Key: `${prefix}/${file}`, Body }));
  }
  return inStore(`${prefix}/${path}`);
}

function write(backup: object, place: object = {}): void {
  const server = { ssh: 'root@127.0.0.1', port: Number(new URL(link.endpoint).port) };
  const places = { server, there: { folder: bench.at('live/media'), on: 'server', ...place } };
  const secrets = { key: { sources: [{ env: 'KEY' }] } };
  bench.write({ backups: { files: backup }, places, secrets }, [{ backup: 'files', on: 'there' }]);
}

/** Restores each of these folders from the local repository, in a step of its own. */
function writeFolders(names: readonly string[], volume?: string, fields: object = {}): void {
  const server = { ssh: 'root@127.0.0.1', port: Number(new URL(link.endpoint).port) };
  const folders = names.map((name) => [
    name,
    { ...(name === volume ? { volume } : { folder: bench.at(`live/${name}`) }), on: 'server' },
  ]);
  const system = {
    backups: { files: { at: bench.at('repo'), key: 'key' } },
    places: { server, ...Object.fromEntries(folders) },
    secrets: { key: { sources: [{ env: 'KEY' }] } },
  };
  const steps = names.map((name) => ({ id: name, backup: 'files', on: name, only: name, ...fields }));
  bench.write(system, steps);
}

/** The output of the step, as the audit log has it. */
const output = (): string =>
  sh('grep -rah -e "target restored" -e "cannot restore" -e "relaying the" -e capabilities data || :');

async function recover(): Promise<string> {
  const run = await bench.run('live', '--fetch-on-target');
  expect(run.status, run.why).toBe(0);
  return output();
}

function findSecrets(): string {
  const input = [KEY, btoa(KEY), store.keys.secret, store.keys.id].join('\n');
  const script = `grep -rlsF -D skip -f - /proc/[0-9]*/cmdline live ${host.home} data`;
  return spawnSync('sh', ['-c', script], { cwd: bench.cli.folder, input, encoding: 'utf8' }).stdout;
}

/** Looks for credentials halfway through the download, and at the end. */
async function recoverUnseen(megabytes: number): Promise<string> {
  const halfway = gateway.passed((megabytes / 2) * MB).then(findSecrets);
  const printed = await recover();
  expect(printed).toContain(FETCHED);
  expect([await halfway, findSecrets()]).toEqual(['', '']);
  return printed;
}

it('restores the selected paths from restic in S3, with 2 % of the bytes through the laptop', async () => {
  // This file gets its own pack, because restic also downloads what lies between the blobs that it needs.
  sh(`head -c ${2 * MB} /dev/urandom > old/other`);
  backUpWithRestic();
  fillMedia(32);
  addSnapshot();
  write({ ...(await upload('repo')), key: 'key', only: 'media', holds: ['other'] });
  expect(await recoverUnseen(32)).toContain('file capabilities are not restored');
  expectMedia();
  expect(link.bytes() + gateway.bytes()).toBeLessThan(1.02 * 32 * MB);
  await bench.cli.run('report', 'last', '--format', 'html', '-o', bench.at('report.html'));
  expect(sh('cat report.html')).toContain('Allowed the target to access the backup store');
});

it('continues without the laptop on the direct route, with the current restic', async () => {
  fillMedia(8);
  backUpWithRestic();
  const calls = bench.at('calls');
  const waitingRestic = `#!/bin/sh
    case $* in *--target*) echo >> ${calls}; while [ -e ${bench.at('waiting/hold')} ]; do sleep 0.1; done ;; esac
    exec ${newResticPath.split(':')[0]}/restic "$@"`;
  sh('mkdir waiting; touch waiting/hold');
  writeFileSync(bench.at('waiting/restic'), waitingRestic, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('waiting')}:$PATH`);
  write({ ...(await upload('repo')), key: 'key', only: 'media' });
  const recovery = recover();
  await expect.poll(() => existsSync(calls), { timeout: DOWNLOAD_MS }).toBe(true);
  host.dropConnections();
  sh('rm waiting/hold');
  expect(await recovery).toContain(FETCHED);
  expect(host.logins()).toBeGreaterThan(1);
  expectMedia();
  expect(sh('wc -l < calls')).toBe('1');
});

it('gives the password to this target only with consent, and applies the rules for owners', async () => {
  sh('echo two > old/media/two; chown -R 1234 old');
  backUpWithRestic();
  write({ at: bench.at('repo'), key: 'key', only: 'media' }, { owner: '4321:55' });
  await bench.run('live');
  expect(output()).toContain('it may not open the repository');
  expect(output()).not.toContain(FETCHED);
  expect(await recover()).toContain('with restic, directly from the store');
  expect(sh('cd live/media; stat -c %n:%u *')).toBe('one:4321\ntwo:4321');
});

/** Each returns the fields of the backup in the system file. */
const STORES = {
  s3: () => upload('repo'),
  async swift() {
    const { at } = await upload('repo');
    return { at: at.replace(`s3://${Bucket}`, `swift:${Bucket}:`), credentials: saveLogin(store.addSwiftLogin()) };
  },
  async rest() {
    const at = `${await serveRest(lab, bench.cli.folder, store.keys.secret)}/repo/`;
    return { at, credentials: saveLogin({ RESTIC_REST_USERNAME: 'backup', RESTIC_REST_PASSWORD: store.keys.secret }) };
  },
};

function saveLogin(variables: Record<string, string>): string {
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(bench.at('login'), lines.join(''), { mode: 0o600 });
  return bench.at('login');
}

it.each([
  ['s3', 'old'],
  ['swift', 'old'],
  ['rest', 'old'],
  ['rest', 'current'],
] as const)('relays a store of the kind %s that the target cannot reach, to the %s restic', async (kind, version) => {
  fillMedia(8);
  backUpWithRestic();
  write({ ...(await STORES[kind]()), key: 'key', only: 'media' });
  mkdirSync(bench.at('bin'));
  const offlineStandIn = `#!/bin/sh
    case $* in *:laptop:* | *--help*) ;; *) echo no route to host >&2; exit 1 ;; esac
    exec ${version === 'old' ? '/usr/bin' : newResticPath.split(':')[0]}/restic "$@"`;
  writeFileSync(bench.at('bin/restic'), offlineStandIn, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('bin')}:$PATH`);
  expect(await recover()).toContain("with restic, through this laptop's read-only relay");
  expectMedia();
});

it('waits for a store whose line drops while the folders are read', async () => {
  fillMedia(8);
  backUpWithRestic();
  const line = await startFaultyProxy(host.port);
  onTestFinished(() => line.stop());
  const server = `127.0.0.1:${new URL(line.endpoint).port}`;
  appendFileSync(lab.knownHosts, `[127.0.0.1]:${new URL(line.endpoint).port} ${host.publicKey()}\n`);
  write({ at: `sftp://root@${server}/${bench.at('repo')}`, key: 'key', only: 'media' });
  void line.passed(4 * MB).then(() => line.breakAfter(0));
  const running = bench.run('live', '--fetch-on-target');
  const isWaiting = (): boolean => sh("grep -ral 'Waiting for the store' data || :") !== '';
  await expect.poll(isWaiting, { timeout: 120_000, interval: 500 }).toBe(true);
  line.breakAfter(Infinity);
  const run = await running;
  expect(run.status, run.why).toBe(0);
  expect(output()).toContain("with restic, through this laptop's read-only relay");
  expectMedia();
});

it('stops a Borg command whose store never answers', async () => {
  const laptop = makeBench();
  onTestFinished(laptop.remove);
  const real = systemClock();
  const env = { ...laptop.context().env, HOME: lab.home, BORG_REMOTE_PATH: 'cat > /dev/null; :' };
  const at = `ssh://root@127.0.0.1:${new URL(link.endpoint).port}/repo`;
  const clock: Clock = { ...real, sleep: (ms, signal) => real.sleep(ms / 100, signal) };
  const found = await laptop.probe({ kind: 'backup', engine: 'borg', level: 'listed', at }, { env, clock });
  expect(found).toMatchObject({ outcome: 'unknown', summary: expect.stringContaining('no data for 5 min') });
});

it.each(['local', 'remote'])(
  'relays a %s Borg repository, which the target can neither change nor leave',
  async (kind) => {
    fillMedia(8);
    sh(`export BORG_BASE_DIR=$PWD/borg BORG_PASSPHRASE='${KEY}'; borg init -e repokey repo; borg create repo::one old`);
    sh('cp -a repo other; cp -a repo before; mkdir bin');
    // The same host is also the store, which the target's Borg only reaches through the relay.
    const standIn = (command: string): string =>
      `#!/bin/sh\n[ "$1" != serve ] || exec /usr/bin/borg "$@"\n[ -n "$BORG_RSH" ] || exit 2\n/usr/bin/borg ${command}`;
    const server = kind === 'local' ? '' : `ssh://root@127.0.0.1:${new URL(link.endpoint).port}`;
    write({ at: `${server}${bench.at('repo')}`, key: 'key', only: 'media' });
    setOnTarget(`PATH=${bench.at('bin')}:$PATH`);
    // Each connection serves one command.
    for (const command of ['delete ::one', `list --short ssh://laptop${bench.at('other')}`]) {
      writeFileSync(bench.at('bin/borg'), standIn(`${command} > ${bench.at('printed')}; exit 2`), { mode: 0o755 });
      expect(await recover()).not.toContain(FETCHED);
      expect(sh('diff -r repo before; cat printed; rm -r live/media.blackstart-before_*')).toBe('');
    }
    expect(output().match(/asked for more than reading/gu)?.length).toBeGreaterThanOrEqual(2);
    writeFileSync(bench.at('bin/borg'), standIn('"$@"'));
    expect(await recover()).toContain("with borg, through this laptop's read-only relay");
    expectMedia();
  },
);

it.each([
  ['restic', undefined],
  ['borg', 'films'],
])('runs %s once for all folders and volumes, so their hard links come back', async (program, volume) => {
  sh('mkdir old/films live/films; head -c 100000 /dev/urandom > old/films/a.bin; ln old/films/a.bin old/media/a.bin');
  sh('touch -d @1500000000 old/films');
  if (program === 'restic') backUpWithRestic();
  else
    sh(`export BORG_BASE_DIR=$PWD/borg BORG_PASSPHRASE='${KEY}'; borg init -e repokey repo; borg create repo::one old`);
  mkdirSync(bench.at('bin'));
  const counting = `#!/bin/sh\ncase $* in *--target* | *extract*) echo >> ${bench.at('calls')} ;; esac\nexec /usr/bin/${program} "$@"`;
  writeFileSync(bench.at(`bin/${program}`), counting, { mode: 0o755 });
  const dockerStandIn = `#!/bin/sh\nfor volume; do :; done; echo ${bench.at('live')}/$volume`;
  writeFileSync(bench.at('bin/docker'), dockerStandIn, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('bin')}:$PATH`);
  writeFolders(['media', 'films'], volume);
  const run = await bench.run('live', '--fetch-on-target');
  expect(output(), run.why).toContain(FETCHED);
  expect(sh(`wc -l < calls; stat -c %h live/films/a.bin; ${LIST_WORK}`)).toBe('1\n2');
  const commands = run.events('step.process').filter(({ step }) => step === 'films');
  expect(commands).toHaveLength(2);
  expect(sh('stat -c %Y live/films')).toBe('1500000000');
  await bench.cli.run('report', 'last', '--format', 'md', '-o', bench.at('report.md'));
  expect(sh('cat report.md')).toContain('into the folder: done.');
  expect(sh('cat report.md')).not.toContain('not finished');
});

/** Backs up folders that have other live data, and restores them all at once. */
function writeTeams(count: number): string[] {
  const names = Array.from({ length: count }, (_, index) => `team-${index}`);
  for (const name of names)
    sh(`mkdir -p old/${name} live/${name}; echo ${name} > old/${name}/file; echo live-${name} > live/${name}/file`);
  if (!existsSync(bench.at('repo'))) resticInitStandIn(bench.at('repo'), KEY);
  addSnapshot();
  writeFolders(names, undefined, { needs: [] });
  return names;
}

/** Runs these shell commands before the target moves the live files of a folder aside. */
function interceptSwap(commands: string): void {
  const mvStandIn = `#!/bin/sh\ncase $* in *.blackstart-before*) ${commands} ;; esac\nexec /usr/bin/mv "$@"`;
  mkdirSync(bench.at('bin'));
  writeFileSync(bench.at('bin/mv'), mvStandIn, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('bin')}:$PATH`);
}

const statesOf = ({ steps }: RestoreRun): string[] => steps.map(({ state }) => state);

it('stages and swaps twenty folders with as many SSH commands as two', async () => {
  const countCommands = async (folders: number): Promise<number> => {
    const names = writeTeams(folders);
    const run = await bench.run('live', '--fetch-on-target');
    expect(run.status, run.why).toBe(0);
    const kept = new Map(run.events('backup.restored').map((event) => [event['step'], String(event['kept'])]));
    for (const name of names) expect(sh(`cat live/${name}/file ${kept.get(name)}/file`)).toBe(`${name}\nlive-${name}`);
    return run.events('step.process').length;
  };
  const forTwo = await countCommands(2);
  expect(await countCommands(20)).toBe(forTwo);
  expect(sh(LIST_WORK)).toBe('');
});

it('fails only the step whose folder cannot be swapped, and retries it alone', async () => {
  writeTeams(3);
  interceptSwap('case $* in *team-1*) echo Device or resource busy >&2; exit 1 ;; esac');
  const run = await bench.run('live', '--fetch-on-target');
  expect(statesOf(run), run.why).toEqual(['succeeded', 'failed', 'succeeded']);
  expect(run.events('step.result').filter(({ said }) => said !== undefined)).toMatchObject([
    { step: 'team-1', said: 'Device or resource busy' },
  ]);
  expect(sh('cat live/team-?/file')).toBe('team-0\nlive-team-1\nteam-2');
  sh('rm bin/mv');
  const retried = await bench.retry();
  expect(retried.events('step.intent'), retried.why).toMatchObject([{ step: 'team-1' }]);
  expect(sh('cat live/team-?/file')).toBe('team-0\nteam-1\nteam-2');
});

it('knows which folders were swapped before the link was lost, and restores the others again', async () => {
  writeTeams(3);
  const begun = bench.at('begun');
  const hang = `sleep 1; touch ${begun}; while [ -e ${begun} ]; do sleep 0.1; done; exit 1`;
  interceptSwap(`mkdir ${bench.at('first')} 2> /dev/null || { ${hang}; }`);
  const interrupted = bench.run('live', '--fetch-on-target');
  await expect.poll(() => existsSync(begun), { timeout: DOWNLOAD_MS }).toBe(true);
  host.dropConnections();
  const states = statesOf(await interrupted);
  expect(states.toSorted()).toEqual(['succeeded', 'unknown', 'unknown']);
  const swapped = `team-${states.indexOf('succeeded')}`;
  expect(sh('grep -hv live live/team-?/file')).toBe(swapped);
  sh(`rm bin/mv ${begun}`);
  const retried = await bench.retry();
  expect(retried.status, retried.why).toBe(0);
  expect(sh('cat live/team-?/file')).toBe('team-0\nteam-1\nteam-2');
});

it('stops the restore of an aborted run, and removes its work folder', async () => {
  backUpWithRestic();
  const endlessRestic = `#!/bin/sh
    case $* in *--target*) echo $$ > ${bench.at('pid')}; exec sleep 600 ;; esac
    exec /usr/bin/restic "$@"`;
  sh('mkdir endless');
  writeFileSync(bench.at('endless/restic'), endlessRestic, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('endless')}:$PATH`);
  writeFolders(['media'], undefined, { timeout: '10s' });
  await bench.run('live', '--fetch-on-target');
  const listRunning = 'ps -o stat= -p "$(cat pid)" | grep -v Z || :';
  expect(sh(listRunning)).not.toBe('');
  const aborted = await bench.cli.run('abort', 'last', '--reason', 'A test', '--by', 'Kim');
  expect([sh(listRunning), sh(LIST_WORK), sh('ls live')], aborted.stderr).toEqual(['', '', 'media']);
  expect(aborted.stdout).not.toContain('may still have restored data');
});

it('names the work folder that an abort cannot remove, and lets the next run use it', async () => {
  sh('mkdir old/films live/films; echo one > old/films/one');
  backUpWithRestic();
  writeFolders(['media', 'films']);
  bench.cli.write('answers.yaml', 'point_of_no_return: { media: media }');
  await bench.run('live', '--fetch-on-target');
  const work = join(sh('stat -c %m live'), sh(LIST_WORK));
  expect(work).toMatch(/\/\.blackstart-restore_\w+$/u);
  onTestFinished(() => rmSync(work, { recursive: true, force: true }));
  sh("mkdir broken; echo 'exit 1' > broken/rm; chmod +x broken/rm");
  setOnTarget(`PATH=${bench.at('broken')}:$PATH`);
  const aborted = await bench.cli.run('abort', 'last', '--reason', 'A test', '--by', 'Kim');
  expect(aborted.stdout, aborted.stderr).toContain(`may still have restored data in ${work},`);

  rmSync(join(host.home, '.bashrc'));
  writeFolders(['media', 'films']);
  await recover();
  expect([sh('cat live/films/one'), existsSync(work)]).toEqual(['one', false]);
});

it('does not call the live folder unchanged if the link is lost during the swap', async () => {
  backUpWithRestic();
  writeFolders(['media']);
  const begun = bench.at('begun');
  const hangingStandIn = `#!/bin/sh
    case $* in *.blackstart-before*) touch ${begun}; while [ -e ${begun} ]; do sleep 0.1; done ;; esac
    exec /usr/bin/mv "$@"`;
  mkdirSync(bench.at('bin'));
  writeFileSync(bench.at('bin/mv'), hangingStandIn, { mode: 0o755 });
  setOnTarget(`PATH=${bench.at('bin')}:$PATH`);
  const interrupted = bench.run('live', '--fetch-on-target');
  await expect.poll(() => existsSync(begun), { timeout: DOWNLOAD_MS }).toBe(true);
  host.dropConnections();
  rmSync(begun);
  expect((await interrupted).steps).toMatchObject([{ state: 'unknown' }]);

  const place = {
    cwd: bench.cli.folder,
    env: { PATH: process.env['PATH'] ?? '', HOME: lab.home, KEY },
    patienceMs: 90_000,
  };
  const options = ['--runbooks', bench.runbooks, '--operator', 'Kim', '--data-dir', bench.cli.data];
  const terminal = spawnInTerminal(['resume', 'last', ...options], place);
  await terminal.at('Passphrase for Kim', 'a long passphrase of kim');
  await terminal.at('The step was interrupted at');
  expect(await terminal.atAny(['Live data was not modified', 'may be incomplete'])).toBe('may be incomplete');
});
