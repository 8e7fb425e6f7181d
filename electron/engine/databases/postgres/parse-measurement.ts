/** Parses the output of `measure.sh`, and dates tables and rows by the ids of the transactions that wrote them. */
import { z } from 'zod';
import {
  accountsIn,
  estimated,
  jsonLines,
  keyRange,
  linesOf,
  MaybeNumber,
  parseFileTimes,
  parseTextSample,
  roundedToHour,
  settingsIn,
  sharesByTime,
  unlessTooMany,
} from '../core/evidence.ts';
import {
  type DatabaseContent,
  exactly,
  MeasuredObject,
  type MeasuredTable,
  Privileges,
  type RowCount,
} from '../../backups/core/measured-content.ts';
import { DateLine, datesOfGroups } from '../../backups/contents/row-dates.ts';
import type { KeyedDigest, ServerMeasurement } from '../measuring.ts';

const Server = z.object({
  now: z.number(),
  has_wrapped: z.boolean(),
  is_superuser: z.boolean(),
  names: z.array(z.string()),
});
const Written = z.object({ name: z.string(), oid: z.number(), xid: z.number() });
const Table = Written.extend({
  is_original: z.boolean(),
  file: z.string().catch(''),
  is_unlogged: z.boolean(),
  has_grants: z.boolean(),
  inserted: z.number(),
  updated: z.number(),
  deleted: MaybeNumber,
});
type Table = z.infer<typeof Table>;
const Database = z.object({
  database: z.string(),
  locale: z.string(),
  epoch: z.string(),
  tables: z.array(Table),
  objects: z.array(Written.extend({ kind: MeasuredObject.shape.kind, table: z.string().optional() })),
});
type Database = z.infer<typeof Database>;
const Sample = z.object({
  counted: z.number(),
  in: z.string(),
  rows: z.number(),
  is_cut: z.boolean().default(false),
  percent: z.number().positive().default(100),
  estimate: MaybeNumber,
  squares: MaybeNumber,
  xids: z.array(z.number()).nullish(),
  mean_date: MaybeNumber,
  bytes: MaybeNumber,
  last_page_xid: MaybeNumber,
  low: MaybeNumber,
  high: MaybeNumber,
  position: MaybeNumber,
});
type Sample = z.infer<typeof Sample>;
const Texts = z.object({ hashed: z.number(), in: z.string(), texts: z.string() });
const Login = z.object({ login: z.string(), in: z.string(), tables: Privileges.shape.tables });
/** The transaction, and therefore every earlier one, had started by this time. */
const Anchor = z.object({ xid: z.number(), by: z.number() });
type Anchor = z.infer<typeof Anchor>;
const Creation = z.object({ xid: z.number(), created_file: z.string() });

type TimeOf = (xid: number) => number | undefined;
type SampleOf = (database: Database, table: Table) => Sample | undefined;

/** An 8 kB page holds no more rows than this. */
const FULL_PAGE = 291;

export function parseMeasurement(output: string, digest: KeyedDigest): ServerMeasurement | null {
  const lines = jsonLines(output);
  const [server] = linesOf(lines, Server);
  if (server === undefined || !output.endsWith('\nend\n')) return null;
  const measured = linesOf(lines, Database);
  const samples = new Map(linesOf(lines, Sample).map((sample) => [`${sample.counted} ${sample.in}`, sample]));
  const sampleOf: SampleOf = ({ database }, { oid }) => samples.get(`${oid} ${database}`);
  const texts = new Map(linesOf(lines, Texts).map((line) => [`${line.hashed} ${line.in}`, line.texts]));
  const dates = Map.groupBy(linesOf(lines, DateLine), (line) => `${line.dated} ${line.in}`);
  const logins = Map.groupBy(linesOf(lines, Login), (line) => line.in);
  // After a wraparound, an old id can look recent, and would make new rows look old.
  const anchors = server.has_wrapped
    ? []
    : [...linesOf(lines, Anchor), ...anchorsInFiles(output, lines, measured, sampleOf)];
  const timeOf = clockOf(anchors);
  const databases = new Map<string, DatabaseContent | null>(server.names.map((name) => [name, null]));
  for (const database of measured) {
    const tables = database.tables.map((table) => ({
      ...describeTable(table, timeOf, digest(database.epoch + table.file)),
      ...describeRows(sampleOf(database, table), timeOf),
      dates: datesOfGroups(dates.get(`${table.oid} ${database.database}`)),
      texts: parseTextSample(texts.get(`${table.oid} ${database.database}`), digest),
    }));
    const objects = database.objects.map(({ oid, xid, ...object }) => ({
      ...object,
      order: oid,
      created_by: timeOf(xid),
    }));
    const privileges = logins.get(database.database)?.map((line) => ({ account: line.login, tables: line.tables }));
    databases.set(database.database, { tables, objects: unlessTooMany(objects), privileges, locale: database.locale });
  }
  // Without a superuser, a snapshot has neither accounts nor settings.
  if (!server.is_superuser) return { at: server.now, databases, accounts: null, settings: null };
  return { at: server.now, databases, accounts: accountsIn(lines), settings: settingsIn(lines, digest) };
}

/** Rows reach a file only at a checkpoint, but it is created and extended at once. */
function anchorsInFiles(
  output: string,
  lines: readonly unknown[],
  databases: readonly Database[],
  sampleOf: SampleOf,
): Anchor[] {
  const files = parseFileTimes(output);
  const anchors: Anchor[] = [];
  for (const { xid, created_file: path } of linesOf(lines, Creation)) {
    const file = files.get(path);
    if (file !== undefined) anchors.push({ xid, by: file.changedBy });
  }
  for (const database of databases) {
    // In any other table, the first row of the last page need not be the one that extended the file.
    const appended = database.tables.filter(
      ({ inserted, updated, deleted }) => inserted > 0 && updated === 0 && deleted === 0,
    );
    for (const table of appended) {
      const { last_page_xid: xid, bytes } = sampleOf(database, table) ?? {};
      const file = files.get(table.file);
      if (xid !== undefined && file !== undefined && file.size === bytes) anchors.push({ xid, by: file.changedBy });
    }
  }
  return anchors;
}

/** The result gives the earliest time by which a transaction is known to have started. */
function clockOf(anchors: readonly Anchor[]): TimeOf {
  const rising: Anchor[] = [];
  for (const anchor of anchors.toSorted((a, b) => a.by - b.by)) {
    if (anchor.xid > (rising.at(-1)?.xid ?? 0)) rising.push(anchor);
  }
  return (xid) => rising.find((anchor) => anchor.xid >= xid)?.by;
}

function describeTable(table: Table, timeOf: TimeOf, epoch: string): Omit<MeasuredTable, 'rows'> {
  return {
    name: table.name,
    created_by: timeOf(table.xid),
    order: table.is_original ? table.oid : undefined,
    has_grants: table.has_grants,
    lifetime: table.is_unlogged ? 'unlogged' : undefined,
    deleted: table.deleted === undefined ? undefined : { rows: table.deleted, epoch },
  };
}

function describeRows(sample: Sample | undefined, timeOf: TimeOf): Omit<MeasuredTable, 'name'> {
  if (sample === undefined) return { rows: null };
  return {
    rows: countRows(sample),
    existed: sharesByTime((sample.xids ?? []).map(timeOf), sample.percent < 100),
    position: sample.position,
    keys: keyRange(sample.low, sample.high),
    mean_date: roundedToHour(sample.mean_date),
  };
}

/** Each page is in the sample with the same probability. This needs no statistics, and is right for a bloated table. */
function countRows({ rows, is_cut: isCut, estimate = 0, percent, squares = 0 }: Sample): RowCount {
  if (isCut) return { estimate: Math.max(rows, estimate), min: rows, max: null };
  if (percent >= 100) return exactly(rows);
  const share = percent / 100;
  const count = estimated(rows / share, Math.sqrt(squares * (1 - share)) / share, rows);
  // The sample may have missed a few full pages among many empty ones.
  return { ...count, max: (count.max ?? 0) + Math.ceil((8 * FULL_PAGE) / share) };
}
