/** Lists a restore point's files. Of a repository, only /etc is read for that. */
import { EngineError } from '../../../contract/errors.ts';
import { FILES } from '../../backups/contents/content.ts';
import { PackedList } from '../../backups/core/packed-list.ts';
import { FILE_PACKING, type FileList } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { listWholeBackup, type RestoredFile } from '../../backups/core/restored-files.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { judgeNode } from '../../restore/judge/judge-node.ts';
import { openForRestore } from '../../restore/open/open-for-restore.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { restoreToSandbox, type RootRequest } from '../lost-server/restore-root.ts';
import type { BackupListing } from './newer-files.ts';

const SETTINGS = 'etc';

/** @throws EngineError `bad` if the backup cannot be read */
async function listFiles(spec: BackupSpec, given: BackupContext): Promise<FileList> {
  const withoutSettings = new AbortController();
  const context: BackupContext = {
    ...given,
    passwordSecret: spec.cipher?.secret ?? given.passwordSecret,
    signal: AbortSignal.any([given.signal, withoutSettings.signal]),
  };
  const onListed = (names: Iterable<string>): void => {
    if (!Iterator.from(names).some((name) => name.startsWith(`${SETTINGS}/`))) withoutSettings.abort();
  };
  let files: FileList | undefined;
  const opening = { spec: { ...spec, level: 'restored' }, context, isPart: false, enclosure: undefined } as const;
  const node = await openForRestore(
    { ...opening, only: SETTINGS, paths: [SETTINGS], onListed },
    async ({ restored }) => {
      files = restored?.files && listWholeBackup(restored.files);
    },
  );
  if (withoutSettings.signal.aborted) return [];
  if (files === undefined) throw new EngineError('bad', judgeNode(node, { isCheck: true }).summary);
  return files;
}

/** Returns null if the backup has no /etc at its top. */
export function listBackup(folder: DataFolder, request: RootRequest): Promise<BackupListing | null> {
  return restoreToSandbox(folder, request, SETTINGS, async (spec, context) => {
    if (FORMATS[spec.engine].content !== FILES) return null;
    const files = await withStoredCredentials(spec, context, (withKeys) => listFiles(spec, withKeys));
    const settings: RestoredFile[] = [];
    const others = new PackedList(FILE_PACKING);
    for (const { name, size, mtimeMs } of files)
      (name.startsWith(`${SETTINGS}/`) ? settings : others).push({ name: `/${name}`, size, mtimeMs });
    return settings.length === 0 ? null : { settings, others };
  });
}
