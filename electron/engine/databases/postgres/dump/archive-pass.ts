/** Passes a custom or tar archive to pg_restore unchanged, so that it crosses the link in compressed form. */
import { UNNAMED } from '../../../backups/core/dump-summary.ts';
import type { DumpPass, DumpSelection } from '../../../backups/formats/dump-pass.ts';
import { askTarget } from './ask-target.ts';
import { type DumpItem, majorVersion } from './dump-item.ts';
import { DumpRoles } from './dump-roles.ts';
import { DumpSurvey } from './dump-survey.ts';
import { requireIntact, serverOf } from './inspect-dump.ts';
import { blameLoadError } from './load-errors.ts';
import type { OpenedDump } from './open-dump.ts';
import type { Archive } from './read-archive.ts';
import { SqlSplitter } from './split-sql.ts';
import { StatementGuard } from './statement-guard.ts';
import { readStatement } from './statement.ts';
import { findFileWarnings } from './judge-usable.ts';

const HELD_BYTES = 2 * 1024 * 1024;
const ENTRY_BYTES = 1024;

/** @param read The bytes that the parser has read. The pass removes them. */
export function archivePass(
  opened: OpenedDump & { archive: Archive },
  read: Buffer[],
  { kind }: DumpSelection,
): DumpPass {
  const { entries, head, isOutline = false } = opened.archive;
  const survey = new DumpSurvey();
  const guard = kind === 'none' ? null : new StatementGuard();
  const roles = new DumpRoles();
  let hasReachedRows = false;
  let isSameVersion = false;
  // pg_restore commits after the last rows. Only a second copy of the definitions can follow them.
  const held = entries.reduce((sum, { sql }) => sum + sql.length + ENTRY_BYTES, HELD_BYTES);

  // With --inserts the blocks contain statements, and their decompression reads ahead of the parser.
  const hasStatementsInBlocks = entries.some(
    ({ hasData, type, copy }) => hasData && type !== 'BLOBS' && copy.length === 0,
  );
  // Only the server can count the rows of blocks that stay on the target.
  if (isOutline) survey.section(UNNAMED).counter.tables.isExact = false;

  function take(item: DumpItem): void {
    const statement = survey.take(item);
    if (statement !== null) guard?.inspect(statement);
    else if (item.type === 'statement') guard?.inspectInsert(item);
    hasReachedRows ||= statement === null && item.type !== 'written-by';
  }

  async function* data(): AsyncGenerator<Buffer> {
    try {
      inspectContents(opened.archive, roles, guard);
      for await (const group of opened.items) {
        group.forEach(take);
        yield* takeAllBut(read, held);
      }
      requireIntact(opened, 'database');
      yield* read.splice(0);
    } finally {
      opened.close?.();
    }
  }

  return {
    data: data(),
    hasReachedRows: () => hasReachedRows,
    findings: () => ({
      ...survey.summarize(),
      owned: { form: 'archive', database: null, ...roles.describe(new Map()) },
      dumpedFrom: serverOf(opened),
      needsFirstPass: hasStatementsInBlocks,
    }),
    warnings: () => findFileWarnings(opened),
    inspection: () => requireIntact(opened, 'database'),
    async adapt(bytes, query) {
      const { major } = await askTarget(query);
      isSameVersion = major !== null && major === majorVersion(head.server ?? '');
      return bytes;
    },
    async planSessions() {
      // TimescaleDB's catalog must be loaded in order.
      const needsOrder = this.findings().owned.extensions?.has('timescaledb') === true;
      return isOutline && !hasStatementsInBlocks && !needsOrder ? [] : null;
    },
    blame(printed) {
      return blameLoadError(printed, this.findings(), isSameVersion);
    },
  };
}

function inspectContents({ entries }: Archive, roles: DumpRoles, guard: StatementGuard | null): void {
  for (const { type, name, owner, sql, copy } of entries) {
    const at = `the ${type.toLowerCase()} ${name}`;
    if (owner !== null && owner !== '') roles.own(owner, type === 'TABLE');
    for (const text of [sql, copy]) {
      const splitter = new SqlSplitter();
      for (const piece of [...splitter.push(text), ...splitter.end()]) {
        if (piece.type !== 'statement' && piece.type !== 'copy') continue;
        const statement = readStatement(piece.sql, at);
        guard?.inspect(statement);
        roles.take(statement);
      }
    }
  }
}

function takeAllBut(chunks: Buffer[], bytes: number): Buffer[] {
  let count = chunks.length;
  for (let kept = 0; count > 0 && kept < bytes; count -= 1) kept += chunks[count - 1]?.length ?? 0;
  return chunks.splice(0, count);
}
