/** Prints the age of this laptop's kits, and the command that each one needs. */
import { SHARE_SNAPSHOT_KEY } from '../contract/setup-commands.ts';
import { isKitCurrent, type KitStatus, needsAttention } from '../contract/kit.ts';
import type { Session } from './session.ts';

export function printKitStatus({ terminal, command }: Pick<Session, 'terminal' | 'command'>, status?: KitStatus): void {
  const { packed, imported } = status ?? {};
  if (imported != null) {
    terminal.line('', needsAttention(imported) ? terminal.paint('amber', imported.summary) : imported.summary);
    if (imported.changes !== undefined) terminal.line(`  ${command(['kit', 'pack', 'FOLDER_ON_DRIVE'])}`);
  }
  if (packed == null) return;
  const folder = packed.is_on_laptop ? 'FOLDER_ON_DRIVE' : packed.folder;
  const backups = packed.lacks_backups.length === 0 ? [] : ['--with-backups', ...packed.lacks_backups];
  terminal.line('', isKitCurrent(packed) ? packed.summary : terminal.paint('amber', packed.summary));
  if (packed.changes.length === 0 && packed.lacks_key_shares) terminal.line(`  ${command(SHARE_SNAPSHOT_KEY)}`);
  else if (!isKitCurrent(packed)) terminal.line(`  ${command(['kit', 'pack', folder, ...backups])}`);
}
