/** Drill 1: a dropped table is restored from the latest dump taken before the damage, while its application waits. */
import {
  akkoOf,
  DASHBOARDS,
  dropDashboards,
  dump,
  endAkko,
  NAMESPACE,
  sql,
  startAkko,
  startSuperset,
} from '../akko/akko.ts';
import { akkoSandbox } from '../akko/sandbox.ts';
import { typed, ticked, writeAnswers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';

/** Returns the extra databases that a restore has kept or left behind on the server. */
export function findOtherDatabases(place: RehearsalPlace, database: string): string[] {
  const names = sql(akkoOf(place), `SELECT datname FROM pg_database WHERE datname LIKE '${database}_%'`);
  return names.split('\n').filter((name) => name !== '');
}

export function writeDrillAnswers(place: RehearsalPlace): string {
  return writeAnswers(place, {
    confirmations: {
      'tell-users': { note: 'Told by phone.' },
      'tell-restored': { note: 'Told by phone.' },
      'note-number': { note: 'In the drill log.', checklist: ticked(3) },
    },
    approvals: { 'recreate-database': [{ by: 'Dora', credential_env: 'DORA' }] },
    point_of_no_return: typed('recreate-database'),
  });
}

export const rehearsal: Rehearsal = {
  runbook: 'akko-single-database',
  units: ['kubelet', 's3'],
  programs: { kubectl: 'real' },
  people: [{ name: 'Dora', roles: ['dba'], credentialEnv: 'DORA' }],
  async prepare(place) {
    const akko = await startAkko(place);
    await startSuperset(akko);
    const lastGood = await dump(akko, 'superset_metadata');
    const outageAt = dropDashboards(akko);
    // A backup job that runs after the damage produces a dump without the table. The runbook must skip that dump.
    await dump(akko, 'superset_metadata');
    return {
      system: akkoSandbox(place),
      outageAt,
      params: { last_good: lastGood, rows_min: String(DASHBOARDS) },
      answers: writeDrillAnswers(place),
    };
  },
  async check(place) {
    const rows = sql(akkoOf(place), 'SELECT count(*) FROM dashboards', 'superset_metadata');
    const ready = kubectl(place, [
      '--namespace',
      NAMESPACE,
      'get',
      'deployment',
      'akko-superset',
      '--output=jsonpath={.status.readyReplicas}',
    ]);
    const kept = findOtherDatabases(place, 'superset_metadata');
    return [
      ...(kept.length === 1 ? [] : ['the damaged database was not kept']),
      ...(rows === String(DASHBOARDS) ? [] : [`${rows} dashboards are back, not ${DASHBOARDS}`]),
      ...(ready === '1' ? [] : ['Superset is not ready']),
    ];
  },
  finish: endAkko,
};
