/** The part of the `restore` command that loads a database into a server. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { ServerAddress } from '../../backups/contents/server-client.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { loginsOf } from '../../databases/postgres/dump/role-script.ts';
import { type Plan, planServerLoad, printPlan } from '../plan/plan.ts';
import { type Delivery, NOTHING_WRITTEN, nothingWritten, type RestoreResult } from './conclude-restore.ts';
import { prepareDatabase } from './prepare-database.ts';
import { PlanRunner } from './run-plan.ts';
import type { DumpDelivery, Staged, StagedDatabase } from './staged.ts';
import { type ServerRoles, type TargetServer, ServerRefused } from './target-server.ts';
import { countOf } from '../../../contract/wording.ts';
import { addForeignKey, countOrphans, tableOf } from '../../databases/postgres/server/foreign-keys.ts';
import type { ForeignKey } from '../../backups/core/restored.ts';

export type PrintedRestore = RestoreResult & Pick<BackupRestore, 'commands'>;

interface Target {
  server: TargetServer;
  isPresent: boolean;
  roles: ServerRoles | null;
}

export class ServerLoad {
  readonly runner: PlanRunner;
  /** Only the load reveals whether a non-superuser can assign all object owners. */
  mayRetryWithoutOwners = false;
  readonly #target: Target;
  readonly #context: BackupContext;
  #hasOwners = false;

  constructor(target: Target, address: ServerAddress, context: BackupContext) {
    const { server, isPresent } = target;
    this.runner = new PlanRunner(planServerLoad(server.client, address, isPresent), server, context);
    this.#target = target;
    this.#context = context;
  }

  /** @param time The dump must have been created before it. */
  delivery(time: string | undefined): DumpDelivery {
    return {
      receiver: this.runner,
      folder: this.#context.scratchDir,
      database: this.#target.server.database,
      owner: '',
      undo: this.#target.isPresent ? 'impossible' : 'discard',
      accepts: (_, madeMs) => time === undefined || madeMs === null || madeMs < Date.parse(time),
      requireFree: (dump) => this.#requireFree(dump),
    };
  }

  /** Removes what was sent unless `restore` has finished the load. A failure of the server replaces its result. */
  async supervise(restore: () => Promise<PrintedRestore>): Promise<PrintedRestore> {
    const result = await restore().catch(async (thrown: unknown) => {
      await this.runner.discard();
      throw thrown;
    });
    const failure = await this.runner.concludeFailure();
    if (failure === null && result.written !== 'nothing') return result;
    const { written, fault, notes } = failure ?? (await this.runner.discard());
    const isRefused = failure?.written === 'nothing' && !this.#context.signal.aborted;
    this.mayRetryWithoutOwners = isRefused && this.#hasOwners && this.#target.roles?.isSuperuser !== true;
    const ended = failure === null ? result : { ...result, ...nothingWritten('unknown', fault ?? '') };
    const left = failure === null ? ` ${fault ?? ''}` : '';
    const summary = written === 'nothing' ? ended.summary : ended.summary.replace(NOTHING_WRITTEN, () => left);
    return { ...ended, written, summary, notes: [...new Set([...ended.notes, ...notes])] };
  }

  /** @throws EngineError `refused` if the table already exists in the database. */
  async checkForeignKeys(staged: Staged & StagedDatabase): Promise<ForeignKeyReport> {
    if (staged.table !== null) await this.#requireFree(staged);
    return checkForeignKeys(this.#target.server, staged);
  }

  /** @throws EngineError `refused` if one of the tables already exists in the database. */
  async finish(staged: Staged & StagedDatabase, planned: Plan): Promise<{ delivery: Delivery; commands: string[] }> {
    const { server, roles } = this.#target;
    if (staged.sent === undefined) await this.#requireFree(staged);
    const content = databaseContentOf(server.client.kind);
    const { facts } = await prepareDatabase(staged, { content, owner: '' }, this.#context);
    const delivery = await this.runner.finish(facts);
    const missing = [...(staged.owned === undefined ? [] : loginsOf(staged.owned))]
      .filter(([role]) => roles?.isMemberOf.has(role) !== true)
      // Never print a password hash.
      .map(([role, login]) => [Buffer.from(role, 'latin1').toString(), login.replace(/ .*/su, '')] as const);
    return { delivery, commands: printPlan(planned, this.runner.values, new Map(missing)) };
  }

  async #requireFree(dump: Pick<StagedDatabase, 'names' | 'owned'>): Promise<void> {
    const { server } = this.#target;
    await this.runner.discard();
    refuseClash(dump, (await server.listNames()) ?? [], server.database);
    this.runner.values['tables'] = listSome(dump.names);
    this.#hasOwners = dump.owned !== undefined;
  }
}

function refuseClash(
  { names, owned }: Pick<StagedDatabase, 'names' | 'owned'>,
  present: readonly string[],
  database: string,
): void {
  // Some servers treat names as case-insensitive.
  const own = new Set(names.map((name) => name.toLowerCase()));
  const taken = present.filter((name) => owned !== undefined || own.has(name.toLowerCase()));
  if (taken.length > 0)
    throw new EngineError(
      'refused',
      `Database ${database} already contains ${listSome(taken)}, and a restore never overwrites existing data.`,
      { reason: 'target-in-use', hint: 'Specify a new database, or rename the existing tables first.' },
    );
}

interface ForeignKeyReport {
  /** One sentence for each key that would break, or could not be checked. */
  problems: string[];
  /** How to add the keys again. */
  notes: string[];
}

/**
 * Finds the foreign keys that one table from an earlier time would break, because the other tables keep their newer
 * rows. The table is loaded on trial, in a transaction that is rolled back.
 */
async function checkForeignKeys(
  server: TargetServer,
  { folder, file, names, foreignKeys = [] }: Staged & StagedDatabase,
): Promise<ForeignKeyReport> {
  const present = foreignKeys.length === 0 ? null : await server.listNames();
  const tables = new Set([...names, ...(present ?? [])]);
  const keys = foreignKeys.filter(({ child, parent }) => tables.has(tableOf(child)) && tables.has(tableOf(parent)));
  if (present === null || keys.length === 0) return { problems: [], notes: [] };
  const counts = await tryLoad(server, join(folder, file), keys);
  const isValid = (index: number): boolean => typeof counts !== 'string' && counts[index] === 0;
  const notes = keys.map(
    (key, index) =>
      `The foreign key ${key.name} is not restored. To add it, run: ${addForeignKey(key, isValid(index))}`,
  );
  if (typeof counts === 'string') return { problems: [`The foreign keys could not be checked: ${counts}.`], notes };
  return {
    problems: keys.flatMap((key, index) => (isValid(index) ? [] : describeBreak(key, counts[index] ?? 0))),
    notes,
  };
}

/** Returns the number of violating rows for each key, or the server's error. */
async function tryLoad(server: TargetServer, path: string, keys: readonly ForeignKey[]): Promise<number[] | string> {
  const script = [
    'BEGIN;',
    `\\include '${path.replace(/['\\]/gu, '$&$&')}'`,
    // The dump clears the search path, where extensions have their operators.
    'RESET search_path;',
    `SELECT array_to_string(ARRAY[${keys.map(countOrphans).join(', ')}], ' ');`,
    'ROLLBACK;',
  ];
  try {
    const rows = await server.ask(`${script.join('\n')}\n`);
    const counts = (rows.at(-1) ?? '').trim().split(' ').map(Number);
    return counts.length === keys.length && counts.every(Number.isInteger) ? counts : 'the server gave no counts';
  } catch (thrown) {
    if (thrown instanceof ServerRefused) return thrown.message;
    throw thrown;
  }
}

function describeBreak({ name, child, parent }: ForeignKey, rows: number): string {
  return `The foreign key ${name} breaks: ${tableOf(child)} has ${countOf(rows, 'row', 'rows')} without a match in ${tableOf(parent)}.`;
}
