/** Converts between configuration files and a tar archive for `tar -x -C /`. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';
import type { ConfigFile } from './source.ts';

const TAR_TYPES = { file: 'file', folder: 'directory', link: 'symlink' } as const;

export async function archiveOf(files: readonly ConfigFile[]): Promise<Buffer> {
  const tar = pack();
  for (const { path, kind, uid, gid, mode, content } of files) {
    const header = { name: path.slice(1), type: TAR_TYPES[kind], uid, gid, mode };
    if (kind === 'file') tar.entry(header, Buffer.from(content));
    else tar.entry({ ...header, linkname: Buffer.from(content).toString('utf8') });
  }
  tar.finalize();
  return buffer(tar);
}

export async function filesOfArchive(archive: Buffer): Promise<ConfigFile[]> {
  const tar = extract();
  Readable.from([archive]).pipe(tar);
  const files: ConfigFile[] = [];
  for await (const entry of tar) {
    const { name, type, uid = 0, gid = 0, mode = 0o600, linkname } = entry.header;
    const bytes = await buffer(entry);
    const kind = type === 'directory' ? 'folder' : type === 'symlink' ? 'link' : 'file';
    files.push({
      path: `/${name}`,
      kind,
      uid,
      gid,
      mode,
      content: kind === 'link' ? Buffer.from(linkname ?? '') : bytes,
    });
  }
  return files;
}
