/** Passes an SQL dump to psql. Each statement is inspected before it is yielded. */
import { randomBytes } from 'node:crypto';
import { POSTGRES_CLIENT } from '../server/postgres-client.ts';
import type { DumpPass, DumpSelection, DumpFindings } from '../../../backups/formats/dump-pass.ts';
import { isCountedExactly, UNNAMED } from '../../../backups/core/dump-summary.ts';
import { askTarget } from './ask-target.ts';
import { DatabaseText } from './database-text.ts';
import type { DumpItem } from './dump-item.ts';
import { DumpSurvey } from './dump-survey.ts';
import { type DumpScope, requireIntact, serverOf } from './inspect-dump.ts';
import { blameLoadError } from './load-errors.ts';
import { type OpenedDump, PARALLEL_FROM_BYTES } from './open-dump.ts';
import type { SqlDumpNotes } from './sql-dump-notes.ts';
import { StatementGuard } from './statement-guard.ts';
import { END_OF_STATEMENT, type Statement } from './statement.ts';
import { findFileWarnings } from './judge-usable.ts';
import { createdExtension, DumpRoles } from './dump-roles.ts';
import { countPlaceholders, type LoadPhases, measureWithRows } from '../../../backups/core/held-rows.ts';
import { copiedTable, indexedTable } from './parallel-restore.ts';
import { type SqlPiece, SqlSplitter } from './split-sql.ts';

const OF_EVERY_SERVER = ['postgres', 'template1'];
/**
 * A new server has nothing to drop, and another host lacks the tablespaces. Roles are created before the dump is
 * loaded.
 */
const NOT_FOR_NEW_SERVER =
  /^(?:drop (?:database|role)|create role|(?:create|alter|drop|comment on) tablespace|(?:grant|revoke) .*on tablespace|set (?:transaction_timeout|default_tablespace)) /u;

/** Rewrites all databases of a dump for an empty server. */
class ServerText {
  readonly #survey: DumpSurvey;
  readonly #roles = new DumpRoles();
  readonly #created = new Set<string>();

  constructor(survey: DumpSurvey) {
    this.#survey = survey;
  }

  readonly isSelected = (): boolean => true;
  readonly beforeRows = (): Buffer[] => [];
  readonly end = (): Buffer[] => [];

  describe(): Pick<DumpFindings, 'owned'> {
    const connected = [...this.#survey.summarize().databases.keys()].filter((name) => name !== UNNAMED);
    const databases = connected.filter((name) => !OF_EVERY_SERVER.includes(name));
    const logins = new Map([...[...this.#created].map((role) => [role, 'NOLOGIN'] as const), ...this.#roles.logins]);
    const roles = this.#roles.describe(logins);
    return { owned: { form: 'sql', database: null, ...roles, ...(connected.length === 0 ? {} : { databases }) } };
  }

  /** An existing role keeps its password, because the next `\connect` could otherwise fail. */
  rewrite(statement: Statement): Buffer[] {
    const { sql, head, words } = statement;
    const name = words[2]?.value ?? '';
    this.#roles.take(statement);
    if (head.startsWith('create role ')) this.#created.add(name);
    // The mode ends with the session, at the next database.
    if (createdExtension(statement) === 'timescaledb')
      return [sql, END_OF_STATEMENT, Buffer.from('SET timescaledb.restoring = on;\n')];
    const createsDatabase = head.startsWith('create database ');
    if (NOT_FOR_NEW_SERVER.test(head) || (createsDatabase && OF_EVERY_SERVER.includes(name))) return [];
    const clause = createsDatabase ? 'tablespace' : head.startsWith('alter role ') ? 'password' : null;
    const first = words.findIndex(({ kind, value }, index) => index > 2 && kind === 'word' && value === clause);
    if (first < 0) return [sql, END_OF_STATEMENT];
    const from = words[first - 1]?.value === 'encrypted' ? words[first - 1] : words[first];
    const to = words[first + (words[first + 1]?.value === '=' ? 2 : 1)];
    return [sql.subarray(0, from?.start), sql.subarray(to?.end ?? sql.length), END_OF_STATEMENT];
  }
}

export function sqlPass(
  opened: OpenedDump & { notes: SqlDumpNotes },
  scope: DumpScope,
  selection: DumpSelection,
): DumpPass {
  const survey = new DumpSurvey();
  const guard = new StatementGuard();
  const text = selection.kind === 'one' ? new DatabaseText(selection, survey) : new ServerText(survey);
  // This covers text that psql splits differently than Blackstart does.
  const key = randomBytes(16).toString('hex');
  const restrict = Buffer.from(`\\restrict ${key}\n`);
  const unrestrict = Buffer.from(`\\unrestrict ${key}\n`);
  let hasReachedRows = false;
  let isSameVersion = false;
  // The end marker must have the line ending of the rows, and a chunk can end between CR and LF.
  let lastOfRows = '';

  function rewrite(item: DumpItem): Buffer[] {
    const statement = survey.take(item);
    if (selection.kind === 'none' || !text.isSelected()) return [];
    if (statement !== null) guard.inspect(statement);
    else if (item.type === 'statement') guard.inspectInsert(item);
    if (item.type === 'statement' && statement !== null) return text.rewrite(statement);
    if (item.type === 'statement' || item.type === 'copy') {
      hasReachedRows = true;
      return [...text.beforeRows(), item.sql, END_OF_STATEMENT];
    }
    if (item.type === 'rows-end') return [Buffer.from(lastOfRows === '\r\n' ? '\\.\r\n' : '\\.\n')];
    if (item.type !== 'rows') return [];
    lastOfRows = `${lastOfRows}${item.bytes.subarray(-2).toString('latin1')}`.slice(-2);
    return [item.bytes];
  }

  async function* data(): AsyncGenerator<Buffer> {
    try {
      yield restrict;
      for await (const group of opened.items) {
        if ((opened.notes.command ?? opened.notes.cutOff) !== null) requireIntact(opened, scope);
        const pieces: Buffer[][] = [];
        for (const item of group) {
          pieces.push(rewrite(item));
          if (item.type !== 'connect' || selection.kind !== 'all') continue;
          yield Buffer.concat(pieces.splice(0).flat());
          yield* [unrestrict, Buffer.from(`${POSTGRES_CLIENT.useDatabase(item.database)}\n`), restrict];
        }
        yield Buffer.concat(pieces.flat());
      }
      requireIntact(opened, scope);
      yield* text.end();
    } finally {
      opened.close?.();
    }
  }

  async function* unrestricted(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of bytes) if (chunk !== restrict && chunk !== unrestrict) yield chunk;
  }

  return {
    data: data(),
    hasReachedRows: () => hasReachedRows,
    findings: () => ({ ...survey.summarize(), ...text.describe(), dumpedFrom: serverOf(opened) }),
    warnings: () => findFileWarnings(opened),
    inspection: () => requireIntact(opened, scope),
    async adapt(bytes, query) {
      const { major, canRestrict, roles } = await askTarget(query);
      isSameVersion = major !== null && major === opened.notes.writtenBy;
      if (text instanceof DatabaseText) text.createRolesExcept(roles);
      return canRestrict ? bytes : unrestricted(bytes);
    },
    async planSessions(outline, mayRunInParallel) {
      const found = this.findings();
      // The count is inexact if the order of the statements may matter. With pg_cron, the load has the live name.
      const isIndependent = isCountedExactly(found) && found.owned.extensions?.has('pg_cron') !== true;
      return planPostgresSessions(outline, mayRunInParallel && selection.kind === 'one' && isIndependent);
    },
    blame(printed) {
      return blameLoadError(printed, this.findings(), isSameVersion);
    },
  };
}

const SETTING = /^(?:(?:re)?set\s|select pg_catalog\.set_config\()/iu;
const END_OF_ROWS = Buffer.from('\\.\n');
/** Stands for all that has no session of its own. */
const OTHERS = '';

interface Task {
  /** Consecutive tasks for rows, or for indexes, are independent if their tables differ. */
  kind: 'setting' | 'rows' | 'index' | 'other';
  table: string;
  text: Buffer;
}

type Phase = Map<string, Buffer[]>;

/**
 * Divides the outline of an SQL dump among the sessions that load it on the target. Each large table gets one for its
 * rows, and another for its indexes. Returns null unless psql will pass all rows to the server as data.
 */
function planPostgresSessions(outline: Buffer, mayRunInParallel: boolean): LoadPhases | null {
  const splitter = new SqlSplitter();
  const pieces = [...splitter.push(outline), ...splitter.end()];
  const rows = Buffer.concat(pieces.flatMap((piece) => (piece.type === 'rows' ? piece.bytes : [])));
  if (countPlaceholders(rows) !== countPlaceholders(outline)) return null;
  if (!mayRunInParallel) return [[outline]];
  const tasks = listTasks(pieces);
  const large = new Map<string, number>();
  for (const { kind, table, text } of tasks) {
    const size = kind === 'rows' && table !== OTHERS ? measureWithRows(text) : 0;
    if (size >= PARALLEL_FROM_BYTES) large.set(table, size);
  }
  if (large.size < 2) return [[outline]];
  const sizeOf = (table: string): number => large.get(table) ?? 0;
  return divideTasks(tasks, new Set(large.keys())).map((phase) =>
    [...phase].toSorted(([a], [b]) => sizeOf(b) - sizeOf(a)).map(([, texts]) => Buffer.concat(texts)),
  );
}

function listTasks(pieces: readonly SqlPiece[]): Task[] {
  const tasks: Task[] = [];
  let copy: Buffer[] = [];
  for (const piece of pieces) {
    if (piece.type === 'command') tasks.push({ kind: 'setting', table: OTHERS, text: Buffer.from(`${piece.text}\n`) });
    if (piece.type === 'statement') tasks.push(describeStatement(piece.sql));
    if (piece.type === 'copy') copy = [piece.sql, END_OF_STATEMENT];
    if (piece.type === 'rows') copy.push(piece.bytes);
    if (piece.type !== 'rows-end') continue;
    const text = Buffer.concat([...copy, END_OF_ROWS]);
    tasks.push({ kind: 'rows', table: copiedTable(copy[0] ?? text) ?? OTHERS, text });
  }
  return tasks;
}

function describeStatement(sql: Buffer): Task {
  const text = Buffer.concat([sql, END_OF_STATEMENT]);
  const table = indexedTable(sql);
  if (table !== null) return { kind: 'index', table, text };
  return { kind: SETTING.test(sql.toString('latin1', 0, 100)) ? 'setting' : 'other', table: OTHERS, text };
}

/** Each session starts with the settings so far, and also gets the later ones of its phase. */
function divideTasks(tasks: readonly Task[], large: ReadonlySet<string>): Phase[] {
  const phases: Phase[] = [];
  const settings: Buffer[] = [];
  let phase: Phase = new Map();
  let kindOfPhase: string | null = null;
  for (const { kind, table, text } of tasks) {
    if (kind === 'setting') {
      for (const session of [settings, ...phase.values()]) session.push(text);
      continue;
    }
    const owner = large.has(table) ? table : OTHERS;
    // A small table is not worth a phase of its own.
    const needed: string = owner === OTHERS && kind !== kindOfPhase ? 'other' : kind;
    if (needed !== kindOfPhase) {
      phase = new Map();
      phases.push(phase);
      kindOfPhase = needed;
    }
    const session = phase.get(owner) ?? [...settings];
    session.push(text);
    phase.set(owner, session);
  }
  return phases;
}
