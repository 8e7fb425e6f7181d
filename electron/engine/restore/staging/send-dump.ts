/** Streams a dump into its target, without a temporary server or a copy on this laptop. */
import { buffer } from 'node:stream/consumers';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import { filledDatabases, UNNAMED } from '../../backups/core/dump-summary.ts';
import { type BackupInspection, type SentDump, DumpRejected } from '../../backups/core/inspection.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { RestoreFailed } from '../../backups/core/restored.ts';
import {
  drain,
  type DumpFindings,
  type DumpPass,
  type DumpSelection,
  ExportNeeded,
  type PassOpener,
} from '../../backups/formats/dump-pass.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import type { TargetDump } from '../target-dumps/target-dump.ts';
import { askLatestRow } from './latest-row.ts';
import { LoadedDump } from './loaded-dump.ts';
import { prepareLoad } from './prepare-database.ts';
import { databaseNotFound, notOfAllDatabases, severalMatch } from './stage-database.ts';
import type { BackupRestoreRequest, DumpDelivery, StagedDatabase } from './staged.ts';

export interface DumpTransfer {
  engine: BackupFormatId;
  name: string;
  open: PassOpener;
  order: BackupRestoreRequest;
  delivery: DumpDelivery;
  context: BackupContext;
  /** Returns the creation time if the dump itself determines that of the backup. */
  date(inspection: BackupInspection): number | null;
}

type Result = SentDump & { staged: StagedDatabase };

/** Only the end of a dump shows that it has no database with the target's name. */
class OtherDatabase extends Error {
  override readonly name = 'OtherDatabase';
}

/** @throws ExportNeeded */
export async function sendDump(transfer: DumpTransfer): Promise<Result> {
  const { target, database } = transfer.order;
  if (target.kind !== 'server') return sendSelected(transfer, null);
  return sendSelected(transfer, database ?? target.address.database).catch((thrown: unknown) => {
    if (!(thrown instanceof OtherDatabase)) throw thrown;
    return sendSelected(transfer, thrown.message);
  });
}

/** A dump up to this size is verified before anything is sent. */
const HEAD_BYTES = 4 * 1024 * 1024;
/** The limit while the definitions, which name the owners and extensions, have not ended. */
const MAX_HEAD_BYTES = 64 * 1024 * 1024;

interface Client {
  query: RestoredQuery;
  /** Extracts the error from the client's output, without row values. */
  complaint: (printed: string) => string;
}

const rejected = (complaint: string): DumpRejected => new DumpRejected(`the server rejected the dump: ${complaint}`);

/** Returns null unless this laptop is reading the outline of a dump that is on the target. */
export function outlinedDumpOf(delivery: DumpDelivery | undefined): TargetDump | null {
  return delivery?.onTarget?.state === 'outlined' ? delivery.onTarget : null;
}

/** Reads the start of a dump before the target is touched, and then sends all of it. */
class BufferedPass {
  readonly pass: DumpPass;
  hasEnded = false;
  readonly #head: Buffer[] = [];
  readonly #updateLogins: DumpDelivery['updateLogins'];
  #failure: { thrown: unknown } | null = null;

  constructor(pass: DumpPass, { updateLogins }: DumpDelivery) {
    this.pass = pass;
    this.#updateLogins = updateLogins;
  }

  async readHead(): Promise<void> {
    for (let size = 0; !this.hasEnded && size < (this.pass.hasReachedRows() ? HEAD_BYTES : MAX_HEAD_BYTES);) {
      const next = await this.pass.data.next();
      if (next.done === true) this.hasEnded = true;
      else if (next.value.length > 0) {
        this.#head.push(next.value);
        size += next.value.length;
      }
    }
  }

  async send(receiver: DataReceiver, { query, complaint }: Client): Promise<void> {
    const all = this.#all();
    const explain = async (printed: string): Promise<void> => {
      const blamed = this.pass.blame(printed);
      if (blamed === 'dump') throw rejected(complaint(printed));
      if (blamed === 'unclear') await drain(all);
      // A read that the client had requested may have received the error.
      if (this.#failure !== null) throw this.#failure.thrown;
    };
    await receiver.send({ stream: (await this.pass.adapt?.(all, query)) ?? all, explain });
  }

  /** Like `send`, for a pass over an outline. */
  async loadOnTarget(
    { engine, delivery }: DumpTransfer,
    dump: TargetDump,
    { query, complaint }: Client,
  ): Promise<void> {
    const all = this.#all();
    const outline = await buffer((await this.pass.adapt?.(all, query)) ?? all);
    // The first of two loads also saves the dump, in its order.
    const isSaved = delivery.undo === 'swap' && engineOfFormat(engine)?.loading.loadsTwice === true;
    // If a load by table fails, a restore test repeats it in the dump's order. A load that cannot be repeated starts with that.
    const phases = await this.pass.planSessions?.(outline, !isSaved && delivery.undo !== 'impossible');
    if (phases == null) throw new InconclusiveError('unsupported', 'Its rows may contain statements.');
    await dump.load(this.pass.findings().owned.form, phases, async (printed) => {
      // The load may only have failed because of its order.
      if (delivery.undo !== 'impossible')
        throw new InconclusiveError('not-loaded', `The load failed: ${complaint(printed)}`);
      if (this.pass.blame(printed) === 'dump') throw rejected(complaint(printed));
    });
  }

  /** Does not wait, because the source may be stalled. */
  close(): void {
    this.pass.data.return(undefined).catch(() => {});
  }

  async *#all(): AsyncGenerator<Buffer> {
    try {
      yield* this.#head.splice(0);
      for await (const chunk of this.pass.data) if (chunk.length > 0) yield chunk;
      const logins = this.pass.lateLogins?.();
      const update = logins?.size ? this.#updateLogins?.(logins) : undefined;
      if (update) yield Buffer.from(update);
    } catch (thrown) {
      this.#failure = { thrown };
      throw thrown;
    }
  }
}

/** @param database Null for all databases. */
async function sendSelected(transfer: DumpTransfer, database: string | null): Promise<Result> {
  const { delivery, context } = transfer;
  const ofTarget = { target: delivery.database, isAtomic: delivery.undo === 'impossible' };
  const selection: DumpSelection = database === null ? { kind: 'all' } : { kind: 'one', database, ...ofTarget };
  const open = async (): Promise<BufferedPass> => new BufferedPass(await transfer.open(selection), delivery);
  let reader = await open();
  try {
    await reader.readHead();
    const first = reader.pass;
    const isReadTwice = !reader.hasEnded && needsFirstPass(first.findings(), delivery);
    if (isReadTwice) {
      context.progress('verifying the dump before it is loaded');
      await drain(first.data);
    }
    const early = first.findings();
    if (reader.hasEnded || isReadTwice) {
      requireSelection(early, database, transfer.order);
      const tables = loadedDump(transfer, early).counted();
      if (!delivery.accepts(tables, transfer.date(first.inspection()))) return conclude(transfer, first, tables ?? []);
    }
    await prepareTarget(transfer, early);
    if (isReadTwice) {
      reader = await open();
      await reader.readHead();
    }
    return await load(transfer, reader, database);
  } finally {
    reader.close();
  }
}

/** For pg_cron, the live database is renamed before the load. */
const needsFirstPass = (found: DumpFindings, { undo }: DumpDelivery): boolean =>
  undo === 'impossible' ||
  found.needsFirstPass === true ||
  (undo === 'swap' && found.owned.extensions?.has('pg_cron') === true);

const loadedDump = ({ engine, delivery }: DumpTransfer, found: DumpFindings): LoadedDump =>
  new LoadedDump(FORMATS[engine].content, found, delivery.receiver);

/** A single MySQL database is restored without its accounts. */
const ownedOf = ({ engine }: DumpTransfer, { owned }: DumpFindings): StagedDatabase['owned'] =>
  owned.databases !== undefined || engineOfFormat(engine)?.server?.hasOwners === true ? owned : undefined;

async function prepareTarget(transfer: DumpTransfer, found: DumpFindings): Promise<void> {
  const { engine, name, order, delivery } = transfer;
  const owned = ownedOf(transfer, found);
  if (owned !== undefined && !order.takesOwners(owned)) throw new ExportNeeded();
  await delivery.requireFree?.({ owned, names: [...(found.names ?? [])] });
  const dumpedFrom = found.dumpedFrom && `${found.dumpedFrom.name} ${found.dumpedFrom.series ?? ''}`.trim();
  await delivery.beforeLoading?.({ engine, name, dumpedFrom, restored: null, dump: summaryOfSent(found) });
  const { facts } = prepareLoad(found.owned, FORMATS[engine].content, delivery);
  await delivery.receiver.open(facts);
}

/** Leaves out the extensions of the databases that are not sent. */
function summaryOfSent(found: DumpFindings): DumpFindings {
  const { needs, owned } = found;
  if (needs === undefined) return found;
  const extensions = [...(owned.extensions ?? [])].map((name) => ({ name, database: null }));
  return { ...found, needs: { ...needs, extensions } };
}

async function load(transfer: DumpTransfer, reader: BufferedPass, database: string | null): Promise<Result> {
  const { engine, order, delivery } = transfer;
  const { pass } = reader;
  const complaint = (printed: string): string =>
    FORMATS[engine].content.dialect?.client?.complaint(printed) ??
    engineOfFormat(engine)?.loading.summarize?.(printed).error ??
    'no error message';
  const client = { query: loadedDump(transfer, pass.findings()).queryIn(), complaint };
  const onTarget = outlinedDumpOf(delivery);
  if (onTarget === null) await reader.send(delivery.receiver, client);
  else await reader.loadOnTarget(transfer, onTarget, client);
  const found = pass.findings();
  requireSelection(found, database, order);
  const loaded = loadedDump(transfer, found);
  const result = conclude(transfer, pass, loaded.counted() ?? (await loaded.countOnTarget()));
  const restored = loaded.restored(order.database);
  const newest = await askLatestRow(restored?.query ?? loaded.queryIn(), order.step?.newest);
  return { ...result, restored, staged: { ...result.staged, newest } };
}

function conclude(transfer: DumpTransfer, pass: DumpPass, tables: CountedTable[]): Result {
  const found = pass.findings();
  const staged: StagedDatabase = {
    kind: 'database',
    file: 'database.sql',
    database: found.owned.database,
    table: null,
    tables,
    names: [...(found.names ?? [])],
    owned: ownedOf(transfer, found),
    sent: { lateRoles: found.lateRoles ?? [] },
  };
  return {
    staged,
    inspection: pass.inspection(),
    restored: null,
    dump: summaryOfSent(found),
    counts: { tables, databases: found.owned.databases === undefined ? [] : [{ name: UNNAMED }] },
    warnings: pass.warnings?.() ?? [],
    note: found.note,
  };
}

/** Checks, at the end of the dump, that the pass has taken the database that the request means. */
function requireSelection(found: DumpFindings, wanted: string | null, order: BackupRestoreRequest): void {
  if (wanted === null) {
    if (found.owned.databases === undefined) throw notOfAllDatabases();
    return;
  }
  const filled = filledDatabases(found);
  const named = [...found.databases.keys()].filter((name) => name !== UNNAMED);
  const [sole, other] = filled;
  if (sole === undefined) throw new RestoreFailed('the dump contains no tables', 'empty');
  if (found.owned.database === wanted || (sole === UNNAMED && other === undefined)) return;
  if (filled.includes(UNNAMED)) throw new ExportNeeded();
  if (order.database === undefined) throw other === undefined ? new OtherDatabase(sole) : severalMatch(filled);
  if (!named.includes(wanted)) throw databaseNotFound(wanted, named);
  throw new RestoreFailed(`the database ${wanted} in the dump contains no tables`, 'empty');
}
