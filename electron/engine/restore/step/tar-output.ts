/** Writes planned paths to the target as a tar archive. No header of the backup is passed on. */
import { bytesOfName } from '../../backups/transfer/exact-names.ts';
import type { FileOutput, PlannedPath, StructureEntry } from '../../backups/transfer/staging-folder.ts';
import { tarHeaders, tarOfFiles, tarPadding } from '../../backups/transfer/write-tar.ts';
import type { Upload } from './upload.ts';

const ZEROS = Buffer.alloc(256 * 1024);
const MAX_SECONDS = 2 ** 40;

/** Returns NaN if the path has no time. */
export const secondsOf = ({ listed }: PlannedPath): number =>
  Math.min(Math.max(0, Math.floor(listed.mtimeMs / 1000)), MAX_SECONDS);

export class TarOutput {
  readonly upload: Upload;
  readonly #now: number;

  /** @param nowMs The time of the paths that have none. */
  constructor(upload: Upload, nowMs: number) {
    this.upload = upload;
    this.#now = Math.floor(nowMs / 1000);
  }

  async addFile(name: string, file: PlannedPath, size = file.listed.size): Promise<FileOutput> {
    const { upload } = this;
    await this.#addHeaders(name, file, { flag: '0', size, target: '' });
    return withHolesFilled(size, { write: (chunk) => upload.write(chunk), end: () => upload.write(tarPadding(size)) });
  }

  async addStructure(entries: readonly StructureEntry[], nameOf: (path: string) => string): Promise<void> {
    for (const entry of entries) {
      const { path, listed, source } = entry;
      const flag = listed.type === 'folder' ? '5' : listed.type === 'symlink' ? '2' : '1';
      const target = source === undefined ? listed.target : nameOf(source);
      await this.#addHeaders(nameOf(path), entry, { flag, size: 0, target });
    }
  }

  /** @param markers Empty files that end the archive. */
  async end(...markers: string[]): Promise<void> {
    for (const bytes of tarOfFiles(markers.map((name) => ({ name, size: 0, content: [] }))))
      await this.upload.write(bytes);
    await this.upload.end();
  }

  #addHeaders(path: string, file: PlannedPath, member: { flag: string; size: number; target: string }): Promise<void> {
    const { flag, size } = member;
    const { uid, gid, mode, attributes } = file.owner;
    const seconds = secondsOf(file);
    const mtime = Number.isNaN(seconds) ? this.#now : seconds;
    const name = bytesOfName(path);
    const target = bytesOfName(member.target);
    return this.upload.write(tarHeaders({ uid, gid, mode, attributes, flag, size, mtime, name, target }));
  }
}

/** `output` gets exactly `size` bytes. With any other number, tar would read content as headers. */
export function withHolesFilled(size: number, output: FileOutput): FileOutput {
  let length = 0;
  const append = (chunk: Buffer): Promise<void> | void => {
    length += chunk.length;
    return output.write(chunk, length - chunk.length);
  };
  const fillTo = async (end: number): Promise<void> => {
    while (length < end) await append(ZEROS.subarray(0, end - length));
  };
  return {
    write(chunk, at) {
      if (at < length || at + chunk.length > size) throw new Error('the content of a file does not match its size');
      return at === length ? append(chunk) : fillTo(at).then(() => append(chunk));
    },
    end: () => (length === size ? output.end() : fillTo(size).then(() => output.end())),
  };
}
