/** A limit of a backup check may be a parameter, and an empty value means unset. */
import { EngineError } from '../../../contract/errors.ts';
import { Duration } from '../../../contract/scalars.ts';
import { isRecord } from '../../base/files/plain-data.ts';

/**
 * Without its own age limit, a backup must meet the RPO.
 * @param filled a check or probe of any kind, with its templates expanded
 * @throws EngineError `usage` if the age limit is not a duration
 */
export function withoutEmptyLimits(filled: unknown): unknown {
  if (!isRecord(filled) || filled['kind'] !== 'backup') return filled;
  const { max_age: maxAge, wal_rpo: walRpo, schedule, rpo } = filled;
  if (typeof maxAge === 'string' && maxAge !== '' && !Duration.safeParse(maxAge).success)
    throw new EngineError('usage', `The field max_age of a backup is not a duration: "${maxAge}".`, {
      hint: 'Set its parameter to a duration such as 26h or 8d, or leave it empty.',
    });
  return {
    ...filled,
    ...(maxAge === '' ? { max_age: undefined, wal_rpo: undefined, rpo: rpo ?? walRpo } : {}),
    ...(schedule === '' ? { schedule: undefined } : {}),
  };
}
