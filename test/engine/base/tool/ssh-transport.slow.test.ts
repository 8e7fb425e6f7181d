// @needs root, sshd
/** Tests running commands on a target through a real OpenSSH server on loopback. */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, chmodSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { attempt } from '../../../../electron/engine/base/platform/attempt.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { createRunTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { TARGET_OPTION } from '../../../../electron/contract/ssh-target.ts';
import { startSshSession } from '../../../../electron/engine/base/tool/ssh/ssh-session.ts';
import { SshTransport } from '../../../../electron/engine/base/tool/ssh/ssh-transport.ts';
import type { ToolRequest } from '../../../../electron/engine/base/tool/tool.ts';
import { writeSecretFile } from '../../../../electron/engine/audit-log/credentials/secret-file.ts';
import { storeSecret } from '../../../../electron/engine/audit-log/credentials/obtain-secret.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { openSlowLine } from '../../../support/slow-line.ts';
import { CAN_RUN_SSHD, type SshHost, SshLab } from '../../../support/ssh-host.ts';
import { pidsWithEnv, toolRequest } from '../../../support/tool-request.ts';

const TOOLS = isLongRun ? ['coreutils', 'BusyBox'] : ['coreutils'];

describe.runIf(CAN_RUN_SSHD).each(TOOLS)('a command on a host with %s', { timeout: 90_000 }, (tools) => {
  let lab: SshLab;
  let host: SshHost;
  let ssh: SshTransport;
  const open = (env: object = {}): SshTransport =>
    new SshTransport({ runTool: createRunTool(), processEnv: { HOME: lab.home, ...env }, acceptedKeys: () => [] });
  const there = (...words: string[]): string[] => [
    'ssh',
    `${TARGET_OPTION}server`,
    '-p',
    String(host.port),
    '--',
    'root@127.0.0.1',
    words
      .map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`)
      .join(' ')
      .replace(/'(runuser|-u|--)'/gu, '$1'),
  ];
  const run = (words: string[], more: Partial<ToolRequest> = {}) => ssh.runTool(toolRequest(there(...words), more));
  const inHome = (name: string): string => join(host.home, name);
  const appears = (name: string) => vi.waitUntil(() => existsSync(inHome(name)), 30_000);

  beforeAll(async () => {
    lab = new SshLab();
    host = await lab.onLoopback();
    writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
    writeFileSync(inHome('.bashrc'), 'touch ~/greeted; echo Welcome; printf "no line end"; echo Warning >&2\n');
    if (tools === 'BusyBox') {
      execFileSync('sh', ['-c', 'mkdir bin && busybox --install -s bin && ln -s /usr/sbin/runuser bin/'], {
        cwd: host.home,
      });
      chmodSync(lab.folder, 0o711);
      appendFileSync(inHome('.bashrc'), 'PATH=~/bin\n');
    }
    ssh = open();
  });
  afterAll(() => {
    ssh.close();
    lab.close();
  });

  it('gets its arguments verbatim, omits login shell output, and logs in once', async () => {
    const words = ['', ' a  b ', "it's", '"$HOME" `id` $(id)', '\\n\\', 'one\ntwo', '*', '-n', '!!', 'größe 🙂', '%s'];
    const outcome = await run(['printf', '[%s]', ...words]);
    expect([outcome.stdout.text, outcome.stderr.text]).toEqual([words.map((word) => `[${word}]`).join(''), '']);
    expect(await run(['sh', '-c', 'exit 3'])).toMatchObject({ reason: 'ssh root@127.0.0.1 exited with code 3' });
    expect([host.logins(), existsSync(inHome('greeted'))]).toEqual([1, true]);
  });

  it('round-trips binary data through a pipe', async () => {
    const bytes = randomBytes(isLongRun ? 100_000_000 : 3_000_000);
    const outcome = await run([], { stages: [there('cat'), ['cat'], there('sha256sum')], stdin: { bytes } });
    expect(outcome.stdout.text).toBe(`${createHash('sha256').update(bytes).digest('hex')}  -\n`);
    expect(await run(['head', '-c', '2'], { stdin: { bytes } })).toMatchObject({ ok: true });
  });

  it('passes every byte of a small input, which the program need not read', async () => {
    const bytes = Buffer.concat([
      Buffer.from("-n it's 100%s\\0\x001"),
      Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
      randomBytes(30_000),
    ]);
    const outcome = await run(['sha256sum'], { stdin: { bytes } });
    expect(outcome.stdout.text).toBe(`${createHash('sha256').update(bytes).digest('hex')}  -\n`);
    const unread = await run(['sh', '-c', 'exit 3'], { stdin: { bytes } });
    expect([unread.stages[0]?.exitCode, unread.stderr.text]).toEqual([3, '']);
  });

  it('lets a program go on after it has closed a large input', async () => {
    const outcome = await run(['sh', '-c', 'exec <&-; sleep 2'], { stdin: { bytes: randomBytes(3_000_000) } });
    expect(outcome).toMatchObject({ ok: true });
  });

  describe('on a slow line', () => {
    async function connectSlowly() {
      const line = await openSlowLine(host.port, 100);
      onTestFinished(() => line.close());
      appendFileSync(lab.knownHosts, `[127.0.0.1]:${line.port} ${host.publicKey()}\n`);
      const runSlowly: typeof run = (words, more) =>
        ssh.runTool(toolRequest(there(...words).with(3, String(line.port)), more));
      await runSlowly(['true']);
      return { line, runSlowly };
    }

    it('takes three round trips, also with a small input', async () => {
      const { line, runSlowly } = await connectSlowly();
      const before = line.roundTrips;
      for (const word of ['one', 'two', 'three', 'four', 'five', 'six'])
        expect((await runSlowly(['cat'], { stdin: { bytes: Buffer.from(word) } })).stdout.text).toBe(word);
      expect(Math.floor((line.roundTrips - before) / 6)).toBe(3);
    });

    it('compresses a stream', async () => {
      const { line, runSlowly } = await connectSlowly();
      const bytes = Buffer.from(Array.from({ length: 300_000 }, (_, id) => `${id}\tshipped\n`).join(''));
      const outcome = await runSlowly(['sha256sum'], { stdin: { bytes } });
      expect(outcome.stdout.text).toBe(`${createHash('sha256').update(bytes).digest('hex')}  -\n`);
      expect(line.sent).toBeLessThan(bytes.length / 3);
    });

    it('starts once after a stall, and the late upload neither stops it nor stays on the host', async () => {
      const { line, runSlowly } = await connectSlowly();
      const listUploads = () => readdirSync('/dev/shm').filter((name) => name.startsWith('blackstart-'));
      const isOwn = (name: string) => attempt(() => readFileSync(`/dev/shm/${name}`, 'utf8'))?.includes(inHome('late'));
      const resume = line.stall();
      const script = 'echo once >>"$0"; until [ -e "$0.go" ]; do sleep 0.1; done';
      const running = runSlowly(['sh', '-c', script, inHome('late')], {
        exclusive: inHome('late'),
        owner: { name: 'a', isTransfer: true },
      });
      await appears('late');
      resume();
      await delay(2000);
      writeFileSync(inHome('late.go'), '');
      expect(await running).toMatchObject({ ok: true });
      expect(readFileSync(inHome('late'), 'utf8')).toBe('once\n');
      await vi.waitUntil(() => !listUploads().some(isOwn), 30_000);
    });
  });

  it('sends a stream that needs no end marker, also from a reused buffer', async () => {
    const buffer = Buffer.alloc(500_000);
    const sent = createHash('sha256');
    async function* stream(): AsyncGenerator<Buffer> {
      for (let count = 0; count < 4; count += 1) {
        sent.update(buffer.fill(count));
        yield buffer;
      }
    }
    const outcome = await run(['sha256sum'], { stdin: { stream: stream(), isSelfChecking: true } });
    expect(outcome.stdout.text).toBe(`${sent.digest('hex')}  -\n`);
  });

  it('distinguishes exit status 255 from an unreachable host', async () => {
    const own = await run(['sh', '-c', 'exit 255']);
    expect([own.how, own.stages[0]?.exitCode, own.ssh]).toEqual(['exited', 255, undefined]);
    const asNobody = there('true').with(-2, 'no-such-account@127.0.0.1');
    const refused = await run([], { stages: [['touch', inHome('first')], asNobody] });
    expect(refused).toMatchObject({ how: 'not-started', ssh: { kind: 'unreachable' } });
    expect(refused.reason).toContain('Permission denied');
    expect(existsSync(inHome('first'))).toBe(false);
  });

  it.each(['-oProxyCommand=false', 'root@-oX', 'a b', 'a;b', '$(false)', 'a,-b'])(
    'refuses the address %s',
    async (value) => {
      for (const argv of [there('true').with(-2, value), there('true').toSpliced(2, 0, '-J', value)]) {
        const outcome = await ssh.runTool(toolRequest(argv));
        expect([outcome.how, outcome.reason]).toEqual(['not-started', expect.stringContaining(`"${value}" is not`)]);
      }
    },
  );

  it('gives each account a private copy of a secret, and removes it', async () => {
    const secrets = createSecretStore();
    const value = Buffer.from("it's 100%\\n\0\xff secret", 'latin1');
    const file = writeSecretFile(
      storeSecret('key', { sources: ['prompt'] }, Buffer.from(value), 'test', secrets),
      lab.folder,
    );
    onTestFinished(() => file.remove());
    const show = ['sh', '-c', 'stat -c "%n %U %a" "$0"; base64 "$0"; exec "$@"', file.path];
    const outcome = await run([...show, 'runuser', '-u', 'nobody', '--', ...show, 'sh', '-c', 'kill -9 0']);
    const words = outcome.stdout.text.trim().split(/\s+/u);
    const copy = (owner: string) => [expect.stringMatching(/^\/dev\/shm\//u), owner, '600', value.toString('base64')];
    expect(words).toEqual([...copy('root'), ...copy('nobody')]);
    expect(words.filter((word) => word.startsWith('/') && existsSync(word))).toEqual([]);
  });

  it('kills the program and its children, including one that left its session', async () => {
    const stop = new AbortController();
    const mark = `CHILD_OF=${lab.folder}`;
    const script = '(setsid sleep 600 &); sleep 600 & touch ~/waits; wait';
    const running = run(['env', mark, 'sh', '-c', script], { signal: stop.signal });
    await appears('waits');
    expect(pidsWithEnv(mark).length).toBeGreaterThanOrEqual(3);
    stop.abort();
    expect(await running).toMatchObject({ how: 'killed', reason: 'ssh root@127.0.0.1 was stopped.' });
    expect(pidsWithEnv(mark)).toEqual([]);
  });

  it('ends the daemon that a health check has left, and keeps its exit status', async () => {
    const check = ['sh', '-c', 'export LEFT_BY=check; sleep 7004 & setsid sleep 7004 & echo ok; exit 3'];
    const outcome = await run(check, { endsLeftovers: true, timeoutMs: 30_000 });
    expect([outcome.how, outcome.stages[0]?.exitCode, outcome.stdout.text]).toEqual(['exited', 3, 'ok\n']);
    expect(pidsWithEnv('LEFT_BY=check')).toEqual([]);
    expect(await run(['true'])).toMatchObject({ ok: true });
  });

  it('kills a program that ignores the timeout signal', async () => {
    const mark = `STUBBORN=${lab.folder}`;
    const outcome = await run(['env', mark, 'sh', '-c', 'trap "" TERM; touch ~/deaf; sleep 600'], { timeoutMs: 3000 });
    expect([outcome.how, outcome.ssh, existsSync(inHome('deaf')), pidsWithEnv(mark)]).toEqual([
      'timed-out',
      undefined,
      true,
      [],
    ]);
  });

  it('has an unknown outcome after a lost connection, and is not restarted while it still runs', async () => {
    const words = ['sh', '-c', 'echo once >>~/copies; until [ -e ~/go ]; do sleep 0.1; done'];
    const exclusive = lab.folder;
    const other = `${lab.folder}/other`;
    const running = run(words, { exclusive, alsoExclusive: [other] });
    await appears('copies');
    host.dropConnections();
    expect(await running).toMatchObject({ ok: false, ssh: { kind: 'lost' } });
    for (const locks of [{ exclusive }, { exclusive: other }, { alsoExclusive: [exclusive] }])
      expect(await run(words, locks)).toMatchObject({ how: 'not-started', ssh: { kind: 'busy' } });
    writeFileSync(inHome('go'), '');
    await vi.waitUntil(async () => (await run(words, { exclusive })).ok, 30_000);
    expect(readFileSync(inHome('copies'), 'utf8')).toBe('once\nonce\n');
  });

  it.each(['program', 'stream'])('never sends EOF to the program for truncated input from a %s', async (source) => {
    const mark = `READER=${lab.folder}`;
    rmSync(inHome('reads'), { force: true });
    async function* endless(): AsyncGenerator<Buffer> {
      for (;;) yield Buffer.alloc(100_000);
    }
    const reader = there(
      'env',
      mark,
      'sh',
      '-c',
      'head -c 1 >/dev/null; touch ~/reads; cat >/dev/null; touch ~/commits',
    );
    const running = run(
      [],
      source === 'program' ? { stages: [['yes'], reader] } : { stages: [reader], stdin: { stream: endless() } },
    );
    await appears('reads');
    host.dropConnections();
    expect(await running).toMatchObject({ ssh: { kind: 'lost' } });
    await vi.waitUntil(() => pidsWithEnv(mark).length === 0, 30_000);
    expect(existsSync(inHome('commits'))).toBe(false);
  });

  it.each(['here', 'there'])('kills a program %s before EOF if its stream throws', async (place) => {
    const words = ['sh', '-c', 'touch "$0"; cat >/dev/null; touch "$0.commits"', inHome(place)];
    const corrupt = new Error('corrupt');
    async function* stream(): AsyncGenerator<Buffer> {
      yield Buffer.alloc(100);
      await appears(place);
      throw corrupt;
    }
    const stages = [place === 'here' ? words : there(...words)];
    await expect(run([], { stages, stdin: { stream: stream() } })).rejects.toBe(corrupt);
    expect(existsSync(inHome(`${place}.commits`))).toBe(false);
  });

  it("stops its owner's transfer that has not noticed a cut, but nobody else's", async () => {
    const of = (name: string) => ({ exclusive: `${lab.folder}/transfer`, owner: { name, isTransfer: true } });
    const running = run(['sh', '-c', 'touch ~/stalls; sleep 600'], of('a'));
    await appears('stalls');
    host.dropConnections();
    await running;
    expect(await run(['true'], of('b'))).toMatchObject({ ssh: { kind: 'busy' } });
    expect(await run(['true'], of('a'))).toMatchObject({ ok: true });
  });

  it("runs more commands at once than the server's MaxSessions", async () => {
    const meet = 'mkdir -p ~/met/$0; until [ "$(ls ~/met | wc -l)" = 11 ]; do sleep 0.5; done';
    const all = await Promise.all(Array.from({ length: 11 }, (_, index) => run(['sh', '-c', meet, String(index)])));
    expect(all.filter(({ ok, stderr }) => !ok || stderr.text !== '')).toEqual([]);
  });

  it('queues many queries instead of logging in again', async () => {
    await run(['true']);
    const logins = host.logins();
    const all = await Promise.all(Array.from({ length: 30 }, () => run(['sleep', '0.3'], { timeoutMs: 60_000 })));
    expect(all.filter(({ ok }) => !ok)).toEqual([]);
    expect(host.logins()).toBe(logins);
  });

  it('shares its connection with a session, which ends at once when it is stopped', async () => {
    const { sshSocket: socket } = await ssh.runTool(toolRequest(there().with(-1, '')));
    const logins = host.logins();
    const login = { destination: 'root@127.0.0.1', options: ['-p', String(host.port)], withoutAgent: false };
    const processEnv = { HOME: lab.home, PATH: process.env['PATH'] };
    const session = startSshSession({ ...login, processEnv, accepted: [], socket }, 'touch ~/shares; sleep 600');
    await appears('shares');
    session.stop();
    await session.ended;
    expect(host.logins()).toBe(logins);
  });

  it('answers a program on a terminal', async () => {
    const outcome = await run(['sh', '-c', 'test -t 0 && read -r word && echo "got $word"'], {
      tty: { columns: 80, rows: 24 },
      onSpawn: ({ type }) => type?.('yes\r'),
    });
    expect(outcome.stdout.text).toContain('got yes');
  });

  it('logs in with the agent and a host alias, and rejects a changed key regardless of settings', async () => {
    const socket = join(lab.folder, 'agent');
    const agent = lab.start('ssh-agent', '-D', '-a', socket);
    await vi.waitUntil(() => existsSync(socket), 30_000);
    execFileSync('ssh-add', ['-q', lab.identity], { env: { PATH: process.env['PATH'], SSH_AUTH_SOCK: socket } });
    lab.configure('StrictHostKeyChecking no', 'Host shop', 'HostName 127.0.0.1', `Port ${host.port}`, 'User root');
    const withAgent = open({ SSH_AUTH_SOCK: socket });
    onTestFinished(() => {
      agent.kill();
      withAgent.close();
    });
    const request = () => toolRequest(['ssh', `${TARGET_OPTION}server`, '-J', '', '--', 'shop', 'true']);
    expect(await withAgent.runTool(request())).toMatchObject({ ok: true });
    const former = host.fingerprint();
    await host.rebuild();
    const key = { host: host.name, fingerprint: host.fingerprint(), former };
    expect(await withAgent.runTool(request())).toMatchObject({ how: 'not-started', ssh: { kind: 'host-key', key } });
  });
});
