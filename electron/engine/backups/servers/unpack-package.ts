/**
 * A `.conda` package is a zip of two zstd tar archives. `info-…` lists the files that contain the placeholder, and
 * `pkg-…` contains the files.
 */
import { buffer } from 'node:stream/consumers';
import { zstdDecompressSync } from 'node:zlib';
import { extract, type Header } from 'tar-stream';
import { fromBufferPromise } from 'yauzl';
import { z } from 'zod';
import { replacePlaceholder } from './relocate.ts';
import { writeMember } from './write-member.ts';

const PackagePaths = z.object({
  paths: z.array(
    z.object({ _path: z.string(), file_mode: z.string().optional(), prefix_placeholder: z.string().optional() }),
  ),
});

export interface UnpackTarget {
  into: string;
  /** The final installation path. */
  prefix: string;
  isWanted(path: string): boolean;
}

/** @param bytes A package that matches its pinned digest. Its paths are trusted, just like its binaries. */
export async function unpackPackage(bytes: Buffer, target: UnpackTarget): Promise<void> {
  const list = (await readPart(bytes, 'info-')).find(({ header }) => header.name === 'info/paths.json');
  const { paths } = PackagePaths.parse(JSON.parse(list?.content.toString() ?? 'null'));
  const notes = new Map(paths.map((note) => [note._path, note]));
  for (const { header, content } of await readPart(bytes, 'pkg-')) {
    if (header.type === 'directory' || !target.isWanted(header.name)) continue;
    const { prefix_placeholder: placeholder, file_mode: mode } = notes.get(header.name) ?? {};
    if (placeholder !== undefined && mode === 'binary') replacePlaceholder(content, placeholder, target.prefix);
    const isText = placeholder !== undefined && mode !== 'binary';
    writeMember(target.into, header, isText ? content.toString().split(placeholder).join(target.prefix) : content);
  }
}

async function readPart(bytes: Buffer, part: string): Promise<{ header: Header; content: Buffer }[]> {
  const members = [];
  const zip = await fromBufferPromise(bytes, { lazyEntries: true });
  for await (const entry of zip.eachEntry()) {
    if (!entry.fileName.startsWith(part)) continue;
    const tar = extract();
    tar.end(zstdDecompressSync(await buffer(await zip.openReadStreamPromise(entry))));
    for await (const member of tar) members.push({ header: member.header, content: await buffer(member) });
  }
  return members;
}
