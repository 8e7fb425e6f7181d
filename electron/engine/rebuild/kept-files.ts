/**
 * Copies the files that a rebuild is about to replace, and lists the copies. They are in a private folder of their own,
 * because a copy next to its original would be read as configuration in conf.d, sites-enabled or cron.d.
 */
import { createHash, type Hash, hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { posix } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import type { KeptItem } from '../../contract/rebuild.ts';
import { readMembers } from '../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../backups/layers/byte-source.ts';
import { script } from '../databases/core/load-target.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { FIND_STATE_FOLDER } from '../runbooks/system-file/rebuild/paused-services.ts';
import type { RebuildContext } from './context.ts';
import { textInput, RebuildProblem } from './host.ts';

const FIND_COPIES = ['set -e', FIND_STATE_FOLDER, 'd=$d/blackstart-kept/$1'];

/** A link is kept as a file that names its target. A real link could lead other copies out of the private folder. */
const LINK_SUFFIX = '.symlink';

const KEEP = [...FIND_COPIES, `link_suffix=${LINK_SUFFIX}`, scriptFile(new URL('./keep-files.sh', import.meta.url))];
const LIST = [...FIND_COPIES, '[ ! -d "$d" ] || find "$d" -mindepth 2 -type f -print0'];

interface NewFile {
  path: string;
  digest: string;
}

/** The host hashes the output of readlink, which ends with a line break. */
const digestOfLink = (target: string): string => `${hash('sha256', `${target}\n`)}${LINK_SUFFIX}`;

export function digestConfigFile({ path, kind, content }: ConfigFile): NewFile {
  return { path, digest: kind === 'link' ? digestOfLink(Buffer.from(content).toString()) : hash('sha256', content) };
}

/** A folder has no digest, so a file or link in its place always differs. */
export async function digestArchive(file: string): Promise<NewFile[]> {
  const others: NewFile[] = [];
  const hashes = new Map<string, Hash>();
  const source = new ByteSource(createReadStream(file));
  try {
    await readMembers(source, ({ name, type, target }) => {
      const path = posix.resolve('/', name);
      const content = createHash('sha256');
      if (type === 'symlink') others.push({ path, digest: digestOfLink(target) });
      else if (type === 'folder') others.push({ path, digest: 'none' });
      else if (type === 'file') hashes.set(path, content);
      else hashes.set(path, hashes.get(posix.resolve('/', target))?.copy() ?? content);
      return (chunk) => void content.update(chunk);
    });
  } finally {
    await source.close();
  }
  return [...others, ...[...hashes].map(([path, content]) => ({ path, digest: content.digest('hex') }))];
}

const escapePath = (path: string): string => path.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

export async function keepFiles(
  { host, system, begin, print }: RebuildContext,
  files: readonly NewFile[],
): Promise<void> {
  if (files.length === 0) return;
  await begin('Keep a copy of each file that will be replaced');
  const lines = files.map(({ digest, path }) => `${digest} ${escapePath(path)}\n`);
  const { ok, stdout, error } = await host.try(script(KEEP, system.system), textInput(lines.join('')));
  for (const line of nonEmptyLines(stdout)) print(line);
  if (!ok) throw new RebuildProblem(`The existing files could not be copied, so they were not replaced. ${error}`);
}

/**
 * Also lists the copies of earlier attempts and rebuilds.
 * @throws EngineError `bad`
 */
export async function listKeptFiles({ host, system }: RebuildContext): Promise<KeptItem[]> {
  const { ok, stdout, error } = await host.try(script(LIST, system.system));
  if (!ok) throw new EngineError('bad', error, { hint: 'Fix the cause on the target, then retry.' });
  const copies = stdout.split('\0').slice(0, -1);
  return copies.toSorted().map((copy) => ({
    original: `file ${copy.replace(/^.*?\/blackstart-kept\/[^/]+\/[^/]+/su, '')}`,
    copy,
  }));
}
