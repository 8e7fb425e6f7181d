/** The property that a rebuilt Gitea differs from production exactly while one thing, chosen at random, is spoiled. */
import { expect } from 'vitest';
import { describeDifference, isOpenDifference } from '../../../electron/contract/production-comparison.ts';
import { type Clock, systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { PATIENCE } from '../../../electron/engine/comparison/settling.ts';
import { isLongRun } from '../property-seed.ts';
import { seededRandom } from '../record/random.ts';
import { steppedClock } from '../stepped-clock.ts';
import type { CompareAgain } from './compare-again.ts';
import type { Host } from './host.ts';
import { GITEA } from './projects/gitea.ts';

/** Each script runs in the project's folder, with the victim in $V. */
interface Spoiler {
  /** Prints the possible victims, one on each line. */
  list: string;
  spoil: string;
  undo: string;
  /** A difference starts with this, and names the victim. */
  row: RegExp;
  /** No service has to recover from it, so a later comparison can confirm that it was undone. */
  isUndoneAtOnce?: true;
}

const PRELUDE = `cd ${GITEA.folder}
  sql() { docker exec gitea-db-1 psql -U gitea -At -v ON_ERROR_STOP=1 "$@"; }
  container() { docker ps --all --quiet --filter "label=com.docker.compose.service=$V"; }
  recreate() { docker compose -f docker-compose.yml -f compose.blackstart.yaml "$@" up --detach --no-deps --no-build --timeout 0 proxy; }`;

/** Gitea rewrites its other folders, and a folder with only one subfolder may be named in place of that. */
const USER_DATA = `cd gitea; find * -type f | grep -E '(repositories|attachments|avatars)/'`;
const FOLDERS = `${USER_DATA} | xargs dirname | sort -u | while read -r one; do
  [ "$(find "$one/.." -type f | wc -l)" = "$(find "$one" -type f | wc -l)" ] || echo "$one"; done`;

const SPOILERS: Record<string, Spoiler> = {
  folder: {
    list: FOLDERS,
    spoil: 'mv "gitea/$V" aside',
    undo: 'mv aside "gitea/$V"',
    row: /^Folder .*Missing/u,
    isUndoneAtOnce: true,
  },
  owner: {
    list: `${USER_DATA} | while read -r one; do echo "$one"; dirname "$one"; done`,
    spoil: 'chown 4321 "gitea/$V"',
    undo: 'chown --reference="$(dirname "gitea/$V")" "gitea/$V"',
    row: /^Owners .*4321/u,
    isUndoneAtOnce: true,
  },
  table: {
    list: `sql -c "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"`,
    spoil: String.raw`sql -c "ALTER TABLE \"$V\" SET SCHEMA information_schema"`,
    undo: String.raw`sql -c "ALTER TABLE information_schema.\"$V\" SET SCHEMA public"`,
    row: /^Table .*Missing/u,
    isUndoneAtOnce: true,
  },
  setting: {
    list: `sql -c "SELECT name FROM pg_settings WHERE sourcefile ~ 'auto.conf' AND name ~ 'timeout'"`,
    spoil: `sql -c "ALTER SYSTEM RESET $V" -c 'SELECT pg_reload_conf()'`,
    undo: `sql -c "ALTER SYSTEM SET $V = '9min'" -c 'SELECT pg_reload_conf()'`,
    row: /^Setting /u,
    isUndoneAtOnce: true,
  },
  database: {
    list: 'echo gitea',
    spoil: `sql postgres -c "ALTER DATABASE $V ALLOW_CONNECTIONS false" \
      -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '$V'" -c "ALTER DATABASE $V RENAME TO aside"`,
    undo: 'sql postgres -c "ALTER DATABASE aside RENAME TO $V" -c "ALTER DATABASE $V ALLOW_CONNECTIONS true"',
    row: /^Database .*Missing/u,
  },
  // The proxy restarts fastest. Its mount gets a copy, so that nothing else differs.
  mount: {
    list: `docker inspect --format '{{range .Mounts}}{{println .Destination}}{{end}}' gitea-proxy-1`,
    spoil: `docker cp "gitea-proxy-1:$V" aside
      echo "services: { proxy: { volumes: ['./aside:$V:ro'] } }" >aside.yaml; recreate -f aside.yaml`,
    undo: 'recreate; rm -r aside aside.yaml',
    row: /^Mount /u,
  },
  service: {
    list: `docker ps --format '{{.Label "com.docker.compose.service"}}'`,
    spoil: 'docker stop --time 2 "$(container)"',
    undo: 'docker start "$(container)"',
    row: /^Service .*Exited/u,
  },
};

/** By default, the tests in `test/engine/comparison/` find these losses in real folders and databases, without a host. */
const ONLY_IN_LONG_RUN = ['owner', 'setting', 'database'];

/** Gives production settings that a rebuild can lose. */
export async function tuneGitea(production: Host): Promise<void> {
  await production.run(`${PRELUDE}
    for V in statement_timeout lock_timeout idle_in_transaction_session_timeout; do ${SPOILERS['setting']?.undo}; done`);
}

/** A spoiled system does not recover, so the first pause uses up all waiting time. */
function impatientClock(): Clock {
  const clock = steppedClock(Date.now());
  return { ...clock, sleep: async () => clock.suspend(PATIENCE.total * 1000) };
}

export async function expectEachLossNamed(rebuilt: Host, compare: CompareAgain): Promise<void> {
  const random = seededRandom(isLongRun ? undefined : 1);
  const run = (script: string, victim = ''): Promise<string> => rebuilt.run(`${PRELUDE}\nV='${victim}'\n${script}`);
  const rounds = Array.from({ length: isLongRun ? 6 : 1 }, () => Object.entries(SPOILERS)).flat();
  for (const [kind, { list, spoil, undo, row, isUndoneAtOnce }] of rounds) {
    const victims = (await run(list)).split('\n').filter(Boolean).toSorted();
    const victim = victims[random.below(victims.length)] ?? expect.fail(`no ${kind} to spoil`);
    if (!isLongRun && ONLY_IN_LONG_RUN.includes(kind)) continue;
    const label = `${kind} ${victim} (seed ${random.seed})`;
    await run(spoil, victim);
    const { rows } = await compare(impatientClock());
    const named = rows
      .filter(isOpenDifference)
      .map(describeDifference)
      .filter((text) => row.test(text));
    const findings = rows.filter(({ result }) => result !== 'matches');
    expect.soft(named.join('\n'), `${label}: ${JSON.stringify(findings)}`).toContain(victim);
    await run(undo, victim);
    if (isUndoneAtOnce && !isLongRun) continue;
    const intact = await compare(systemClock());
    expect.soft([...intact.rows.filter(isOpenDifference), ...intact.uncompared], `after ${label}`).toEqual([]);
  }
}
