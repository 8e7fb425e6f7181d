// @needs postgres
/** Tests what common PostgreSQL backup jobs write, with the `restore` step, `system add` and `cover`. */
import { execFileSync } from 'node:child_process';
import { linkSync, mkdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemProposal } from '../../electron/contract/add-system.ts';
import { DAY_MS, HOUR_MS, iso } from '../../electron/contract/wording.ts';
import { startTempPostgres } from '../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { type Source, startSource } from '../support/postgres.ts';
import { makeBench } from '../support/probe.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const SLOW = { timeout: 180_000 };
const MADE = Math.floor(Date.now() / 1000) * 1000 - HOUR_MS;
const COMPOSE = `name: kiln
services:
  web: { image: 'kiln:1', ports: ['8080:80'] }
  db: { image: 'postgres:18', environment: { POSTGRES_DB: ampora }, volumes: ['db:/var/lib/postgresql/data'] }
volumes: { db: {} }
`;

const servers = makeBench();
let source: Source;
let bench: RestoreBench;

beforeAll(async () => {
  source = await startSource(servers, "CREATE TABLE pots AS SELECT 'Celadon bowl' AS name");
});
afterAll(() => source.server.stop().then(servers.remove));
beforeEach(() => {
  // DOCKER_HOST keeps the test away from any container engine on this machine.
  bench = new RestoreBench({ BLACKSTART_CREDENTIALS: 'vault', DOCKER_HOST: 'unix:///nonexistent' });
  save('project/compose.yaml', COMPOSE);
});
afterEach(() => bench.cli.remove());

function save(name: string, content: Buffer | string, madeMs = MADE): string {
  const path = bench.at(name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, madeMs / 1000, madeMs / 1000);
  return path;
}

const ADD = 'system add kiln --from project/compose.yaml --no-rehearse --vault-passphrase-env PASS'.split(' ');
const add = (...more: string[]) => bench.cli.run(...ADD, ...more);
const Proposed = z.object({ proposal: SystemProposal });

it.each(['--clean', '--clean --if-exists'])(
  'restores pg_dumpall %s with a locale that the laptop lacks',
  SLOW,
  async (options) => {
    const { server } = source;
    const login = ['-h', server.host, '-p', String(server.port), '-U', server.user];
    const dump = execFileSync(join(server.programs.folder, 'pg_dumpall'), [...login, ...options.split(' ')]).toString();
    const foreign = dump.replace(
      /^(CREATE DATABASE (?:template1|postgres)) .*$/gmu,
      "$1 WITH TEMPLATE = template0 LOCALE = 'zz_ZZ.utf8';",
    );
    expect(foreign.match(/zz_ZZ/gu)).toHaveLength(2);
    const target = await startTempPostgres(servers.context(), { database: 'postgres' });
    onTestFinished(() => target.stop());
    const { host, port, user } = target;
    const places = { server: { postgres: 'postgres', host, port, user }, db: { postgres: 'single', host, port, user } };
    bench.write({ backups: { all: { at: save('all.sql', foreign) } }, places }, [
      { id: 'all', backup: 'all', on: 'server', all_databases: true },
      { id: 'one', backup: 'all', on: 'db' },
    ]);
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
    for (const database of ['ampora', 'single'])
      expect(await target.query('TABLE pots', database)).toBe('Celadon bowl');
    expect(await target.query("SELECT datistemplate FROM pg_database WHERE datname = 'template1'")).toBe('t');
  },
);

it('adds a system whose archive has several dumps, without pinning a version', SLOW, async () => {
  const dump = source.dump([]);
  for (const [days, version] of ['4.1.0', '4.0.2', '4.0.2'].entries()) {
    const madeMs = MADE - days * DAY_MS;
    save(`site/backups/kiln-${madeMs / 1000}-v${version}-pg15.3.sql`, dump, madeMs);
  }
  execFileSync('tar', ['-cf', 'site.tar', 'site'], { cwd: bench.cli.folder });
  const said = await add('--backup-for', 'ampora=site.tar', '--accept-unverified-text', '--yes', '--json');
  expect(said.stdout, said.stderr).not.toBe('');
  expect(Proposed.parse(said.json()).proposal.data[0]?.choices).toMatchObject([{ made_at: iso(MADE) }]);
  expect(readFileSync(bench.at('kiln-rebuild.runbook.md'), 'utf8')).toContain('only: site/backups/kiln-*-*-*.sql');
});

it('selects last/ among rotation folders, and names the folder and the option if it cannot select', SLOW, async () => {
  const file = save(`nas/last/ampora-${MADE / 1000}.dump`, source.dump(['-Fc']));
  mkdirSync(bench.at('nas/daily'));
  linkSync(file, bench.at(`nas/daily/ampora-${iso(MADE).slice(0, 10)}.dump`));
  symlinkSync(file, bench.at('nas/last/ampora-latest.dump'));
  const { proposal } = Proposed.parse((await add('--backups', 'nas', '--json')).json());
  expect(proposal.backups).toHaveLength(1);
  const apart = Proposed.parse((await add('--backups', 'nas/daily', 'nas/last', '--json')).json()).proposal;
  for (const { settings } of [proposal, apart])
    expect(Object.values(settings.covers)).toEqual([expect.stringContaining('/last/ampora-*.dump')]);
  save('project/blackstart-cover.yaml', '"database:db": { backup: ampora }');
  expect((await bench.cli.run('cover', 'project/compose.yaml')).stdout).toContain('which passed its restore test');

  for (const site of ['east', 'west']) save(`sites/${site}/db.sql`, source.dump([]));
  const undecided = await add('--backups', 'sites', '--yes');
  expect(undecided.stdout).toContain('Not selected: east/db.sql');
  expect(undecided.stdout).toContain('--backup-for');
});
