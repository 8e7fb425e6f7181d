/** Passes MySQL or MariaDB SQL from any dump tool to the target's client. */
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { Readable } from 'node:stream';
import { DumpText } from '../server/adapt-dump.ts';
import { canRestoreDumpOf, type MysqlServer, parseServerVersion } from '../server/mysql-server.ts';
import { createsTableTwice, type DumpSummary, UNNAMED } from '../../../backups/core/dump-summary.ts';
import type { BackupInspection } from '../../../backups/core/inspection.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import {
  type DumpPass,
  type DumpSelection,
  type OwnedDump,
  WITHOUT_OWNERS,
} from '../../../backups/formats/dump-pass.ts';
import { dumpedFrom, MysqlNotes, type MysqlText } from './read-mysqldump.ts';
import { describeSubstituteServer } from './restore-text.ts';
import { MysqlSplitter } from './split-mysql.ts';
import { StatementFilter } from './statement-filter.ts';
import { countPlaceholders, type LoadPhases, PLACEHOLDER } from '../../../backups/core/held-rows.ts';
import { findTableRanges, listSessionPieces, type SessionPiece } from './table-ranges.ts';

/** A wrong number of values, or a missing value. */
const OF_THE_DUMP = /^ERROR (?:1136|1048) /mu;
/** Syntax and duplicate keys depend on the version and its collations. */
const OF_THE_TEXT = /^ERROR (?:1064|1062) /mu;
/** The connection, privileges, disk space or packet size. */
const OF_THE_TARGET = /^ERROR (?:2\d{3}|1021|1030|104[45]|1114|1142|1153|1227|1290|1419) /mu;

/** As in a restore test. With --compact, mysqldump writes times in UTC but omits the settings. */
const SETTINGS = "SET time_zone = '+00:00', sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION';\n";

/** @param judge Throws RestoreFailed unless the dump is intact. */
export function mysqlPass(
  content: AsyncIterable<Buffer>,
  selection: DumpSelection,
  judge: (text: MysqlText, counted: DumpSummary) => BackupInspection,
): DumpPass {
  const notes = new MysqlNotes();
  const filter = new StatementFilter(selection, () => notes.text.nameInHeader);
  let target: MysqlServer | null = null;
  const findForeign = (): MysqlServer | undefined =>
    notes.text.servers.find((source) => target === null || !canRestoreDumpOf(target, source));

  async function* data(): AsyncGenerator<Buffer> {
    const splitter = new MysqlSplitter();
    if (selection.kind === 'one') yield Buffer.from(SETTINGS);
    for await (const chunk of content) {
      notes.take(chunk);
      yield Buffer.concat(splitter.push(chunk).flatMap((statement) => filter.take(statement)));
    }
    const text = notes.end();
    const last: Buffer[] = [];
    try {
      last.push(...splitter.end().flatMap((statement) => filter.take(statement)));
    } finally {
      // Truncation takes precedence, because it makes the last statement unrecognisable.
      judge(text, filter);
    }
    yield Buffer.concat(last);
  }

  return {
    data: data(),
    hasReachedRows: () => filter.hasReachedRows,
    findings() {
      const { text } = notes;
      const foreign = selection.kind === 'one' ? findForeign() : undefined;
      const database = filter.selected === UNNAMED ? null : filter.selected;
      return {
        databases: filter.databases,
        names: [...filter.names],
        owned: selection.kind === 'all' ? describeServer(text) : { ...WITHOUT_OWNERS, database },
        dumpedFrom: dumpedFrom(text),
        note:
          target !== null && foreign?.kind === 'MySQL' ? describeSubstituteServer(target, foreign, text) : undefined,
      };
    },
    inspection: () => judge(notes.text, filter),
    lateLogins: () => filter.logins,
    warnings: () => [...notes.text.encoding.warnings(), ...warnOfOriginal(filter.usingOriginal)],
    async adapt(bytes, query) {
      target = await query('SELECT version()').then(parseServerVersion, (thrown: unknown) => {
        // The load uses the same connection, and reports what is wrong with it.
        if (thrown instanceof QueryFailed) return null;
        throw thrown;
      });
      const isAdapted = selection.kind === 'one' && findForeign()?.kind === 'MySQL';
      return target !== null && isAdapted ? translate(bytes, new DumpText(target)) : bytes;
    },
    planSessions: planMysqlSessions,
    blame(printed) {
      if (/^ERROR 1050 /mu.test(printed) && createsTableTwice(filter)) return 'dump';
      const isSameServer = notes.text.servers.length > 0 && findForeign() === undefined;
      if (OF_THE_DUMP.test(printed) || (isSameServer && OF_THE_TEXT.test(printed))) return 'dump';
      return OF_THE_TARGET.test(printed) || !/^ERROR/mu.test(printed) ? 'target' : 'unclear';
    },
  };
}

function warnOfOriginal(objects: readonly string[]): string[] {
  if (objects.length === 0) return [];
  const names = listSome(objects.map(toDisplayName));
  return [`A text in ${names} names the original database, so the copy may read or change it. Edit that text`];
}

function describeServer({ createdDatabases: databases, definers }: MysqlText): OwnedDump {
  const roles = new Map(definers.map((account) => [account, '']));
  return databases.length === 0 ? WITHOUT_OWNERS : { ...WITHOUT_OWNERS, databases, roles };
}

async function* translate(bytes: AsyncIterable<Buffer>, text: DumpText): AsyncGenerator<Buffer> {
  for await (const chunk of bytes) yield text.take(chunk);
  yield text.end();
}

const NAME = '`[^`\\n]+`';
const HELD_INSERT = new RegExp(
  String.raw`^INSERT INTO ${NAME}(?: \((?:${NAME},? ?)+\))? VALUES\s\(${PLACEHOLDER}\)$`,
  'u',
);

/**
 * Divides the outline of a dump among the sessions that load it on the target. Returns null unless the server will
 * parse all rows as the target has, which is as literal values.
 */
async function planMysqlSessions(outline: Buffer, mayRunInParallel: boolean): Promise<LoadPhases | null> {
  const splitter = new MysqlSplitter();
  const statements = [...splitter.push(outline), ...splitter.end()];
  const inserts = statements.filter(
    ({ sql, delimiter }) => delimiter === ';' && HELD_INSERT.test(sql.toString('latin1')),
  );
  if (inserts.length !== countPlaceholders(outline) || outline.includes('NO_BACKSLASH_ESCAPES')) return null;
  // A scheduled event could start before the rows are there.
  const isInOrder = !mayRunInParallel || /\sEVENT\s/u.test(outline.toString('latin1'));
  const ranges = isInOrder ? null : await findTableRanges(Readable.from([outline]));
  if (ranges === null) return [[outline]];
  const join = (pieces: readonly SessionPiece[]): Buffer =>
    Buffer.concat(pieces.map((piece) => (Buffer.isBuffer(piece) ? piece : outline.subarray(piece.start, piece.end))));
  return [[join(ranges.rest)], ranges.tables.map((table) => join(listSessionPieces(table)))];
}
