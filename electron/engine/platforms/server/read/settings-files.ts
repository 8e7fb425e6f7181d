/** Reads the settings that a snapshot lists one by one. */
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import type { TextFile } from '../../../snapshots/sources/certificates.ts';
import type { ArchivePiece } from '../../../backups/formats/tar/tar-members.ts';
import type { ConfigFile, PlannedFile } from '../../../snapshots/store/source.ts';

const MAX_HOPS = 8;

/** `plain` has the paths of those without an ACL or attributes. The others are also stored in a layer, which keeps these. */
export async function readSettingsFiles(
  archive: AsyncIterable<ArchivePiece>,
  wanted: readonly PlannedFile[],
): Promise<{ files: ConfigFile[]; plain: Set<string> }> {
  const contents = new Map<ArchivePiece['member'], Buffer[]>();
  let total = 0;
  for await (const { member, bytes, isHeader } of archive) {
    total += bytes.length;
    if (total > SNAPSHOT_LIMITS.fileBytes)
      throw new EngineError('bad', 'The settings grew while they were read.', { hint: 'Try again.' });
    if (isHeader) contents.set(member, []);
    else contents.get(member)?.push(Buffer.from(bytes));
  }
  const paths = new Set(wanted.map(({ path }) => path));
  const files: ConfigFile[] = [];
  const plain = new Set<string>();
  for (const [{ name, type, owner, target, rawTarget, size, records }, chunks] of contents) {
    const path = name.slice(1);
    if (!paths.delete(path) || owner === undefined || rawTarget !== undefined) continue;
    const content = type === 'symlink' ? Buffer.from(target) : Buffer.concat(chunks, size);
    files.push({ path, kind: type === 'symlink' ? 'link' : 'file', ...owner, content });
    if (![...(records?.keys() ?? [])].some((key) => key.startsWith('SCHILY.'))) plain.add(path);
  }
  return { files, plain };
}

/** A link counts as a file with the content of its target. */
export function listTexts(files: readonly ConfigFile[]): TextFile[] {
  const byPath = new Map(files.map((file) => [file.path, file]));
  return files.flatMap(({ path }) => {
    let file = byPath.get(path);
    for (let hops = 0; file?.kind === 'link' && hops < MAX_HOPS; hops += 1)
      file = byPath.get(posix.resolve(file.path, '..', Buffer.from(file.content).toString()));
    if (file?.kind !== 'file' || file.content.includes(0)) return [];
    return [{ path, text: Buffer.from(file.content).toString(), inData: null }];
  });
}
