/** A limit of a backup check may be a parameter, and an empty value means unset. */
import { RowCount } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import { Duration } from '../../../contract/scalars.ts';
import { isRecord } from '../../base/files/plain-data.ts';

/**
 * Without its own age limit, a backup must meet the RPO.
 * @param filled a check or probe of any kind, with its templates expanded
 * @throws EngineError `usage` if the age limit is not a duration, or a minimum row count is not a number
 */
export function withoutEmptyLimits(filled: unknown): unknown {
  if (!isRecord(filled) || filled['kind'] !== 'backup') return filled;
  const { max_age: maxAge, wal_rpo: walRpo, schedule, rpo, rows, wal } = filled;
  if (Array.isArray(rows)) rows.forEach(requireRowCount);
  if (typeof maxAge === 'string' && maxAge !== '' && !Duration.safeParse(maxAge).success)
    throw new EngineError('usage', `The field max_age of a backup is not a duration: "${maxAge}".`, {
      hint: 'Set its parameter to a duration such as 26h or 8d, or leave it empty.',
    });
  return {
    ...filled,
    ...(maxAge === '' ? { max_age: undefined, wal_rpo: undefined, rpo: rpo ?? walRpo } : {}),
    ...(schedule === '' ? { schedule: undefined } : {}),
    ...(wal === '' ? { wal: undefined } : {}),
  };
}

/** An empty minimum is not treated as unset, because a `restore` step rejects it too. */
function requireRowCount(row: unknown): void {
  if (!isRecord(row) || RowCount.safeParse(row['min']).success) return;
  throw new EngineError(
    'usage',
    `The field rows of a backup needs an integer for the table "${String(row['table'])}", but has "${String(row['min'])}".`,
    { hint: 'Set its parameter to the minimum number of rows, such as 1.' },
  );
}
