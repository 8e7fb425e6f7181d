/**
 * Manages the sessions and privileges on the temporary server. Dump statements run as an unprivileged role named
 * postgres, which cannot read files, run programs or load code. Only individual statements that cannot do any of these
 * run as superuser.
 */
import type { DatabaseError } from 'pg';
import { sqlName, sqlText } from '../../../../contract/quoting.ts';
import type { TempPostgres } from '../server/temp-postgres.ts';
import { SqlSession, type SqlResult } from '../server/sql-session.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { isDuplicate } from './statement-rules.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

/** Most dumps use this name for the owner role. */
export const DUMP_ROLE = 'postgres';
const MAX_RELOAD_POLLS = 2500;

export class TempCluster {
  /** A requested locale that is not installed and was substituted. */
  missingLocale: string | null = null;
  /** Major version of the server. */
  readonly major: number;
  readonly server: TempPostgres;
  readonly #signal: AbortSignal;
  readonly #admin: SqlSession;
  readonly #roles = new Set<string>();
  readonly #tablespaces = new Set<string>();
  readonly #prepared = new Set<string>();
  readonly #more: SqlSession[] = [];
  #session: SqlSession;

  private constructor(
    server: TempPostgres,
    major: number,
    signal: AbortSignal,
    sessions: { admin: SqlSession; dump: SqlSession },
  ) {
    this.server = server;
    this.major = major;
    this.#signal = signal;
    this.#admin = sessions.admin;
    this.#session = sessions.dump;
  }

  static async open(server: TempPostgres, signal: AbortSignal): Promise<TempCluster> {
    const admin = await SqlSession.open(
      { ...server, database: 'postgres', settings: ['search_path=pg_catalog'] },
      signal,
    );
    orThrow(await admin.run(`CREATE ROLE ${DUMP_ROLE} LOGIN BYPASSRLS`));
    const major = Math.floor(Number((await admin.run('SHOW server_version_num')).text) / 10_000);
    const cluster = new TempCluster(server, major, signal, { admin, dump: admin });
    await cluster.#prepare(server.database);
    cluster.#session = await SqlSession.open({ ...server, user: DUMP_ROLE, database: server.database }, signal);
    return cluster;
  }

  /** The dump's session: unprivileged, connected to its database, and with its settings applied. */
  get session(): SqlSession {
    return this.#session;
  }

  /** Throws if the database does not exist. */
  async connect(database: string): Promise<void> {
    await this.#session.close();
    await this.#prepare(database);
    this.#session = await SqlSession.open({ ...this.server, user: DUMP_ROLE, database }, this.#signal);
  }

  /** Opens additional sessions with the same settings as the dump's session. */
  async openMoreSessions(count: number): Promise<SqlSession[]> {
    const call = "pg_catalog.format('SELECT pg_catalog.set_config(%L, %L, false);', name, setting)";
    const settings = await this.#session.run(
      `SELECT ${call} FROM pg_catalog.pg_settings WHERE source = 'session' AND context = 'user' AND name !~ '^transaction_'`,
    );
    orThrow(settings);
    while (this.#more.length < count) {
      const session = await SqlSession.open(
        { ...this.server, user: DUMP_ROLE, database: this.#session.database },
        this.#signal,
      );
      this.#more.push(session);
      orThrow(await session.run(settings.text));
    }
    return [...this.#more];
  }

  async closeMoreSessions(): Promise<void> {
    await Promise.all(this.#more.splice(0).map((session) => session.close()));
  }

  /**
   * Runs one statement as superuser, outside any open transaction. The statement must be safe regardless of its
   * content.
   */
  async runWithAllRights(sql: Buffer | string): Promise<SqlResult> {
    const isInside = this.#session.isInTransaction;
    if (isInside) await this.#session.run('COMMIT');
    orThrow(await this.#admin.run(`ALTER ROLE ${DUMP_ROLE} SUPERUSER`));
    try {
      return await this.#session.runSingle(sql);
    } finally {
      orThrow(await this.#admin.run(`ALTER ROLE ${DUMP_ROLE} NOSUPERUSER`));
      if (isInside) await this.#session.run('BEGIN');
    }
  }

  /**
   * Applies a setting to the dump's session and to all later sessions in its database.
   * @param assignment Trusted SQL, such as `name = on`.
   */
  async setInDatabase(assignment: string): Promise<void> {
    orThrow(await this.runWithAllRights(`SET ${assignment}`));
    orThrow(await this.#admin.run(`ALTER DATABASE ${sqlName(this.#session.database)} SET ${assignment}`));
  }

  /** Applies a setting to all sessions. The dump cannot reset it, and its transaction stays open. */
  async switchOnServer(name: string, value: 'on' | 'off'): Promise<void> {
    orThrow(await this.#admin.run(`ALTER SYSTEM SET ${name} = ${value}`));
    orThrow(await this.#admin.run('SELECT pg_reload_conf()'));
    // Poll, because the reload reaches each session asynchronously through a signal.
    for (let tries = 0; tries < MAX_RELOAD_POLLS; tries += 1) {
      if ((await this.#session.run(`SHOW ${name}`)).text === value) return;
      await this.#admin.run('SELECT pg_sleep(0.002)');
    }
    throw new InconclusiveError(
      'timeout',
      `The temporary PostgreSQL server did not apply ${name} in time. Try again when the laptop is less busy.`,
    );
  }

  /** @param role The name as written in the dump, quoted if necessary. */
  async ensureRole(role: string): Promise<void> {
    if (this.#roles.has(role)) return;
    this.#roles.add(role);
    await this.#ensure(Buffer.from(`CREATE ROLE ${role}`, 'latin1'));
  }

  /** Creates the tablespace in the temporary directory, regardless of its original location. */
  async ensureTablespace(name: string): Promise<void> {
    if (this.#tablespaces.has(name)) return;
    this.#tablespaces.add(name);
    const folder = this.server.makeFolder(`tablespace-${this.#tablespaces.size}`);
    await this.#ensure(
      Buffer.from(`CREATE TABLESPACE ${name} LOCATION ${sqlText(folder.replaceAll('\\', '/'))}`, 'latin1'),
    );
    await this.#ensure(Buffer.from(`GRANT CREATE ON TABLESPACE ${name} TO PUBLIC`, 'latin1'));
  }

  /** Creates the database as the dump specifies, and falls back to the C locale. */
  async createDatabase(
    sql: Buffer,
    name: string,
    encoding: string | null,
    locale: string | null,
  ): Promise<DatabaseError | null> {
    const first = (await this.runWithAllRights(sql)).fault;
    if (first === null || isDuplicate(first)) return null;
    const second = await this.runWithAllRights(
      Buffer.from(
        `CREATE DATABASE ${name} TEMPLATE template0 LC_COLLATE 'C' LC_CTYPE 'C'${encoding === null ? '' : ` ENCODING '${encoding}'`}`,
        'latin1',
      ),
    );
    // The server checks the locale before the name, so only this attempt shows that template1 or postgres exists.
    if (second.fault !== null && !isDuplicate(second.fault)) return second.fault;
    this.missingLocale = locale ?? 'of the source server';
    return null;
  }

  /** Recreates the dump's database with a different encoding. The database must still be empty. */
  async recreateOwnDatabase(encoding: string): Promise<void> {
    const name = sqlName(this.server.database);
    await this.#session.close();
    orThrow(await this.#admin.run(`DROP DATABASE ${name}`));
    orThrow(
      await this.#admin.run(
        `CREATE DATABASE ${name} TEMPLATE template0 ENCODING '${encoding}' LC_COLLATE 'C' LC_CTYPE 'C'`,
      ),
    );
    this.#prepared.delete(this.server.database);
    await this.connect(this.server.database);
  }

  /** Revokes execute permission on the extension's functions. It stays installed so views can reference them. */
  async forbidExtension(name: string): Promise<void> {
    const admin = await this.#openAdmin(this.#session.database);
    try {
      const functions = `SELECT p.oid::regprocedure AS called FROM pg_proc p JOIN pg_depend d ON d.objid = p.oid AND d.classid = 'pg_proc'::regclass AND d.deptype = 'e' JOIN pg_extension e ON e.oid = d.refobjid AND d.refclassid = 'pg_extension'::regclass WHERE e.extname = ${sqlText(name)}`;
      const calls = `FOR f IN ${functions} LOOP EXECUTE format('ALTER FUNCTION %s OWNER TO CURRENT_USER', f.called); EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC, ${DUMP_ROLE}', f.called); END LOOP`;
      orThrow(await admin.run(`DO $blackstart$ DECLARE f record; BEGIN ${calls}; END $blackstart$`));
    } finally {
      await admin.close();
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#session.close(), this.#admin.close(), this.closeMoreSessions()]);
  }

  /** Lets check queries read all data, without any access outside the server. */
  async openForQueries(): Promise<void> {
    // Older servers lack some of these roles. The dump role can then only read what it owns.
    for (const role of ['pg_read_all_data', 'pg_read_all_settings', 'pg_read_all_stats'])
      await this.#admin.run(`GRANT ${role} TO ${DUMP_ROLE}`);
  }

  #openAdmin(database: string): Promise<SqlSession> {
    return SqlSession.open({ ...this.server, database, settings: ['search_path=pg_catalog'] }, this.#signal);
  }

  /** Ignores errors. An existing object is fine, and other errors surface in the statement that needs the object. */
  async #ensure(sql: Buffer): Promise<void> {
    await this.runWithAllRights(sql);
  }

  /** The dump role owns its database and the public schema, as the superuser did on the source server. */
  async #prepare(database: string): Promise<void> {
    if (this.#prepared.has(database)) return;
    const admin = await this.#openAdmin(database);
    try {
      await admin.run(`ALTER DATABASE ${sqlName(database)} OWNER TO ${DUMP_ROLE}`);
      await admin.run(`ALTER SCHEMA public OWNER TO ${DUMP_ROLE}`);
    } finally {
      await admin.close();
    }
    this.#prepared.add(database);
  }
}

function orThrow({ fault }: SqlResult): void {
  if (fault !== null)
    throw new EngineError('bad', `The temporary PostgreSQL server could not be prepared: ${fault.message}.`);
}
