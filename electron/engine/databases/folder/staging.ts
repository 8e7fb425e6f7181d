import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

export const FOLDER_STAGING: ManualStaging = {
  script: scriptFile(new URL('./stage.sh', import.meta.url)),
  facts: ['form', 'files', 'mode', 'main_owner', 'owners', 'attributes', 'acl_option', 'transfer'],
  formats: { tar: ['tar', 'tgz'], zip: ['zip'], '7z': ['7z'] },
  clients: [],
  programs: [],
};
