/** How the printed steps stage a snapshot. */
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

export const REDIS_STAGING: ManualStaging = {
  script: scriptFile(new URL('./stage.sh', import.meta.url)),
  facts: [],
  formats: { redis: ['rdb'] },
  clients: [],
  programs: [],
};
