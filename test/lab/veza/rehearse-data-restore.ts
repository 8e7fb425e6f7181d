/**
 * Data was corrupted after the latest dump. Runs the checklist, then either restores the dump or does a point-in-time
 * recovery.
 */
import { ticked, typed, writeAnswers, type Answers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { makeHistory, USERS_AT_MOMENT } from './history.ts';
import { faultsOfKeptCopy, writeLateRow } from './late-row.ts';
import { deleteUsers, dumpVeza, endVeza, faults, startVeza, USERS } from './veza.ts';
import { sandbox } from './sandbox.ts';

export function dataRestore(source: 'dump' | 'moment', variant: string): Rehearsal {
  const users = source === 'dump' ? USERS : USERS_AT_MOMENT;
  return {
    runbook: 'veza-data-restore',
    variant,
    units: ['cluster-dns'],
    programs: {
      kubectl: 'real',
      pgbackrest: 'real',
      pg_ctl: 'real',
      pg_dump: 'real',
      psql: 'real',
      jq: 'real',
      postgres: 'real',
      sha256sum: 'real',
      dd: 'real',
      pg_restore: 'real',
    },
    async prepare(place) {
      const veza = await startVeza(place);
      dumpVeza(veza);
      // A team that only has dumps has no repository.
      const moment = source === 'dump' ? new Date().toISOString() : makeHistory(veza).moment;
      writeLateRow(veza);
      return {
        outageAt: deleteUsers(veza),
        params: { damaged_since: moment, users_min: String(users) },
        system: sandbox(place),
        answers: writeAnswers(place, answers(source)),
      };
    },
    check: async (place) => [...(await faults(place, users)), ...faultsOfKeptCopy(place)],
    finish: endVeza,
  };
}

function answers(source: 'dump' | 'moment'): Answers {
  return {
    decisions: {
      'choose-source': source,
      'choose-dump': 'newest',
      'restore-moment/choose-way': 'pgbackrest',
      'longer-than-an-hour': 'no',
    },
    confirmations: {
      'affected-data': { note: 'Most users are gone, with what hangs on them.', checklist: ticked(4) },
      'incident-details': { note: 'A person deleted users.', checklist: ticked(4) },
      'right-runbook': { note: 'It fits.', checklist: ticked(3) },
      'restore-moment/damage-gone': { note: 'The deleted users are there.' },
      'damage-gone': { note: 'The users are back.' },
      'root-cause': { note: 'The lab deleted them.', checklist: ticked(3) },
    },
    point_of_no_return: typed('start-restore', 'restore-moment/start-restore'),
  };
}
