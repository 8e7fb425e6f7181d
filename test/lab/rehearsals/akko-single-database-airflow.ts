/** Drill 1 for Airflow's database: the restored DAGs must not repeat what ran after the dump. Superset's pod stands in for the scheduler. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../integration/command-line.ts';
import { akkoOf, dump, sql, startAkko, startSuperset } from '../akko/akko.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { rehearsal as ofSuperset, writeDrillAnswers } from './akko-single-database.ts';

const DAGS = 12;

/** A rehearsal takes the database that the runbook names for it, so the name is changed in a copy. */
function copyForAirflow({ folder }: RehearsalPlace): string {
  cpSync(join(ROOT, 'runbooks', 'akko'), join(folder, 'akko'), { recursive: true });
  const file = join(folder, 'akko', 'akko-single-database.runbook.md');
  writeFileSync(file, readFileSync(file, 'utf8').replace('rehearsal: superset_metadata', 'rehearsal: airflow'));
  return file;
}

export const rehearsal: Rehearsal = {
  ...ofSuperset,
  variant: 'Airflow',
  async prepare(place) {
    const akko = await startAkko(place);
    await startSuperset(akko);
    sql(akko, 'CREATE DATABASE airflow');
    sql(
      akko,
      `CREATE TABLE dag AS SELECT g AS dag_id, false AS is_paused FROM generate_series(1, ${DAGS}) g`,
      'airflow',
    );
    await dump(akko, 'superset_metadata'); // for the readiness checks
    const lastGood = await dump(akko, 'airflow');
    sql(akko, 'DROP TABLE dag', 'airflow');
    return {
      outageAt: new Date().toISOString(),
      file: copyForAirflow(place),
      params: { last_good: lastGood, lost_table: 'public.dag', rows_min: String(DAGS) },
      answers: writeDrillAnswers(place),
    };
  },
  async check(place) {
    const paused = sql(akkoOf(place), 'SELECT count(*) FROM dag WHERE is_paused', 'airflow');
    return paused === String(DAGS) ? [] : [`${paused} of ${DAGS} DAGs are paused`];
  },
};
