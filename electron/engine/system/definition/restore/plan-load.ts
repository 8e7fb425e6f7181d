/**
 * Defines the commands that load a staged backup into a target. Shared by the restore step, the `restore` command and
 * printed instructions.
 */
import type { StepAction } from '../../../../contract/step.ts';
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

/** Pure function. Anything that is unknown until the backup is opened is expressed with templates and `only_if`. */
export const planLoad = (target: LoadTarget): StepAction[] => PLANS[target.into](target);
