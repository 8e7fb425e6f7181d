/** restic and Borg restore the ids in an ACL as they are, but an account can have another id on a rebuilt host. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ReceiverCommand } from '../core/data-receiver.ts';

export const TRANSLATE_IDS = scriptFile(new URL('./translate-ids.pl', import.meta.url));

/** It must run only once on a folder. */
export function translateAcls(folder: string, ids: StageRequest['new_ids']): ReceiverCommand {
  return {
    title: 'Translate the ids in the ACLs',
    script: 'program=$1; shift; exec perl -e "$program" -- "$(uname -m)" "$@"',
    args: [TRANSLATE_IDS, folder, ids?.users ?? '', ids?.groups ?? ''],
  };
}
