/** Backups in a folder of this laptop, or of a share that is mounted here. */
import {
  createReadStream,
  createWriteStream,
  existsSync,
  globSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { isPattern } from '../copies/series.ts';
import type { Place, PlacedFile } from './place.ts';
import { ENGINES, repositoryOf } from '../formats.ts';

/** Enough for YEAR/MONTH/DAY/DATABASE/FILE. */
export const DEEPEST = 5;
export const NO_BACKUPS =
  /^(?:\..*|@eaDir|#recycle|#snapshot|lost\+found|\$RECYCLE\.BIN|System Volume Information|node_modules)$/u;

export const THIS_LAPTOP: Place = {
  isLocal: true,
  async list(at) {
    const paths = isPattern(at) && !existsSync(at) ? globSync(at) : [at];
    return paths.flatMap((path) => walk(path.replaceAll(sep, '/'), DEEPEST));
  },
  neighbours: async (at) => namesInFolder(dirname(at)).map((name) => `${dirname(at)}/${name}`),
  danglingLinks: (folder) =>
    (attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [])
      .filter((entry) => entry.isSymbolicLink() && !existsSync(join(folder, entry.name)))
      .map(({ name }) => ({ name, target: readlinkSync(join(folder, name)) })),
  copyBeginning: (at, bytes, to) =>
    pipeline(createReadStream(at, { end: bytes - 1 }), createWriteStream(to, { mode: 0o600 })),
};

function walk(path: string, depth: number): PlacedFile[] {
  const state = statSync(path, { throwIfNoEntry: false });
  if (state?.isFile() === true) return [{ at: path, size: state.size, mtimeMs: state.mtimeMs }];
  if (state?.isDirectory() !== true || depth === 0) return [];
  const marks = ENGINES.flatMap((engine) => repositoryOf(engine)?.marksIn(path) ?? []);
  if (marks.length > 0) return marks.flatMap((mark) => walk(mark, 1));
  // a folder that may not be read is an error: passing over it could call an older copy the newest
  return readdirSync(path, { withFileTypes: true })
    .filter(({ name }) => !NO_BACKUPS.test(name))
    .filter((entry) => !entry.isSymbolicLink() || !leadsInto(join(path, entry.name), path))
    .flatMap(({ name }) => walk(`${path.replace(/(?<=^[a-z]:)\/$/iu, '')}/${name}`, depth - 1)); // D:/ has its slash
}

/** `latest.dump` is a second name of a copy. */
function leadsInto(link: string, folder: string): boolean {
  return attempt(() => `${realpathSync(link)}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) ?? true;
}
