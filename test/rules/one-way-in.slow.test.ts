// @needs root, sshd, strace, sqlite3, sudo
/**
 * The rule "A secret has one way in", with the real command line, sudo and sshd. strace records the arguments of every
 * process. sudo gets its own rules and log in a mount namespace, which also has its own /dev/shm, and the account kim.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { blackstart } from '../integration/command-line.ts';
import { callCommand } from '../support/call-command.ts';
import { openLab } from '../support/run-lab.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { searchFolder } from '../support/secret-traces.ts';
import { SshLab } from '../support/ssh-host.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { type Laptop, SECRET_OPTIONS } from './secret-options.ts';
import { markerOf, receiptOf, TYPED_INPUTS, typeEverySecret, writePrograms } from './typed-secrets.ts';

useCheapScryptStandIn();

/** The folders that no secret may reach. */
const PLACES = ['data', 'kit', 'reports', 'printed', 'arguments', 'sudo-log'];
const EXPORTS = ['kit pack kit --no-program', 'report pack -o reports/pack.zip'];
const REPORTS = ['html', 'json', 'csv', 'md'].map(
  (format) => `report last --format ${format} -o reports/run.${format}`,
);

interface WatchedLaptop extends Laptop {
  /** Runs a command under strace, with the rules of sudo. */
  inside: string[];
  memory: string;
  /** Runs a command that gets no marker, in this process. */
  call(line: string): Promise<void>;
  /** Returns each file that has one of the secrets, which are keyed by their input. */
  findLeaks(secrets: Record<string, string>, exports?: string[], targets?: string[]): Promise<string[]>;
}

function createFolder(parent: string, mode: number): string {
  const folder = mkdtempSync(join(parent, 'one-way-in-'));
  chmodSync(folder, mode);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function watchLaptop(marker = markerOf('nothing')): WatchedLaptop {
  const folder = createFolder('/tmp', 0o755);
  const memory = createFolder('/dev/shm', 0o1777);
  const { PATH } = writePrograms(folder);
  for (const name of ['reports', 'printed', 'sudo-log']) mkdirSync(join(folder, name));
  const settings = `logfile=${folder}/sudo-log/log, loglinelen=0, !syslog, !fqdn, secure_path="${PATH}"`;
  writeFileSync(join(folder, 'sudoers'), `Defaults ${settings}\nroot,kim ALL=(ALL) NOPASSWD: ALL\n`, { mode: 0o440 });
  writeFileSync(join(folder, 'secret'), marker);
  writeFileSync(join(folder, 'passwd'), `${readFileSync('/etc/passwd', 'utf8')}kim:*:42420:42420::/:/bin/sh\n`);
  const binds = [`${folder}/sudoers /etc/sudoers`, `${folder}/passwd /etc/passwd`, `${memory} /dev/shm`];
  const mounts = `${binds.map((paths) => `mount --bind ${paths}; `).join('')}exec "$@"`;
  const trace = `strace -f -qq -e trace=execve -e signal=none -s 1000000 -A -o ${folder}/arguments/all`;
  const inside = ['unshare', '--mount', 'sh', '-ec', mounts, 'sh', ...trace.split(' ')];
  const argvOf = (line: string): string[] => [...line.split(' '), ...laptop.unlock];
  const laptop: WatchedLaptop = {
    folder,
    marker,
    memory,
    inside,
    unlock: ['--vault-passphrase-env', 'VAULT'],
    env: {
      PATH,
      HOME: folder,
      SECRET: marker,
      VAULT: 'a long passphrase of Kim',
      BLACKSTART_DATA: join(folder, 'data'),
      BLACKSTART_CREDENTIALS: 'vault',
      DOCKER_HOST: 'unix:///nonexistent',
      AWS_EC2_METADATA_DISABLED: 'true',
    },
    write: (name, content) => writeFileSync(join(folder, name), content),
    async run(line, wanted = 0) {
      const as = (argv: readonly string[]) => ['sh', '-c', 'exec "$@" <secret', 'sh', ...inside, ...argv];
      const { status, stdout, stderr } = await blackstart(argvOf(line), { env: laptop.env, cwd: folder, as });
      writeFileSync(join(folder, 'printed/all'), stdout + stderr, { flag: 'a' });
      expect(status, `${line}\n${stdout}${stderr}`).toBe(wanted);
    },
    async call(line) {
      const { status, stdout, stderr } = await callCommand({ env: laptop.env, cwd: folder }, ...argvOf(line));
      expect(status, `${line}\n${stdout}${stderr}`).toBe(0);
    },
    async findLeaks(secrets, exports = [], targets = []) {
      for (const line of [...exports, ...EXPORTS]) await laptop.call(line);
      const searches = [...PLACES.map((name) => join(folder, name)), memory, ...targets].map(searchFolder);
      return Object.entries(secrets).flatMap(([input, secret]) =>
        searches.flatMap((search) => search(secret)).map((path) => `${input}: ${path}`),
      );
    },
  };
  return laptop;
}

const markersOf = (inputs: string[]) => Object.fromEntries(inputs.map((input) => [input, markerOf(input)]));

async function addSite({ folder, write, call }: WatchedLaptop): Promise<void> {
  write('page.md', 'The first page');
  execFileSync('tar', ['-czf', 'uploads.tar.gz', 'page.md'], { cwd: folder });
  const steps = [{ id: 'restore', kind: 'restore', backup: 'uploads', on: 'site' }];
  const backups = { uploads: { at: join(folder, 'uploads.tar.gz') } };
  const fields = {
    system: 'site',
    targets: { rto: '2h', rpo: '1d' },
    backups,
    places: { site: { folder: '/srv/site' } },
  };
  writeSystem(join(folder, 'site'), fields, { site: runbookText('site', steps, { system: 'site' }) });
  await call('runbook add site --link --sign --by Kim');
}

it.each(Object.entries(SECRET_OPTIONS))('keeps the secret of %s', async (option, enter) => {
  const laptop = watchLaptop(markerOf(option));
  await addSite(laptop);
  const secret = (await enter(laptop)) ?? laptop.marker;
  expect(await laptop.findLeaks({ [option]: secret })).toEqual([]);
});

it('keeps what is typed during and after a run, and reports each secret that a step has used', async () => {
  const laptop = watchLaptop();
  const lab = openLab({ folder: laptop.folder, readiness: 'NOT_READY', processEnv: laptop.env });
  await typeEverySecret(lab);
  await lab.close();
  await laptop.call('runbook add books/book.runbook.md --link --sign --by Kim');
  const text = (input: string): string => `PGPASSWORD=${markerOf(input)}`;
  laptop.write('debrief.yaml', stringify({ went_badly: text('a debrief') }));
  laptop.write('facts.yaml', stringify({ assumptions: [text('a report')] }));
  const later = [
    'report debrief last --by Olga --answers debrief.yaml',
    'report complete last --by Olga --answers facts.yaml',
    `action-items add --run last --id rotate --by Olga --severity low --title Rotate --action ${text('an action item')}`,
  ];
  const inputs = [...TYPED_INPUTS, 'a debrief', 'a report', 'an action item'];
  expect(await laptop.findLeaks(markersOf(inputs), [...later, ...REPORTS])).toEqual([]);
  const report = readFileSync(join(laptop.folder, 'reports/run.md'), 'utf8');
  expect(report.slice(report.indexOf('Keys and secrets used'))).toMatch(/login[^]*your.?_stripe.?_key[^]*pin[^]*hook/u);
});

describe('on the way to a program', () => {
  const STAND_INS = { psql: 'PGPASSWORD', mariadb: 'MYSQL_PWD', restic: 'RESTIC_PASSWORD' };
  interface Route {
    /** A database. Otherwise the step runs `on` a machine: `host` and `root` are one server, without and with sudo. */
    target?: object;
    on?: string;
    run: string[];
    env?: object;
    isBlank?: true;
  }
  const postgres = (on: string) => (password: string) => ({
    target: { postgres: 'shop', as: 'nobody', password, on },
    run: ['psql'],
  });
  const fromFile = (name: string) => ['sudo', '-u', 'nobody', 'sh', '-c', 'client <"$0"', `{{secret_file:${name}}}`];
  /** Each row gets its own name, which is that of its secret. */
  const ROUTES: Record<string, (name: string) => Route> = {
    postgres_on_laptop: postgres('here'),
    postgres_on_host: postgres('host'),
    postgres_with_sudo: postgres('root'),
    mysql_with_sudo: (password) => ({ target: { mysql: 'shop', password, on: 'root' }, run: ['mariadb'] }),
    variable_with_sudo: (secret) => ({ on: 'root', run: ['restic'], env: { RESTIC_PASSWORD: { secret } } }),
    file_on_laptop: (name) => ({ run: fromFile(name) }),
    file_on_host: (name) => ({ on: 'host', run: fromFile(name) }),
    blank_token: (name) => ({
      isBlank: true,
      on: 'root',
      run: ['sh', '-c', `RESTIC_PASSWORD='{{${name}|sh}}' restic`],
    }),
  };

  async function recover(routes: typeof ROUTES): Promise<string[]> {
    const laptop = watchLaptop();
    const lab = new SshLab();
    onTestFinished(() => lab.close());
    const host = await lab.onLoopback([], laptop.inside);
    for (const path of [lab.folder, lab.home, dirname(lab.identity)]) chmodSync(path, 0o755);
    chmodSync(host.home, 0o777);
    const bin = join(laptop.folder, 'bin');
    for (const [name, variable] of Object.entries(STAND_INS))
      writeFileSync(join(bin, name), `#!/bin/sh\nprintenv ${variable} | ${bin}/client\n`, { mode: 0o755 });
    const server = { ssh: `kim@${host.address}`, port: host.port };
    const places: Record<string, unknown> = { here: 'laptop', host: server, root: { ...server, sudo: true } };
    const params: Record<string, object> = {};
    const secrets: Record<string, object> = {};
    const answers: Record<string, object> = {};
    const steps = Object.entries(routes).map(([name, route]) => {
      const { target, isBlank, ...fields } = route(name);
      // runuser resets PATH, which would lead to this machine's own client.
      fields.run = fields.run.map((word) => (Object.hasOwn(STAND_INS, word) ? join(bin, word) : word));
      const id = name.replaceAll('_', '-');
      if (target !== undefined) places[id] = target;
      if (isBlank) params[name] = { type: 'string', at_step: true };
      else secrets[name] = { sources: ['prompt'] };
      laptop.env[name.toUpperCase()] = markerOf(name);
      answers[name] = { env: name.toUpperCase() };
      return { id, kind: 'run', on: target && id, ...fields, expect: { contains: receiptOf(markerOf(name)) } };
    });
    writeSystem(join(laptop.folder, 'shop'), { places, secrets }, { shop: runbookText('shop', steps, { params }) });
    const hostKeys = { [host.name]: { fingerprint: host.fingerprint(), by: 'Kim' } };
    laptop.write('answers', stringify({ secrets: answers, host_keys: hostKeys }));
    laptop.env['HOME'] = lab.home;
    await laptop.call('people enroll Kim --role operator --passphrase-env VAULT');
    await laptop.call('runbook add shop --link --sign --by Kim');
    await laptop.run('recover shop --operator Kim --incident-start now --answers answers --proceed-not-ready Test');
    expect(readFileSync(join(laptop.folder, 'sudo-log/log'), 'utf8')).toMatch(/kim : .*USER=root/u);
    expect(readdirSync(laptop.memory).filter((name) => /\.\d+$/u.test(name))).toEqual([]);
    return laptop.findLeaks(markersOf(Object.keys(routes)), REPORTS, [host.home]);
  }

  it('keeps each secret out of the arguments, the log of sudo and the target', async () => {
    expect(await recover(ROUTES)).toEqual([]);
  });

  it('finds a secret that a step gives away', async () => {
    const run = ['sh', '-c', 'sudo -n RESTIC_PASSWORD="$VALUE" restic; echo "$VALUE" >"$HOME/left"'];
    const leaks = await recover({ careless: (secret) => ({ on: 'host', run, env: { VALUE: { secret } } }) });
    expect(leaks.map((leak) => leak.split('/').at(-2))).toEqual(['arguments', 'sudo-log', 'home']);
  });
});
