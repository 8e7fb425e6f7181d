import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

export const SQLITE_STAGING: ManualStaging = {
  script: scriptFile(new URL('./stage.sh', import.meta.url)),
  facts: ['staged_sha256'],
  formats: { sqlite: ['sqlite', 'sqlite3', 'db'], 'sqlite-text': ['sql'] },
  clients: [],
  programs: ['sqlite3'],
};
