import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

export const SQLITE_STAGING: ManualStaging = {
  script: scriptFile(new URL('./stage.sh', import.meta.url)),
  facts: ['staged_sha256'],
  formats: { sqlite: ['sqlite', 'sqlite3', 'db'], 'sqlite-text': ['sql'] },
  clients: [],
  programs: ['sqlite3'],
  withoutKit:
    "move the database and its -wal, -shm and -journal files aside, run “sqlite3 BACKUP '.backup DATABASE'” or, for SQL, “sqlite3 -bail DATABASE < BACKUP”, and set the owner",
};
