import { scriptFile } from '../../base/shell/script-file.ts';
import { type ManualStaging, SELECT_DATABASE } from '../core/manual-staging.ts';

export const READ_DUMP = scriptFile(new URL('./read-dump.sh', import.meta.url));

export const MYSQL_STAGING: ManualStaging = {
  script: [SELECT_DATABASE, READ_DUMP, scriptFile(new URL('./stage.sh', import.meta.url))].join('\n\n'),
  facts: ['form', 'owners', 'databases'],
  formats: { mysqldump: ['sql'] },
  clients: [],
  programs: [],
  countTables: 'SELECT count(*) FROM information_schema.tables WHERE table_schema = database()',
};
