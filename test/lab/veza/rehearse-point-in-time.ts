/**
 * Users were deleted. The database is restored to just before the deletion, from backups and from WAL that is not yet
 * in the kit.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesWith } from '../../support/secret-traces.ts';
import { typed, writeAnswers } from '../answers.ts';
import { ensurePackages } from '../packages.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { makeHistory, moveWalToStore, USERS_AT_MOMENT } from './history.ts';
import { faultsOfKeptCopy, writeLateRow } from './late-row.ts';
import { deleteUsers, endVeza, faults, startVeza, vezaOf, type Veza } from './veza.ts';
import { sandbox } from './sandbox.ts';

export function pointInTime(way: 'pgbackrest' | 'base-backup', variant: string): Rehearsal {
  return {
    runbook: 'veza-point-in-time',
    variant,
    units: ['cluster-dns'],
    programs: {
      kubectl: 'real',
      pgbackrest: 'real',
      pg_ctl: 'real',
      pg_dump: 'real',
      psql: 'real',
      tar: 'real',
      tee: 'real',
      rsync: 'real',
      postgres: 'real',
      sha256sum: 'real',
      install: 'real',
      dd: 'real',
      pg_restore: 'real',
    },
    async prepare(place) {
      ensurePackages(['rsync']);
      const veza = await startVeza(place);
      const { moment, outageAt } = makeHistory(veza);
      writeLateRow(veza);
      deleteUsers(veza);
      return {
        outageAt,
        params: {
          ...historyParams(veza),
          ...moveWalToStore(veza),
          restore_to: moment,
          users_min: String(USERS_AT_MOMENT),
        },
        system: sandbox(place),
        answers: writeAnswers(place, {
          decisions: { 'choose-way': way },
          confirmations: { 'damage-gone': { note: 'The deleted users are there.' } },
          point_of_no_return: typed('start-restore'),
        }),
      };
    },
    check: async (place) => [
      ...(await faults(place, USERS_AT_MOMENT)),
      ...passwordsIn(place),
      ...faultsOfKeptCopy(place),
    ],
    finish: endVeza,
  };
}

/** Returns the parameters that point to the kit's backup history. */
export function historyParams({ kit }: Veza): Record<string, string> {
  return {
    repository: join(kit, 'pgbackrest'),
    repo_config: join(kit, 'pgbackrest.conf'),
    base_backup: join(kit, 'base', 'base.tar.gz'),
    wal_archive: join(kit, 'wal'),
  };
}

/** Checks that the password does not appear in the files that the run wrote. The kit is excluded. */
function passwordsIn(place: RehearsalPlace): string[] {
  const { kit } = vezaOf(place);
  const password = readFileSync(join(kit, 'pg-password'), 'utf8').trim();
  return filesWith(place.dataDir, password)
    .filter((file) => !file.startsWith(`${kit}/`))
    .map((file) => `${file} holds the database's password`);
}
