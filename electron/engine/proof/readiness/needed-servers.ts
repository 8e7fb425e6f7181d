/** For the kit board: which database servers the known backups need, and whether this laptop has them. Starts no program. */
import type { KitRow } from '../../../contract/kit.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { readAddedImage } from '../servers/added-images.ts';
import { listAddedServers } from '../servers/added-servers.ts';
import { mariaDbAdvice, mongoDbAdvice, postgresAdvice } from '../servers/install-advice.ts';
import { findMySqlFor, requireMariaDb } from '../backup/contents/mariadb/find-mariadb.ts';
import { findMongoDb } from '../backup/contents/mongodb/scratch-mongodb.ts';
import { findPostgresForDump } from '../backup/contents/postgres/find-postgres.ts';
import type { ProbeContext } from '../examine/probe.ts';
import { scratchServerLimit } from '../examine/system-limits.ts';
import { describeError } from '../../../contract/errors.ts';
import { SERVER_NAMES, seriesOf, SERVERS } from '../servers/pinned-builds.ts';

type Laptop = Pick<ProbeContext, 'env' | 'dataDir'>;
type Availability = Pick<KitRow, 'state' | 'found'>;

/** The last result of a proof or a check. */
export interface KnownBackup {
  name: string;
  evidence: Evidence;
}

export function listNeededServers(backups: readonly KnownBackup[], laptop: Laptop): KitRow[] {
  const needs = new Map<string, KnownBackup[]>(
    SERVER_NAMES.flatMap((name) =>
      listAddedServers(laptop.dataDir, name).map(({ version }) => [
        `${SERVERS[name].title} ${seriesOf(name, version)}`,
        [],
      ]),
    ),
  );
  for (const backup of backups) {
    const server = backup.evidence['dumped_from'];
    if (typeof server === 'string') needs.set(server, [...(needs.get(server) ?? []), backup]);
  }
  return [...needs.keys()].toSorted().map((what) => {
    const users = needs.get(what) ?? [];
    const [name = '', series] = what.split(' ');
    const isExact = users.some(({ evidence }) => evidence['reason'] === 'version' || 'stanza' in evidence);
    const { state, found } =
      judgeSystem(name) ??
      (name === 'PostgreSQL' ? judgePostgres(series, isExact, laptop) : judgeOther(name, series, laptop));
    const names = [...new Set(users.map((one) => one.name))].join(', ');
    const need = names === '' ? 'No known backup needs it.' : `Needed for ${names}.`;
    return { what, state, found: `${need} ${found}`, verified_at: null, good_until: null };
  });
}

function judgeSystem(name: string): Availability | null {
  const limit = scratchServerLimit(name);
  return limit === null ? null : { state: 'unknown', found: describeError(limit) };
}

/** @param isExact another version refused the dump, or the backup is a copy of the server's files */
function judgePostgres(series: string | undefined, isExact: boolean, { env }: Laptop): Availability {
  const major = series === undefined ? undefined : Number(series);
  const here = findPostgresForDump(env, major)?.major;
  if (here !== undefined && (major ?? here) === here) return { state: 'measured', found: 'It is on this laptop.' };
  if (!isExact && (here ?? 0) > (major ?? 0))
    return { state: 'measured', found: `PostgreSQL ${here} is on this laptop and is used in its place.` };
  return { state: 'unknown', found: `It is missing. ${postgresAdvice(major, isExact ? 'exact' : 'or-newer')}` };
}

function judgeOther(name: string, series: string | undefined, { env, dataDir }: Laptop): Availability {
  const mysql = name === 'MySQL' ? findMySqlFor(series ?? null, { env, dataDir }) : null;
  if (mysql !== null) return { state: 'measured', found: `The added MySQL ${mysql.version} is used.` };
  const isMongo = name === 'MongoDB';
  const added = readAddedImage(dataDir, isMongo ? 'mongodb' : 'mariadb');
  if (added !== null) return { state: 'said', found: `The image ${added.image} was added; its engine must run.` };
  if ((isMongo ? findMongoDb(env) : attempt(() => requireMariaDb(env))) !== null)
    return { state: 'measured', found: `The installed ${isMongo ? name : 'MariaDB'} is used; its version may differ.` };
  return { state: 'unknown', found: `It is missing. ${isMongo ? mongoDbAdvice() : mariaDbAdvice()}` };
}
