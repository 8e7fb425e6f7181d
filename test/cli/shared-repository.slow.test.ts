// @needs restic, sqlite3
/** Two systems share one backup. A wrapper logs each call before it runs the real program. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { withSharedReads } from '../../electron/engine/backups/core/shared-reads.ts';
import { openFolder } from '../support/till.ts';
import { isLongRun } from '../support/property-seed.ts';
import { BACKUP_SECRET } from '../../electron/engine/backups/core/spec.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'password of the office repository';
const VOLUMES = 'var/lib/docker/volumes';
const VAULT = ['--vault-passphrase-env', 'VAULT'];

it('reads a shared repository once for an addition and once a night, and judges each system by its own parts', async () => {
  const tools = commandFolder();
  const log = tools.write('calls', '');
  const real = execFileSync('sh', ['-c', 'command -v restic'], { encoding: 'utf8' }).trim();
  chmodSync(tools.write('restic', `#!/bin/sh\necho "$*" >>${log}\nexec ${real} "$@"\n`), 0o755);
  const takeReads = (): string[] => {
    const reads = readFileSync(log, 'utf8').match(/(?<= )(?:check|restore|dump)(?= )/gu) ?? [];
    tools.write('calls', '');
    return reads;
  };
  const env = {
    PATH: `${tools.folder}:${process.env['PATH']}`,
    VAULT: 'a long passphrase of Kim',
    TYPED: PASSWORD,
    BLACKSTART_CREDENTIALS: 'vault',
    DOCKER_HOST: 'unix:///nonexistent',
  };
  const cli = commandFolder(env);
  onTestFinished(tools.remove);
  onTestFinished(cli.remove);
  const run = (...argv: string[]) => execFileSync('env', [`RESTIC_PASSWORD=${PASSWORD}`, ...argv], { cwd: cli.folder });
  const backUp = () => run(real, 'backup', '-q', '--no-cache', '-r', 'nas', VOLUMES);
  const databaseOf = (name: string): string => `${VOLUMES}/${name}_data/_data/${name}.sqlite`;
  for (const name of ['notes', 'tasks']) {
    for (const folder of [name, `${VOLUMES}/${name}_data/_data`])
      mkdirSync(join(cli.folder, folder), { recursive: true });
    cli.write(
      `${name}/compose.yaml`,
      `name: ${name}\nservices: { web: { image: 'web:1', volumes: ['data:/data'] } }\nvolumes: { data: {} }\n`,
    );
    run(
      'sqlite3',
      databaseOf(name),
      `CREATE TABLE ${name} AS SELECT 'Entry ' || value AS title FROM generate_series(1, 900)`,
    );
  }
  resticInitStandIn(join(cli.folder, 'nas'), PASSWORD);
  backUp();

  const asking = ['system', 'add', 'notes', '--from', 'notes/compose.yaml', '--backups', 'nas', '--no-nightly'];
  const terminal = spawnInTerminal([...asking, '--data-dir', cli.data], { env, cwd: cli.folder });
  await terminal.at('Passphrase', '\u0003');
  expect(await terminal.atAny(['blackstart: The prompt was cancelled', 'Press Enter'])).toContain('cancelled');
  expect((await terminal.end()).status).toBe(5);

  const add = async (name: string, ...more: string[]): Promise<string[]> => {
    const from = ['--from', `${name}/compose.yaml`, '--backup-for', 'data=nas'];
    const { stderr } = await cli.run('system', 'add', name, ...from, '--yes', '--no-rehearse', ...VAULT, ...more);
    expect(takeReads(), stderr).toEqual(['check', 'dump']);
    return (
      readFileSync(join(cli.folder, `${name}.system.yaml`), 'utf8').match(/keychain: backup\/[\w-]+|\bat: \S+/gu) ?? []
    );
  };
  const entries = await add('notes', '--passphrase-env', 'TYPED', '--sign');
  expect(entries).toHaveLength(2);
  expect(await add('tasks')).toEqual(entries);

  let problems: string[] = [];
  const night = async (): Promise<string[]> => {
    const { stdout } = await cli.run('prove', '--all', '--json', ...VAULT);
    const { backups, systems = [] } = NightlyResult.loose().parse(JSON.parse(stdout));
    problems = systems.flatMap((system) => system.problems);
    const listed = run(real, 'snapshots', '--json', '--no-cache', '--no-lock', '-r', 'nas').toString();
    const times = [...listed.matchAll(/"time":"([^"]+)"/gu)].map(([, time = '']) => new Date(time).toISOString());
    // The second system's result is recorded long after the read.
    expect(times).toEqual(
      expect.arrayContaining(backups.flatMap(({ made_at, outcome }) => (outcome === 'pass' ? made_at : []))),
    );
    return backups.map(({ runbook, copy, outcome }) => `${runbook.replace(/-.*/u, '')} ${copy} ${outcome}`);
  };
  backUp();
  expect(await night()).toEqual(['notes newest pass', 'notes older pass', 'tasks newest pass', 'tasks older pass']);
  expect(takeReads()).toEqual(['check', 'dump', 'dump']);

  // Its other runbook still tests the backup, but the rest of its night is left out.
  appendFileSync(join(cli.folder, 'notes.runbook.md'), '\nAn unsigned change.\n');
  run('truncate', '-s', '9000', databaseOf('notes'));
  backUp();
  expect(await night()).toEqual([expect.stringMatching(/^notes newest (?:fail|warn)$/u), 'tasks newest pass']);
  expect(readFileSync(log, 'utf8').match(/ stats /gu)).toHaveLength(1);
  expect(takeReads()).toEqual(['check', 'dump']);
  expect(problems).toEqual([expect.stringContaining('notes.runbook.md was changed')]);

  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);

  if (!isLongRun) return;
  const text = readFileSync(join(cli.folder, 'tasks.system.yaml'), 'utf8');
  cli.write('tasks.system.yaml', text.replace(/keychain: backup\/[\w-]+/u, 'env: VAULT'));
  expect(await night()).toContain('tasks newest fail');
});

it('reads again after a cancelled test, and fetches from a streamed read after its first test has ended', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const at = join(cli.folder, 'nas');
  resticInitStandIn(at, PASSWORD);
  for (const name of ['a.txt', 'b.txt']) cli.write(name, `Text of ${name}`);
  const env = { ...process.env, RESTIC_PASSWORD: PASSWORD };
  execFileSync('restic', ['backup', '-q', '--no-cache', '-r', at, 'a.txt', 'b.txt'], { cwd: cli.folder, env });
  const { proofs } = openFolder(cli);
  const backup = await proofs.recognise({ at }, { passphrase: PASSWORD });
  const folders: string[] = [];
  await withSharedReads(cli.data, async (reads) => {
    const request = { backup, reads, passphrase: PASSWORD, by: 'Kim' };
    const stop = new AbortController();
    await proofs.prove({ ...request, signal: stop.signal, onOpened: async () => stop.abort() });
    for (const name of ['a.txt', 'b.txt']) {
      const { evidence } = await proofs.prove({
        ...request,
        onOpened: async ({ restored }) => void folders.push((await restored?.files?.onDisk([name])) ?? ''),
      });
      expect(evidence['streamed']).toBe(true);
      expect(readFileSync(join(folders[0] ?? '', name), 'utf8')).toBe(`Text of ${name}`);
    }
  });
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
});

it('shares the listing of a repository only for the same password and the same snapshots', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const at = join(cli.folder, 'nas');
  resticInitStandIn(at, PASSWORD);
  cli.write('a.txt', 'Some text');
  const env = { ...process.env, RESTIC_PASSWORD: PASSWORD };
  const { proofs } = openFolder(cli);
  await withSharedReads(cli.data, async (reads) => {
    for (const count of [1, 2]) {
      execFileSync('restic', ['backup', '-q', '--no-cache', '-r', at, 'a.txt'], { cwd: cli.folder, env });
      expect((await proofs.recognise({ at }, { reads, passphrase: PASSWORD })).copies).toHaveLength(count);
    }
    expect((await proofs.recognise({ at }, { reads, passphrase: 'another password' })).copies).toEqual([]);
  });
});

it('shares an archive only between tests with the same key and checksum', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  cli.write('a.txt', 'Some text');
  const env = { ...process.env, PASSWORD };
  const script = 'tar -cz a.txt | openssl enc -aes-256-cbc -pbkdf2 -pass env:PASSWORD -out all.tar.gz.enc';
  execFileSync('sh', ['-c', script], { cwd: cli.folder, env });
  const { proofs } = openFolder(cli);
  const backup = await proofs.recognise({ at: join(cli.folder, 'all.tar.gz.enc') }, { passphrase: PASSWORD });
  const opened = new Set<unknown>();
  await withSharedReads(cli.data, async (reads) => {
    const check = { cipher: { secret: BACKUP_SECRET, answer: backup.cipher } };
    const request = { backup, reads, check, passphrase: PASSWORD, by: 'Kim' };
    for (const isTimed of [false, false, true, true]) {
      const { evidence } = await proofs.prove({
        ...request,
        isTimed,
        onOpened: async ({ restored }) => void opened.add(await restored?.files?.onDisk(['a.txt'])),
      });
      expect('restore_ms' in evidence).toBe(isTimed);
    }
    expect(opened.size).toBe(2);
    expect((await proofs.prove({ ...request, passphrase: 'another password' })).outcome).toBe('fail');
    expect((await proofs.prove({ ...request, check: { ...check, sha256: '0'.repeat(64) } })).outcome).toBe('fail');
  });
});
