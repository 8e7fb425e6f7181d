/** The request for a page of the live site while a system is added. A forced command does not have it. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { Subject } from './read-script.ts';

export const PAGE_BYTES = 1_000_000;
/** The certificate has a check of its own, and no credential is sent. */
export const PAGE_OPTIONS = [
  '--disable',
  '--silent',
  '--include',
  '--insecure',
  '--globoff',
  '--proto',
  '=http,https',
  '--connect-timeout',
  '5',
  '--max-time',
  '30',
];

export const PAGE_REQUEST: Subject = {
  verbs: scriptFile(new URL('./page-verb.sh', import.meta.url)),
  variables: {
    page_bytes: String(PAGE_BYTES),
    page_options: PAGE_OPTIONS.join(' '),
  },
};
