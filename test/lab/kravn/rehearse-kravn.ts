/**
 * Rehearses Kravn once for each database engine that a laptop can restore. A dump, its key and the full audit log are
 * restored into a sandbox.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesWith } from '../../support/secret-traces.ts';
import type { ProbeInput } from '../endpoints.ts';
import { aimKubectlAt } from '../kubernetes/no-cluster.ts';
import { giveToLab } from '../lab-account.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { serve } from '../units/health.ts';
import { mariadb, mariadbPassword, MARIADB_PORT, MARIADB_USER } from '../units/mariadb.ts';
import { AUDIT_ENTRIES, USERS, type Dialect } from './kravn-data.ts';
import { makeKravnKit, SOURCE, VERSION } from './kravn-kit.ts';

export const KRAVN_PORT = 18080;
export const DATABASE = 'kravn_rehearsal';
const UNIT_OF: Readonly<Record<Dialect, readonly string[]>> = {
  postgres: ['postgres'],
  mysql: ['mariadb'],
  sqlite: [],
};

const READY = { path: '/readyz', good: { body: { status: 'ok' } }, bad: { status: 503, body: { status: 'error' } } };

/**
 * Readiness checks contact these hosts even in a rehearsal. If the lab has no such server, its endpoint rejects the
 * request.
 */
const LAB_VALUES = {
  ...Object.fromEntries(
    ['pg', 'mysql', 'sqlserver', 'store'].map((name) => [`${name}_host`, { default: '127.0.0.1' }]),
  ),
  pg_port: String(KRAVN_PORT),
  store_port: KRAVN_PORT,
  mysql_port: MARIADB_PORT,
  mysql_user: MARIADB_USER,
  kravn_url: { default: `http://127.0.0.1:${KRAVN_PORT}` },
};

const NAME_OF: Readonly<Record<Dialect, string>> = { postgres: 'PostgreSQL', mysql: 'MariaDB', sqlite: 'SQLite' };

export function kravnRehearsal(engine: Dialect): Rehearsal {
  return {
    runbook: 'kravn-restore',
    variant: NAME_OF[engine],
    units: [...UNIT_OF[engine], 'kube-programs', 'health'],
    programs: {
      createdb: 'real',
      psql: 'real',
      pg_restore: 'real',
      mysql: 'real',
      mariadb: 'real',
      mysqldump: 'real',
      'mariadb-dump': 'real',
      sqlite3: 'real',
      bash: 'real',
      sh: 'real',
      sha256sum: 'real',
      env: 'real',
      sed: 'real',
      grep: 'real',
      tr: 'real',
      dd: 'real',
      rm: 'real',
      helm: 'real',
    },
    async prepare(place) {
      const made = makeKravnKit(place, place.folder, engine, new Date(Date.now() - 45 * 60_000));
      // Data loss is not reported for a backup that was taken after the incident started.
      const outageAt = new Date();
      // No step contacts a cluster or Kravn, but readiness checks may.
      serve(place, KRAVN_PORT, [READY]);
      aimKubectlAt(`http://127.0.0.1:${KRAVN_PORT}`, join(place.folder, 'home'));
      return {
        // The kit alone must do. One engine also gets the optional parameters.
        params: {
          kit: made.kit,
          ...(engine === 'mysql' && {
            backup: made.backup,
            chart: made.chart,
            written_by: VERSION,
            deploy_version: VERSION,
            users_min: String(USERS),
            audit_min: String(AUDIT_ENTRIES),
          }),
        },
        system: { name: 'kravn', fields: { values: LAB_VALUES } },
        answers: writeAnswers(place, engine, made.photo),
        outageAt: outageAt.toISOString(),
      };
    },
    check: async (place) => [
      ...secretsIn(place),
      ...(engine === 'mysql' ? [...databaseLeft(place), ...oldDatabaseTouched(place)] : []),
    ],
    async finish(place) {
      serve(place, KRAVN_PORT, []);
      if (engine === 'mysql') mariadb(place, `DROP DATABASE IF EXISTS ${SOURCE}; DROP DATABASE IF EXISTS ${DATABASE}`);
    },
  };
}

/**
 * Serves Kravn's documented responses. If the users were not restored, it reports that first-time setup is required.
 */
export function serveKravn(place: RehearsalPlace, engine: 'mysql' | 'sqlite', sqliteFile: string): void {
  const restored: ProbeInput = { kind: 'number', min: USERS, ...countUsers(place, engine, sqliteFile) };
  const answer = (setupRequired: boolean) => ({
    body: { instanceName: 'Kravn of the lab', version: VERSION, setupRequired },
  });
  serve(place, KRAVN_PORT, [
    READY,
    { path: '/api/bootstrap', good: answer(false), bad: answer(true), probes: { restored } },
  ]);
}

function countUsers(
  place: RehearsalPlace,
  engine: 'mysql' | 'sqlite',
  sqliteFile: string,
): Pick<ProbeInput, 'argv' | 'env' | 'each'> {
  const query = 'SELECT count(*) FROM users';
  switch (engine) {
    case 'mysql':
      return {
        argv: [
          'mysql',
          '--no-defaults',
          '--host=127.0.0.1',
          `--port=${MARIADB_PORT}`,
          '--protocol=tcp',
          `--user=${MARIADB_USER}`,
          '--batch',
          '--skip-column-names',
          `--database=${DATABASE}`,
          '--execute',
          query,
        ],
        env: { MYSQL_PWD: mariadbPassword(place) },
      };
    case 'sqlite':
      return {
        argv: ['sqlite3', '-readonly', '-batch', '{}', query],
        each: sqliteFile,
      };
  }
}

function writeAnswers(place: RehearsalPlace, engine: Dialect, photo: string): string {
  const path = join(place.folder, 'answers.yaml');
  writeFileSync(
    path,
    readFileSync(join(import.meta.dirname, 'answers.yaml'), 'utf8')
      .replaceAll('ENGINE', engine)
      .replaceAll('PHOTO', photo),
  );
  giveToLab(path);
  return path;
}

/** Checks that no secret appears, in any encoding, in the files that the run wrote. */
function secretsIn(place: RehearsalPlace): string[] {
  const names = ['kravn-secret', 'pg-password', 'mysql-password', 'database-url'];
  return names.flatMap((name) => {
    const path = join(place.folder, 'kit', name);
    const secret = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
    return secret === ''
      ? [`the kit has no ${name}`]
      : filesWith(place.dataDir, secret).map((file) => `${file} holds ${name}`);
  });
}

function oldDatabaseTouched(place: RehearsalPlace): string[] {
  const changed = mariadb(place, "SELECT count(*) FROM users WHERE role = 'changed'", SOURCE);
  return changed === String(USERS) ? [] : [`the restore wrote into the old database ${SOURCE}`];
}

function databaseLeft(place: RehearsalPlace): string[] {
  return mariadb(place, `SHOW DATABASES LIKE '${DATABASE}'`) === ''
    ? []
    : [`MariaDB still has the database ${DATABASE}`];
}
