/** The one definition of the commands that load a staged backup into a target. The step, the `restore` command and printed commands all use it. */
import type { StepAction } from '../../../../../contract/step.ts';
import { intoFolder, intoSqlite } from './into-files.ts';
import { intoMongoDb } from './into-mongodb.ts';
import { intoMysql } from './into-mysql.ts';
import { intoPostgres } from './into-postgres.ts';
import type { LoadTarget } from './load-target.ts';

const PLANS = {
  postgres: intoPostgres,
  mysql: intoMysql,
  mongodb: intoMongoDb,
  sqlite: intoSqlite,
  folder: intoFolder,
};

/** Pure. What is known only once the backup has been opened appears as templates and as `only_if`. */
export const planLoad = (target: LoadTarget): StepAction[] => PLANS[target.into](target);
