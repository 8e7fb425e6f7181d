/** The part of the `restore` command that loads a database into a server. */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { ServerAddress } from '../../backups/contents/server-client.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { loginsOf } from '../../databases/postgres/dump/role-script.ts';
import { type Plan, planServerLoad, printPlan } from '../plan/plan.ts';
import { checkForeignKeys, type ForeignKeyReport } from './check-foreign-keys.ts';
import { type Delivery, NOTHING_WRITTEN, nothingWritten, type RestoreResult } from './conclude-restore.ts';
import { prepareDatabase } from './prepare-database.ts';
import { PlanRunner } from './run-plan.ts';
import type { DumpDelivery, Staged, StagedDatabase } from './staged.ts';
import type { ServerRoles, TargetServer } from './target-server.ts';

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
