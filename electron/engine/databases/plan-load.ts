/**
 * Defines the commands that load a staged backup into a target. Shared by the restore step, the `restore` command and
 * printed instructions.
 */
import type { StepAction } from '../../contract/step.ts';
import type { ManualStaging } from './core/manual-staging.ts';
import { POSTGRES_STAGING } from './postgres/staging.ts';
import { MYSQL_STAGING } from './mysql/staging.ts';
import { MONGODB_STAGING } from './mongodb/staging.ts';
import { SQLITE_STAGING } from './sqlite/staging.ts';
import { FOLDER_STAGING } from './folder/staging.ts';
import { intoFolder, intoSqlite } from './folder/load.ts';
import { intoMongoDb } from './mongodb/load.ts';
import { intoMysql } from './mysql/load.ts';
import { intoPostgres } from './postgres/load.ts';
import type { LoadTarget } from './core/load-target.ts';

const PLANS = {
  postgres: intoPostgres,
  mysql: intoMysql,
  mongodb: intoMongoDb,
  sqlite: intoSqlite,
  folder: intoFolder,
};

/** Pure function. Anything that is unknown until the backup is opened is expressed with templates and `only_if`. */
export const planLoad = (target: LoadTarget): StepAction[] => PLANS[target.into](target);

const STAGINGS = {
  postgres: POSTGRES_STAGING,
  mysql: MYSQL_STAGING,
  mongodb: MONGODB_STAGING,
  sqlite: SQLITE_STAGING,
  folder: FOLDER_STAGING,
};

export const manualStagingOf = (into: LoadTarget['into']): ManualStaging => STAGINGS[into];
