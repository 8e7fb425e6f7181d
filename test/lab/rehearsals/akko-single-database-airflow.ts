/**
 * Drill 1 for Airflow's database. The restored DAGs must not rerun tasks that ran after the dump. Superset's pod stands
 * in for the scheduler.
 */
import { akkoOf, dump, sql, startAkko, startSuperset } from '../akko/akko.ts';
import { akkoSandbox } from '../akko/sandbox.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { findOtherDatabases, rehearsal as ofSuperset, writeDrillAnswers } from './akko-single-database.ts';

const DAGS = 12;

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
    const lastGood = await dump(akko, 'airflow');
    sql(akko, 'DROP TABLE dag', 'airflow');
    return {
      outageAt: new Date().toISOString(),
      system: akkoSandbox(place),
      params: {
        last_good: lastGood,
        database: 'airflow',
        lost_table: 'public.dag',
        rows_min: String(DAGS),
        keep_damaged: 'false',
      },
      answers: writeDrillAnswers(place),
    };
  },
  async check(place) {
    const paused = sql(akkoOf(place), 'SELECT count(*) FROM dag WHERE is_paused', 'airflow');
    return [
      ...(paused === String(DAGS) ? [] : [`${paused} of ${DAGS} DAGs are paused`]),
      ...findOtherDatabases(place, 'airflow').map((name) => `${name} was kept, although keep_damaged is false`),
    ];
  },
};
