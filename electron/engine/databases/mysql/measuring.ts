/** Measures a MariaDB or MySQL server. */
import { z } from 'zod';
import { scriptFile } from '../../base/shell/script-file.ts';
import {
  accountsIn,
  endOfSecond,
  extrapolate,
  jsonLines,
  keyRange,
  linesOf,
  marksOf,
  MaybeNumber,
  parseFileTimes,
  roundedToHour,
  settingsIn,
  unlessTooMany,
} from '../core/evidence.ts';
import {
  type DatabaseContent,
  exactly,
  MeasuredObject,
  type MeasuredTable,
  type RowCount,
} from '../../backups/core/measured-content.ts';
import { DATE_VARIABLES, DateLine, datesOfGroups } from '../../backups/contents/row-dates.ts';
import type { KeyedDigest, ServerMeasurement, ServerMeasuring } from '../measuring.ts';
import { HELD_BACK } from './configure.ts';
import { READ_SESSION } from './connect.ts';
import { MYSQL_KEPT } from './packaged.ts';
import { SYSTEM_ACCOUNT } from './parse.ts';

const Numbers = z
  .string()
  .nullable()
  .transform((list) => list?.split(',').map(Number) ?? []);
const Server = z.object({ now: z.number(), user: z.string() });
const Listed = z.object({ listed: z.string() });
const Database = z.object({ database: z.string(), locale: z.string() });
const InDatabase = z.looseObject({ in: z.string() });
const Table = z.object({
  table: z.string(),
  engine: z.string().nullable(),
  estimate: MaybeNumber,
  next: MaybeNumber,
  created: MaybeNumber,
  updated: MaybeNumber,
});
type Table = z.infer<typeof Table>;
const Sample = z.object({
  counted: z.string(),
  rows: z.number(),
  is_cut: z.coerce.boolean(),
  mean_date: MaybeNumber,
  hashes: Numbers,
});
type Sample = z.infer<typeof Sample>;
const Probe = z.object({ probed: z.string(), low: z.number(), high: z.number(), windows: Numbers });
type Probe = z.infer<typeof Probe>;
const Definition = z.object({
  kind: MeasuredObject.shape.kind,
  name: z.string(),
  of: z.string().optional(),
  created: MaybeNumber,
});

/** The width of a window in `measure.sh`. */
const WINDOW_KEYS = 500;
/** These name the host, its paths or its place among production's servers. */
const OF_THE_HOST =
  /^(?:hostname|pid_file|socket|port|server_id|report_\w+|wsrep_\w+|open_files_limit|log_error|\w+_log_file|log_bin_(?:basename|index))$/u;

const LIST_RESTORED = `SELECT json_quote(table_name), json_quote(table_name), greatest(auto_increment, 1) - 1
  FROM information_schema.tables WHERE table_schema = database() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')`;

function countRows({ estimate = 0 }: Table, { rows, is_cut: isCut }: Sample, probe: Probe | undefined): RowCount {
  if (!isCut) return exactly(rows);
  const probed = probe?.windows.length ? extrapolate(probe.windows, (probe.high - probe.low + 1) / WINDOW_KEYS) : null;
  const max = probe === undefined ? null : Math.max(rows, probe.high - probe.low + 1);
  if (probed !== null && probed.min > rows && probed.min <= (max ?? Infinity)) return { ...probed, max };
  // InnoDB's estimate can be twice too high, and is far too low after a load.
  const likely = Math.min(Math.max(rows, estimate), max ?? Infinity);
  return { estimate: likely, min: Math.max(rows, Math.floor(likely / 2)), max };
}

function describeContent(
  lines: readonly unknown[],
  definedBy: (name: string) => number | undefined,
  digest: KeyedDigest,
): DatabaseContent {
  const samples = new Map(linesOf(lines, Sample).map((sample) => [sample.counted, sample]));
  const probes = new Map(linesOf(lines, Probe).map((probe) => [probe.probed, probe]));
  const dates = Map.groupBy(linesOf(lines, DateLine), ({ dated }) => dated);
  const tables = linesOf(lines, Table).map((table): MeasuredTable => {
    const { table: name, created, updated, next } = table;
    const sample = samples.get(name);
    const probe = probes.get(name);
    return {
      name,
      rows: sample === undefined ? null : countRows(table, sample, probe),
      created_by: definedBy(name) ?? (created ? endOfSecond(created) : undefined),
      lifetime: table.engine === 'MEMORY' ? 'unlogged' : undefined,
      // Other engines report the time of a file, which they write later.
      existed:
        updated && table.engine === 'InnoDB'
          ? [{ at: endOfSecond(Math.max(updated, created ?? 0)), share: 1 }]
          : undefined,
      position: next === undefined ? undefined : next - 1,
      keys: keyRange(probe?.low, probe?.high),
      marks: sample && marksOf(sample.hashes, digest),
      dates: datesOfGroups(dates.get(name)),
      mean_date: roundedToHour(sample?.mean_date),
    };
  });
  const objects = linesOf(lines, Definition).map(({ kind, name, of: table, created }) => {
    const byFile = kind === 'view' || kind === 'index' ? definedBy(table ?? name) : undefined;
    return { kind, name, table, created_by: created ? endOfSecond(created) : byFile };
  });
  return { tables, objects: unlessTooMany(objects) };
}

function parse(output: string, digest: KeyedDigest): ServerMeasurement | null {
  const lines = jsonLines(output);
  const [server] = linesOf(lines.slice(0, 1), Server);
  if (server === undefined || !output.endsWith('\nend\n')) return null;
  const files = parseFileTimes(output);
  const byDatabase = Map.groupBy(linesOf(lines, InDatabase), (line) => line.in);
  const databases = new Map<string, DatabaseContent | null>(linesOf(lines, Listed).map(({ listed }) => [listed, null]));
  for (const { database, locale } of linesOf(lines, Database)) {
    const definedBy = (name: string) => files.get(`./${database}/${name}.frm`)?.changedBy;
    databases.set(database, { ...describeContent(byDatabase.get(database) ?? [], definedBy, digest), locale });
  }
  if (server.user !== 'root') return { at: server.now, databases, accounts: null, settings: null, isPartial: true };
  const accounts = accountsIn(lines).filter((account) => !SYSTEM_ACCOUNT.test(account));
  return { at: server.now, databases, accounts, settings: settingsIn(lines, digest) };
}

export const MYSQL_MEASURING: ServerMeasuring = {
  kind: 'server',
  searchScript: [READ_SESSION, scriptFile(new URL('./search.sh', import.meta.url))].join('\n'),
  units: { group: 'table', item: 'row' },
  script: [READ_SESSION, DATE_VARIABLES, scriptFile(new URL('./measure.sh', import.meta.url))].join('\n'),
  parse,
  dumpOptions: { routine: '--routines', event: '--events', 'row history': '--dump-history' },
  listRestored: (query) => query(LIST_RESTORED),
  isRestored({ name, is_persisted }, isPackaged) {
    if ([OF_THE_HOST, ...HELD_BACK].some((pattern) => pattern.test(name))) return false;
    // A rebuild replaces the old host's address.
    return name !== 'bind_address' && (!isPackaged || is_persisted || MYSQL_KEPT.test(name));
  },
};
