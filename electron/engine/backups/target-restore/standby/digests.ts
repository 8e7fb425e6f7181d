/** The shell function `digests`, which records and checks the digests of a standby's files. */
import { formatAssignments } from '../../../base/shell/assignments.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';

const DIGESTS = scriptFile(new URL('./digests.pl', import.meta.url));

export const withDigests = (script: string): string =>
  [...formatAssignments({ DIGESTS }), 'digests() { perl -e "$DIGESTS" -- "$@"; }', script].join('\n');
