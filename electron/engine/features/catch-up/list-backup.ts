/** Lists a restore point's files. Only those in /etc are restored for that, into a temporary folder. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { FILES } from '../../backups/contents/content.ts';
import type { OpenedContent } from '../../backups/core/context.ts';
import { listWholeBackup, type RestoredFile } from '../../backups/core/restored-files.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { restoreToSandbox, type RootRequest, stagePart } from '../lost-server/restore-root.ts';
import type { BackupListing } from './newer-files.ts';

const SETTINGS = 'etc';

/** Returns null if the backup has no /etc at its top. */
export function listBackup(folder: DataFolder, request: RootRequest): Promise<BackupListing | null> {
  return restoreToSandbox(folder, request, SETTINGS, async (spec, context) => {
    if (FORMATS[spec.engine].content !== FILES) return null;
    let files: readonly RestoredFile[] | undefined;
    const onOpened = async ({ origin, restored }: OpenedContent): Promise<void> => {
      if (origin.depth === 0 && restored?.files !== undefined) files = listWholeBackup(restored.files);
    };
    const target = { kind: 'folder', at: join(context.scratchDir, SETTINGS) } as const;
    const order = { target, only: SETTINGS, database: undefined, takesOwners: () => false };
    await stagePart(request, spec, order, { ...context, onOpened }).catch((thrown: unknown) => {
      // Nothing is staged of a backup without settings.
      if (!(thrown instanceof EngineError) || files === undefined) throw thrown;
    });
    const all = (files ?? []).map((file) => ({ ...file, name: `/${file.name}` }));
    const { settings, others = [] } = Object.groupBy(all, ({ name }) =>
      name.startsWith('/etc/') ? 'settings' : 'others',
    );
    return settings === undefined ? null : { settings, others };
  });
}
