/** Tells a host which files are about to be replaced, and lists the copies that it has kept. */
import { createHash, type Hash, hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { posix } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import type { KeptItem } from '../../contract/rebuild.ts';
import { readMembers } from '../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../backups/layers/byte-source.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import { LINK_SUFFIX, listKeptScript } from '../runbooks/system-file/rebuild/keep-files.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import type { ContextOf, RebuildTask, TaskContext } from './task.ts';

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

/** Returns the task for `keepFiles`. A throwaway host has nothing to keep. */
export function keepTask<Args>(listNewFiles: (context: TaskContext<Args>) => Promise<NewFile[]>): RebuildTask<Args> {
  return async (context) => {
    const files = context.isLive ? await listNewFiles(context) : [];
    if (files.length === 0) return {};
    const lines = files.map(({ digest, path }) => `${digest} ${escapePath(path)}\n`);
    const { ok, stdout, error } = await context.run({ bytes: Buffer.from(lines.join('')) });
    for (const line of nonEmptyLines(stdout)) context.print(line);
    return ok ? {} : { problem: `The existing files could not be copied, so they were not replaced. ${error}` };
  };
}

/** @throws EngineError `bad` */
export async function listKeptFiles({ run, system }: ContextOf<'hand-over'>): Promise<KeptItem[]> {
  const { ok, stdout, error } = await run({ bytes: Buffer.from(`${listKeptScript(system.system)}\n`) });
  if (!ok) throw new EngineError('bad', error, { hint: 'Fix the cause on the target, then retry.' });
  const copies = stdout.split('\0').slice(0, -1);
  return copies.toSorted().map((copy) => ({
    original: `file ${copy.replace(/^.*?\/blackstart-kept\/[^/]+\/[^/]+/su, '')}`,
    copy,
  }));
}
