/** Asks a target what the form of a dump depends on. */
import type { RestoredQuery } from '../../../backups/contents/count-tables.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { majorVersion } from './dump-item.ts';

export interface PostgresTarget {
  major: number | null;
  /** True if its psql has `\restrict`. */
  canRestrict: boolean;
  /** One character per byte, as in a dump. */
  roles: Set<string>;
}

const QUESTIONS = String.raw`\echo :VERSION_NUM
SHOW server_version; SELECT encode(convert_to(rolname::text, 'UTF8'), 'hex') FROM pg_roles`;
/** The first minor release with `\restrict`, for the major versions before 18. */
const RESTRICTS_SINCE: Readonly<Record<number, number>> = { 13: 22, 14: 19, 15: 14, 16: 10, 17: 6 };

export async function askTarget(query: RestoredQuery): Promise<PostgresTarget> {
  const answer = await query(QUESTIONS).catch((thrown: unknown) => {
    // The load uses the same connection, and reports what is wrong with it.
    if (thrown instanceof QueryFailed) return '';
    throw thrown;
  });
  const [client = '', server = '', ...roles] = answer.split('\n');
  const major = Math.floor(Number(client) / 10_000);
  return {
    major: majorVersion(server),
    canRestrict: major >= 18 || Number(client) % 10_000 >= (RESTRICTS_SINCE[major] ?? Infinity),
    roles: new Set(roles.map((hex) => Buffer.from(hex, 'hex').toString('latin1'))),
  };
}
