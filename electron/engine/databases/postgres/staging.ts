import { scriptFile } from '../../base/shell/script-file.ts';
import { type ManualStaging, SELECT_DATABASE } from '../core/manual-staging.ts';

export const READ_SQL = scriptFile(new URL('./read-sql.sh', import.meta.url));

export const POSTGRES_STAGING: ManualStaging = {
  script: [SELECT_DATABASE, READ_SQL, scriptFile(new URL('./stage.sh', import.meta.url))].join('\n\n'),
  facts: ['form', 'encoding', 'main_owner', 'owners', 'databases', 'timescale', 'cron'],
  formats: { 'postgres-plain': ['sql'], 'postgres-custom': ['dump', 'pgdump'], 'postgres-dumpall': [] },
  clients: ['pg_restore', 'psql'],
  programs: [],
  countTables: 'SELECT count(*) FROM pg_stat_user_tables',
};
