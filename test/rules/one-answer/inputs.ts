/** What can be wrong with the atlas. A new kind of fault is one more row. */
import type { Grade } from '../../../electron/contract/results.ts';
import type { AtlasOptions } from './atlas.ts';

/**
 * What a view answers.
 * - `backup`: is the latest backup sound?
 * - `service`: did the run bring the system back?
 * - `test`: does the run count as a passed test, and the system as ready?
 */
export type Question = 'backup' | 'service' | 'test';

export interface Input extends AtlasOptions {
  /** A shell script for the second night. */
  night: string;
  /** Only a comparison shows the fault, so a run knows it from the restore test before. */
  isTestedFirst?: true;
  /** What the operator does when the health check has failed. */
  answer?: 'override' | 'skip' | 'done';
  /** After the run, a person states how recent its data is. */
  isTimeStated?: true;
  /** The best answer that is true. For the other questions, every view must say `passed`. */
  atBest: Partial<Record<Question, Grade>>;
}

const FULL_BACKUP = 'rm snar; save_site 0; save_places 1';
const SOUND = `echo new >>site/maps/1.txt; sum_site; save_site 1; save_places 1`;
const ENCRYPT = 'for f in site/*/*; do openssl enc -aes-256-ctr -K 01 -iv 02 -in $f -out x 2>/dev/null; mv x $f; done';
const SITE_IS_DOWN = `${SOUND}; echo 'Bad gateway' | tee page.txt >sandbox-page.txt`;
const LOST_DATA = { backup: 'failed', service: 'failed', test: 'failed' } as const;
const FAILED_CHECK = { service: 'inconclusive', test: 'failed' } as const;
const NO_RESTORE = [{ id: 'load', kind: 'run', run: ['true'], budget: '1m', modes: { rehearsal: 'run' } }];

export const INPUTS: Readonly<Record<string, Input>> = {
  'nothing is wrong': { night: SOUND, atBest: {} },
  'a file is missing': { night: `rm site/maps/7.txt; ${FULL_BACKUP}`, atBest: LOST_DATA },
  'a folder is missing': {
    isMeasured: true,
    isTestedFirst: true,
    night: 'rm snar; save_site 0 --exclude tiles --exclude SHA256SUMS; save_places 1',
    atBest: LOST_DATA,
  },
  'an increment is missing': {
    night: `rm site/SHA256SUMS; echo new >>site/maps/1.txt; save_site 1; save_site 2; rm nas/site-level1.tar.gz; save_places 1`,
    atBest: LOST_DATA,
  },
  'the database is empty': { night: `sqlite3 places.db 'DROP TABLE places'; ${SOUND}`, atBest: LOST_DATA },
  'ransomware has encrypted the files': {
    isTestedFirst: true,
    night: `${ENCRYPT}; sum_site; save_site 1; save_places 1`,
    atBest: LOST_DATA,
  },
  'a failed health check is overridden': { night: SITE_IS_DOWN, answer: 'override', atBest: FAILED_CHECK },
  'a failed health check is skipped': { night: SITE_IS_DOWN, answer: 'skip', atBest: FAILED_CHECK },
  'a failed health check is completed manually': { night: SITE_IS_DOWN, answer: 'done', atBest: FAILED_CHECK },
  'a failed query is overridden': {
    healthCheck: { sql: 'SELECT max(id) FROM places', on: 'places', expect: { max: 200 } },
    night: `sqlite3 places.db 'INSERT INTO places VALUES (201, 1.5)'; ${SOUND}`,
    answer: 'override',
    atBest: FAILED_CHECK,
  },
  'the time of the data is only stated': {
    night: SOUND,
    restores: NO_RESTORE,
    isTimeStated: true,
    atBest: { test: 'inconclusive' },
  },
};
