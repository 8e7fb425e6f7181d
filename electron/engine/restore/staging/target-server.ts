/**
 * Accesses a database on the target server through the standard client. The password is only passed in the client's
 * environment.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { runProgram } from '../../backups/core/run-program.ts';
import type { ServerAddress, ServerClient } from '../../backups/contents/server-client.ts';
import type { ToolInput } from '../../base/tool/tool.ts';
import type { OwnedDump } from '../../backups/formats/dump-pass.ts';

const QUESTION_MS = 60_000;
/**
 * The first row shows whether the user is a superuser and can create roles. Each later row has a hex-encoded role name
 * and whether the user is a member.
 */
const ASK_ROLES = `SELECT rolsuper, rolsuper OR rolcreaterole FROM pg_roles WHERE rolname = current_user;
  SELECT encode(convert_to(rolname::text, 'UTF8'), 'hex'), pg_has_role(oid, 'MEMBER') FROM pg_roles`;

/** Role names use one character per byte, as in a dump. */
export interface ServerRoles {
  isSuperuser: boolean;
  mayCreate: boolean;
  isMemberOf: ReadonlyMap<string, boolean>;
}

/** Returns true if the user can create the dump's missing roles and assign objects to its owners. */
export const canKeepOwners = ({ mayCreate, isMemberOf }: ServerRoles, { roles, owners }: OwnedDump): boolean =>
  [...roles.keys()].every((role) =>
    isMemberOf.has(role) ? isMemberOf.get(role) === true || !owners.includes(role) : mayCreate,
  );

export interface ServerLogin {
  /** The operator's own environment. */
  env: Readonly<Record<string, string | undefined>>;
  password: Uint8Array | undefined;
}

/** The server or its client reported an error. The message excludes row values. */
export class ServerRefused extends Error {
  override readonly name = 'ServerRefused';
  readonly isPassword: boolean;
  /** The client's error output, which can quote rows. */
  readonly printed: string;

  constructor(complaint: string, isPassword: boolean, printed = '') {
    super(complaint.replace(/\.$/u, ''));
    this.isPassword = isPassword;
    this.printed = printed;
  }
}

export class TargetServer {
  readonly client: ServerClient;
  readonly database: string;
  readonly #options: string[];
  readonly #env: Record<string, string>;
  readonly #context: BackupContext;

  constructor(client: ServerClient, address: ServerAddress, { env, password }: ServerLogin, context: BackupContext) {
    const { options, variables } = client.connect(address);
    const own = Object.entries(env).flatMap(([name, value]) =>
      value !== undefined && client.ownVariables.test(name) ? [[name, value] as const] : [],
    );
    const typed = password === undefined ? {} : { [client.passwordVariable]: Buffer.from(password).toString('utf8') };
    this.client = client;
    this.database = address.database;
    this.#options = options;
    this.#env = { ...Object.fromEntries(own), ...variables, ...typed, LC_ALL: 'C' };
    this.#context = context;
  }

  /**
   * Returns null if the database does not exist.
   * @throws EngineError, with the reason `password-needed` if a password is required
   */
  async listNames(): Promise<string[] | null> {
    try {
      return await this.ask(this.client.names, { timeoutMs: QUESTION_MS });
    } catch (thrown) {
      if (!(thrown instanceof ServerRefused)) throw thrown;
      if (!thrown.isPassword && (await this.#isAbsent())) return null;
      throw this.#notReached(thrown);
    }
  }

  /**
   * PostgreSQL only.
   * @param isPresent whether the database exists
   * @returns null if the roles cannot be queried
   */
  async listRoles(isPresent: boolean): Promise<ServerRoles | null> {
    const asking = this.ask(ASK_ROLES, { database: isPresent ? this.database : null, timeoutMs: QUESTION_MS });
    const [first, ...rows] = await asking.catch(() => []);
    if (first === undefined) return null;
    const roles = rows.map(
      (row) =>
        [Buffer.from(row.slice(0, row.indexOf('|')), 'hex').toString('latin1'), row.trim().endsWith('t')] as const,
    );
    return { isSuperuser: first.startsWith('t'), mayCreate: first.trim().endsWith('t'), isMemberOf: new Map(roles) };
  }

  async #isAbsent(): Promise<boolean> {
    const sql = this.client.countDatabases(this.database);
    const [count] = await this.ask(sql, { database: null, timeoutMs: QUESTION_MS }).catch(() => []);
    return count === '0';
  }

  #notReached({ message, isPassword }: ServerRefused): EngineError {
    const { passwordVariable, passwordFile } = this.client;
    if (!isPassword)
      return new EngineError('not-found', `Cannot connect to the database ${this.database}: ${message}.`, {
        hint: "Check the address, the user's privileges, and that the server is running.",
      });
    return new EngineError('waiting', `The server requires a valid password: ${message}.`, {
      reason: 'password-needed',
      hint: `Set it in the environment variable ${passwordVariable} or in ${passwordFile}, or run the command in a terminal.`,
    });
  }

  /**
   * Runs a query and returns its rows.
   * @throws ServerRefused
   */
  async ask(
    sql: string,
    { database = this.database, ...limits }: { database?: string | null; timeoutMs?: number } = {},
  ): Promise<string[]> {
    const run = this.client.ask(this.#options, database);
    const text = await this.run(run, { ...limits, stdin: { bytes: Buffer.from(sql, 'utf8') } });
    return text.split('\n').filter((row) => row !== '');
  }

  /**
   * @param isCleanup run even if the restore was cancelled
   * @throws ServerRefused
   */
  async run(
    [program = '', ...args]: readonly string[],
    {
      isCleanup = false,
      ...more
    }: { isCleanup?: boolean; timeoutMs?: number; stdin?: ToolInput; keepBytes?: number } = {},
  ): Promise<string> {
    const host = isCleanup ? { ...this.#context, signal: AbortSignal.timeout(QUESTION_MS) } : this.#context;
    const outcome = await runProgram(host, {
      argv: [this.#find(program), ...args],
      cwd: this.#context.dataDir,
      env: this.#env,
      ...more,
    });
    if (outcome.ok) return outcome.stdout.text;
    const printed = outcome.stderr.text.trim() === '' ? (outcome.reason ?? '') : outcome.stderr.text;
    throw new ServerRefused(this.client.complaint(printed), this.client.passwordRefused.test(printed), printed);
  }

  #find(program: string): string {
    const path = this.client.find(program, this.#context.env);
    if (path !== null) return path;
    throw new EngineError('not-found', `${program} is not installed on this laptop.`, {
      hint: this.client.installAdvice(),
    });
  }
}
