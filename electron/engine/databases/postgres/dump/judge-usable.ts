/** Collects the warnings and notes for a PostgreSQL dump that restored without errors. */
import { pluralize } from '../../../../contract/wording.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { findPostgresGaps } from '../server/find-gaps.ts';
import type { TempPostgres } from '../server/temp-postgres.ts';
import { asWarning, joinCaveats, prefixCaveats } from '../../../backups/core/caveats.ts';
import type { RestoredBackup } from '../../../backups/core/restored.ts';
import type { PostgresImage } from '../../../backups/servers/added-images.ts';
import type { OpenedDump } from './open-dump.ts';
import type { RestoredDump } from './restore-dump.ts';
import { DUMP_ROLE } from './temp-cluster.ts';
import { TIMESCALE_NOTE } from './timescale-restore.ts';

export async function collectRestoreWarnings(
  scratch: TempPostgres,
  opened: OpenedDump,
  { filled, missingExtensions, missingLocale, hasTimescale, ...found }: RestoredDump,
  major: number | undefined,
  image: PostgresImage | undefined,
): Promise<Pick<RestoredBackup, 'warning' | 'loss' | 'note' | 'unproven'>> {
  const { warnings, ...unproven } = missingExtensions.judge(major ?? scratch.programs.major, image?.image);
  warnings.unshift(...found.warnings, ...findFileWarnings(opened));
  const caveats = warnings.map(asWarning);
  for (const database of filled) {
    const gaps = await findPostgresGaps((sql) => scratch.query(sql, database, DUMP_ROLE));
    caveats.push(
      ...gaps.map((gap) => (filled.length > 1 ? prefixCaveats(`Database ${toDisplayName(database)}`, gap) : gap)),
    );
  }
  const notes = [...found.notes, ...(hasTimescale ? [TIMESCALE_NOTE] : [])];
  if (missingLocale !== null)
    notes.push(
      `The locale ${toDisplayName(missingLocale)} is not installed ${image === undefined ? 'on this laptop' : 'in the image'}, so text was sorted in byte order. A restore with psql requires a server with this locale.`,
    );
  return {
    ...unproven,
    ...joinCaveats(caveats),
    ...(notes.length === 0 ? {} : { note: notes.join(' ') }),
  };
}

export function findFileWarnings(opened: OpenedDump): string[] {
  if (opened.warning !== undefined) return [opened.warning];
  const advice = 'Check that the backup job does not append to or truncate the file';
  if ('notes' in opened) {
    const { lacksLastKey, encoding } = opened.notes;
    const lastLine = `The dump is complete, but its last line, \\unrestrict, is missing. ${advice}`;
    return [...(lacksLastKey ? [lastLine] : []), ...encoding.warnings()];
  }
  const { extraBytes = 0 } = opened.archive;
  const extra = pluralize(extraBytes, 'unexpected byte', 'unexpected bytes');
  return extraBytes === 0
    ? []
    : [`The dump is complete, but the file ends with ${extra}, which pg_restore ignores. ${advice}`];
}
