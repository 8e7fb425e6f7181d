/** Selects the pass for each form of PostgreSQL dump. */
import { type BackupInput, folderOfInput } from '../../core/backup-input.ts';
import type { BackupContext } from '../../core/context.ts';
import { drain, type PassOpener } from '../dump-pass.ts';
import { archivePass } from './archive-pass.ts';
import type { DumpScope } from './inspect-dump.ts';
import { openOrFail } from './open-dump.ts';
import { convertFolder, withDump } from './pg-restore-fallback.ts';
import { sqlPass } from './sql-pass.ts';

export function withPasses<T>(
  input: BackupInput,
  scope: DumpScope,
  context: BackupContext,
  work: (open: PassOpener) => Promise<T>,
): Promise<T> {
  return withDump(input, context, (open) =>
    work(async (selection) => {
      const read: Buffer[] = [];
      const opened = await openOrFail(() => open({ onArchiveBytes: (bytes) => read.push(bytes) }));
      if ('notes' in opened) return sqlPass(opened, scope, selection);
      const pass = archivePass(opened, read, selection);
      const folder = folderOfInput(input);
      if (folder === null || selection.kind === 'none') return pass;
      // A directory cannot be piped, so pg_restore converts it. It overlooks missing data, so it comes second.
      await drain(pass.data);
      return { ...sqlPass(convertFolder(folder, context), scope, selection), inspection: () => pass.inspection() };
    }),
  );
}
