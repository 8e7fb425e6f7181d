/** The first action of a restore that must not overwrite existing data. */
import type { StepAction } from '../../../contract/step.ts';

export const NOTHING_REPLACED = 'Check that no data would be overwritten';

/** @param count A command that prints the number of conflicting objects. */
export const requireEmpty = (title: string, count: string[]): StepAction => ({
  title: NOTHING_REPLACED,
  run: count,
  verify: [{ title, number: { equals: 0 } }],
});

/** Queries that return 0 on a new server. */
export const COUNT_ON_SERVER = {
  postgres:
    "SELECT count(*) + (SELECT count(*) FROM pg_stat_user_tables) FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'",
  mysql:
    "SELECT count(*) FROM information_schema.tables WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')",
};
