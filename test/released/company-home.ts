/**
 * The third home folder of a release, with saved systems, share sheets, a tabletop exercise and an incident. Its system
 * files contain absolute paths.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { mongoArchive } from '../support/mongo-dump.ts';

export const COMPANY_HOME = '/tmp/blackstart-released-company';
export const inCompany = (...names: string[]): string => join(COMPANY_HOME, ...names);

const ENV = {
  HOME: COMPANY_HOME,
  PATH: process.env['PATH'] ?? '',
  BLACKSTART_DATA: inCompany('data'),
  KIM: 'kim minds the bakery',
};

export const callCompany = (...argv: string[]): Promise<CommandOutput> =>
  callCommand({ env: ENV, cwd: COMPANY_HOME }, ...argv);

export const COMPANY_VIEWS: Readonly<Record<string, readonly string[]>> = {
  runs: ['runs'],
  people: ['people', 'list'],
  proofs: ['prove', '--list'],
  escrow: ['keys', 'status'],
  custody: ['keys', 'record', 'last'],
  incidents: ['incident', 'list'],
  incident: ['incident', 'show'],
  findings: ['action-items', 'list', '--all', '--runbooks', 'systems'],
  score: ['exercises', 'score', 'last'],
  scenario: ['tabletop', 'show', './flood.scenario.md'],
  record: ['audit-log', 'verify'],
};

export const SIGNED_FILES = ['proof.html', 'tabletop.html', 'tabletop.md', 'outage.html', 'outage.csv'] as const;

/**
 * Paths under `nas/` that are passed to `prove --save` for each system. These backups are not included in the archive.
 */
export const SAVED_FROM = {
  recipes: ['recipes'],
  orders: ['orders'],
  shop: ['orders', 'recipes'],
  cluster: ['cluster'],
  ledger: ['ledger'],
  reviews: ['reviews'],
} as const;

const today = (): string => new Date().toISOString().slice(0, 10);

function makeBackupPath(folder: string, name: string): string {
  mkdirSync(inCompany('nas', folder), { recursive: true });
  return inCompany('nas', folder, name);
}

export function backUpFiles(): void {
  mkdirSync(inCompany('recipes'), { recursive: true });
  for (const name of ['rye', 'spelt']) writeFileSync(inCompany('recipes', `${name}.txt`), `${name}, water, salt\n`);
  execFileSync('tar', ['-czf', makeBackupPath('recipes', `recipes-${today()}.tar.gz`), '-C', COMPANY_HOME, 'recipes']);
  rmSync(inCompany('recipes'), { recursive: true });
}

export function backUpDatabases(): void {
  const reviews = Array.from({ length: 12 }, (_, id) => ({ _id: id, stars: 5 }));
  writeFileSync(makeBackupPath('reviews', `reviews-${today()}.archive`), mongoArchive({ 'bakery.reviews': reviews }));

  const server = inCompany('server');
  const repository = inCompany('nas/ledger');
  for (const folder of [server, repository]) {
    mkdirSync(folder);
    chmodSync(folder, 0o777);
  }
  const programs = dirname(globSync('/usr/lib/postgresql/*/bin/initdb').sort()[0] ?? '');
  const account = process.getuid?.() === 0 ? ['--reuid=postgres', '--regid=postgres', '--init-groups'] : [];
  const env = { PATH: `${programs}:/usr/bin:/bin`, PGHOST: server, PGUSER: 'postgres', HOME: server, LC_ALL: 'C' };
  const run = (...argv: string[]): Buffer =>
    execFileSync('setpriv', [...account, ...argv], { cwd: server, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const pgbackrest = ['pgbackrest', `--config=${server}/pgbackrest.conf`, '--stanza=ledger'];
  writeFileSync(
    join(server, 'pgbackrest.conf'),
    `[global]\nrepo1-path=${repository}\nlog-level-file=off\nlock-path=${server}/lock\nstart-fast=y\n` +
      `[ledger]\npg1-path=${server}/data\npg1-socket-path=${server}\npg1-user=postgres\n`,
  );
  const settings = `-c listen_addresses='' -k ${server} -c fsync=off -c archive_mode=on -c archive_command='${pgbackrest.join(' ')} archive-push %p'`;
  run('initdb', '-D', 'data', '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--no-sync');
  run('pg_ctl', '-D', 'data', '-w', '-l', 'log', '-o', settings, 'start');
  try {
    run(...pgbackrest, 'stanza-create');
    run('createdb', 'bakery');
    run('psql', '-d', 'bakery', '-c', 'CREATE TABLE orders AS SELECT g AS id FROM generate_series(1, 200) g');
    writeFileSync(makeBackupPath('orders', `orders-${today()}.dump`), run('pg_dump', '-Fc', 'bakery'));
    writeFileSync(makeBackupPath('cluster', `cluster-${today()}.sql`), run('pg_dumpall'));
    run(...pgbackrest, '--type=full', 'backup');
  } finally {
    run('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop');
    rmSync(server, { recursive: true });
  }
}
