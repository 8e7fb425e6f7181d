import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

export const MONGODB_STAGING: ManualStaging = {
  script: scriptFile(new URL('./stage.sh', import.meta.url)),
  facts: ['form', 'databases'],
  formats: { mongodump: [] },
  clients: ['sh'],
  programs: [],
  summary: String.raw`s/.*[^0-9]([0-9]+) document.s. restored successfully\. ([0-9]+) document.*/\1 restored, \2 failed/p`,
};
