import { shellWord } from '../../../contract/quoting.ts';
import { TAR_ATTRIBUTE_OPTIONS, TAR_WITHOUT_STORAGE_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../core/manual-staging.ts';

const OPTIONS = [...TAR_ATTRIBUTE_OPTIONS, ...TAR_WITHOUT_STORAGE_ATTRIBUTES].map(shellWord);
const STAGE = scriptFile(new URL('./stage.sh', import.meta.url));

export const FOLDER_STAGING: ManualStaging = {
  script: `attribute_options=(${OPTIONS.join(' ')})\n${STAGE}`,
  facts: ['form', 'files', 'mode', 'main_owner', 'owners', 'attributes', 'acl_option', 'transfer', 'restored'],
  formats: { tar: ['tar', 'tgz'], zip: ['zip'], '7z': ['7z'] },
  clients: [],
  programs: [],
};
