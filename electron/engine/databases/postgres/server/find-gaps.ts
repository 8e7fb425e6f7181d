/**
 * Finds missing dependencies that make a restored PostgreSQL database unusable. Reports names and counts only, never
 * data.
 */
import { z } from 'zod';
import { asLoss, asWarning, type Caveats } from '../../../backups/core/caveats.ts';
import { queryFaultWithoutValues } from '../../../backups/core/without-values.ts';
import type { RestoredQuery } from '../../../backups/contents/count-tables.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';

const TESTS_PER_QUERY = 100;

/** SQL condition on `pg_class c` that selects application tables. */
const IS_OWN_TABLE = `c.relkind IN ('r', 'p') AND c.relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
  AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')`;
const COLUMNS = 'pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped';
const COLUMN_NAME = "format('%s.%s', c.oid::regclass, a.attname)";
/**
 * Audit and monitoring tables store relation, role and database OIDs in the same column type that large objects use.
 */
const CATALOGUE_NUMBER =
  '(^|_)(rel|relation|table|index|indexrel|db|dat|database|user|role|typ|type|nsp|class|obj|func|proc)_?o?id$';

interface Gap {
  /** Query that returns each candidate's name and an SQL condition that is true if the candidate is affected. */
  suspects: string;
  describe(names: string): string;
  /** SQL condition that is true if data is missing, as opposed to a flaw that the source may have too. */
  isLoss: string;
}

const WITHOUT_PARTITIONS = `pg_class c WHERE c.relkind = 'p' AND NOT c.relispartition AND ${IS_OWN_TABLE}
  AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid)`;

const GAPS: readonly Gap[] = [
  {
    suspects: `SELECT c.oid::regclass::text, 'true' FROM ${WITHOUT_PARTITIONS}`,
    // A table whose sequence is unused has never had a row.
    isLoss: `EXISTS (SELECT FROM ${WITHOUT_PARTITIONS} AND NOT EXISTS (
      SELECT FROM pg_depend JOIN pg_sequence ON seqrelid = objid
      WHERE classid = 'pg_class'::regclass AND refobjid = c.oid AND pg_sequence_last_value(seqrelid) IS NULL))`,
    describe: (names) =>
      `A partitioned table has no partitions and therefore no rows: ${names}. pg_dump --table omits partitions unless the pattern matches them`,
  },
  {
    suspects: `SELECT ${COLUMN_NAME}, format('EXISTS (SELECT FROM %s t WHERE t.%2$I::oid >= 16384 AND NOT EXISTS (SELECT FROM pg_largeobject_metadata m WHERE m.oid = t.%2$I::oid))', c.oid::regclass, a.attname)
      FROM ${COLUMNS} JOIN pg_type t ON t.oid = a.atttypid
      WHERE 'oid'::regtype IN (t.oid, t.typbasetype) AND a.attname !~* '${CATALOGUE_NUMBER}' AND NOT c.relispartition AND ${IS_OWN_TABLE}`,
    describe: (names) =>
      `Rows reference large objects that are missing from the backup: ${names}. With --schema or --table, pg_dump needs -b to include them`,
    // A dump has all large objects or none.
    isLoss: 'NOT EXISTS (SELECT FROM pg_largeobject_metadata)',
  },
  {
    suspects: `SELECT ${COLUMN_NAME}, format('(SELECT max(%I) FROM %s) > (SELECT last_value::numeric - (NOT is_called)::int FROM %s)', a.attname, c.oid::regclass, s.seqrelid::regclass)
      FROM ${COLUMNS} JOIN (
        SELECT refobjid AS rel, refobjsubid AS num, objid AS seq FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype = 'i'
        UNION SELECT adrelid, adnum, refobjid FROM pg_attrdef f JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = f.oid AND refclassid = 'pg_class'::regclass
        WHERE pg_get_expr(adbin, adrelid) ~ '^nextval[(][^()]*[)]$'
      ) fed ON fed.rel = c.oid AND fed.num = a.attnum JOIN pg_sequence s ON s.seqrelid = fed.seq
      WHERE s.seqincrement > 0 AND NOT s.seqcycle AND a.atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) AND NOT c.relispartition AND ${IS_OWN_TABLE}`,
    describe: (names) =>
      `A sequence is behind its table, so new rows can get duplicate values: ${names}. Advance it with setval after restoring`,
    isLoss: 'false',
  },
  {
    suspects: String.raw`SELECT DISTINCT called[1], 'true' FROM pg_proc p,
      regexp_matches(regexp_replace(p.prosrc, $$--[^\n]*|/\*([^*]|\*+[^*/])*\*+/|'[^']*'$$, ' ', 'g'), $$\m(?:perform|call)\s+(?:\w+\.)?(\w+)\s*\($$, 'gi') called
      WHERE p.oid IN (SELECT tgfoid FROM pg_trigger WHERE NOT tgisinternal AND tgenabled <> 'D')
      AND NOT EXISTS (SELECT FROM pg_proc WHERE proname = lower(called[1])) AND lower(called[1]) NOT IN (SELECT word FROM pg_get_keywords())`,
    describe: (names) =>
      `Triggers call routines that were not restored, so writes to their tables can fail: ${names}. Check that the dump includes every schema`,
    isLoss: 'false',
  },
];

const Suspect = z.object({ name: z.string(), test: z.string() });

export async function findPostgresGaps(query: RestoredQuery): Promise<Caveats[]> {
  try {
    const lists = GAPS.map(
      ({ suspects }) => `(SELECT coalesce(json_agg(s ORDER BY name), '[]') FROM (${suspects}) s(name, test))`,
    );
    const answer = await query(`SELECT json_build_array(${lists.join(', ')})`);
    const suspects = z.array(z.array(Suspect)).parse(JSON.parse(answer));
    const caveats: Caveats[] = [];
    for (const [index, gap] of GAPS.entries()) {
      const names = await confirm(suspects[index] ?? [], query);
      if (names.length === 0) continue;
      const text = gap.describe(listSome(names));
      caveats.push((await query(`SELECT ${gap.isLoss}`)) === 't' ? asLoss(text) : asWarning(text));
    }
    return caveats;
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return [
      asWarning(`Sequences, partitions and large objects could not be checked: ${queryFaultWithoutValues(thrown)}`),
    ];
  }
}

async function confirm(suspects: readonly z.infer<typeof Suspect>[], query: RestoredQuery): Promise<string[]> {
  const names: string[] = [];
  for (let first = 0; first < suspects.length; first += TESTS_PER_QUERY) {
    const some = suspects.slice(first, first + TESTS_PER_QUERY);
    const answers = (await query(`SELECT ${some.map(({ test }) => test).join(', ')}`)).split('\t');
    names.push(...some.filter((_, index) => answers[index] === 't').map(({ name }) => name));
  }
  return names;
}
