/**
 * Lists the database servers that known backups require and whether they are installed, for the kit overview. Spawns no
 * processes.
 */
import type { KitRow } from '../../../contract/kit.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type AddedImage, listPostgresImages, readAddedImage } from '../../backups/servers/added-images.ts';
import { listAddedServers } from '../../backups/servers/added-servers.ts';
import { mariaDbAdvice, mongoDbAdvice, postgresAdvice } from '../../backups/servers/install-advice.ts';
import { findMySqlFor, requireMariaDb } from '../../databases/mysql/server/find-mariadb.ts';
import { findMongoDb } from '../../databases/mongodb/server/temp-mongodb.ts';
import { findImagesForDump, findPostgresForDump } from '../../databases/postgres/server/find-postgres.ts';
import { tempServerLimit } from '../../backups/core/system-limits.ts';
import { describeError } from '../../../contract/errors.ts';
import { SERVER_NAMES, seriesOf, SERVERS } from '../../backups/servers/pinned-builds.ts';
import type { ProbeContext } from './probe.ts';
import { factsOf } from '../../../contract/backup-facts.ts';

type Laptop = Pick<ProbeContext, 'env' | 'dataDir'>;
type Availability = Pick<KitRow, 'state' | 'found'>;

/** The latest result of a restore test or check. */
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
  for (const { major } of listPostgresImages(laptop.dataDir)) needs.set(`PostgreSQL ${major}`, []);
  for (const backup of backups) {
    const server = factsOf(backup.evidence).dumped_from;
    if (server !== undefined) needs.set(server, [...(needs.get(server) ?? []), backup]);
  }
  return [...needs.keys()].toSorted().map((what) => {
    const users = needs.get(what) ?? [];
    const [name = '', series] = what.split(' ');
    const { state, found } =
      judgeSystem(name) ??
      judgeProductionImages(users) ??
      (name === 'PostgreSQL' ? judgePostgres(series, users, laptop) : judgeOther(name, series, laptop));
    const names = [...new Set(users.map((one) => one.name))].join(', ');
    const need = names === '' ? 'Not required by any known backup.' : `Required for ${names}.`;
    return { what, state, found: `${need} ${found}`, verified_at: null, good_until: null };
  });
}

function judgeSystem(name: string): Availability | null {
  const limit = tempServerLimit(name);
  return limit === null ? null : { state: 'unknown', found: describeError(limit) };
}

function judgeProductionImages(users: readonly KnownBackup[]): Availability | null {
  const images = users.flatMap(({ evidence }) => factsOf(evidence).server_image ?? []);
  if (images.length === 0 || images.length < users.length) return null;
  const names = [...new Set(images)].join(', ');
  return { state: 'measured', found: `Uses production's image ${names}, which requires Docker or Podman.` };
}

function judgeImages(images: readonly AddedImage[]): Availability {
  return {
    state: 'said',
    found: images.map(({ image }) => `Image ${image} was added. Its container engine must be running.`).join(' '),
  };
}

function judgePostgres(series: string | undefined, users: readonly KnownBackup[], laptop: Laptop): Availability {
  const major = series === undefined ? undefined : Number(series);
  // A physical backup requires the same major version and cannot be started in an added image.
  const hasFiles = users.some(({ evidence }) => ['stanza', 'wal_max', 'data_files'].some((key) => key in evidence));
  const isExact = hasFiles || users.some(({ evidence }) => factsOf(evidence).reason === 'version');
  const images = findImagesForDump(laptop, major).filter((image) =>
    isExact ? image.major === major : image.major >= (major ?? 0),
  );
  if (!hasFiles && images.length > 0) return judgeImages(images);
  const here = findPostgresForDump(laptop.env, major)?.major;
  if (here !== undefined && (major ?? here) === here) return { state: 'measured', found: 'Installed on this laptop.' };
  if (!isExact && (here ?? 0) > (major ?? 0))
    return { state: 'measured', found: `PostgreSQL ${here} is installed and is used instead.` };
  return { state: 'unknown', found: `Not installed. ${postgresAdvice(major, isExact ? 'exact' : 'or-newer')}` };
}

function judgeOther(name: string, series: string | undefined, { env, dataDir }: Laptop): Availability {
  const mysql = name === 'MySQL' ? findMySqlFor(series ?? null, { env, dataDir }) : null;
  if (mysql !== null) return { state: 'measured', found: `Uses the added MySQL ${mysql.version}.` };
  const isMongo = name === 'MongoDB';
  const added = readAddedImage(dataDir, isMongo ? 'mongodb' : 'mariadb');
  if (added !== null) return judgeImages([added]);
  if ((isMongo ? findMongoDb(env) : attempt(() => requireMariaDb(env))) !== null)
    return {
      state: 'measured',
      found: `Uses the installed ${isMongo ? name : 'MariaDB'}, which may be a different version.`,
    };
  return { state: 'unknown', found: `Not installed. ${isMongo ? mongoDbAdvice() : mariaDbAdvice()}` };
}
