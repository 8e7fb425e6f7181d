import { scriptFile } from '../../base/shell/script-file.ts';

/** The kit's script that recovers a physical backup with standard tools. */
export const PHYSICAL_BACKUP_SCRIPT = {
  name: 'physical-backup.sh',
  text: scriptFile(new URL('./physical-backup.sh', import.meta.url)),
};
