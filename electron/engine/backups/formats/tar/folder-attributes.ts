/** Reads the extended attributes and ACLs of a folder on this laptop with GNU tar, because Node has no call for them. */
import {
  CAPABILITY_ATTRIBUTE,
  TAR_ATTRIBUTE_OPTIONS,
  TAR_WITHOUT_STORAGE_ATTRIBUTES,
} from '../../../base/files/attribute-rules.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import type { BackupContext } from '../../core/context.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import type { FileOwner, FileOwners } from '../../core/restored-files.ts';
import { ownersOnDisk } from '../../streamed/file-owners.ts';
import { FileListing } from '../../transfer/file-listing.ts';
import { printedBy, streamTarOutput } from './printed-tar.ts';

/** Capabilities are read too, so that the restore can name the files that lose them. */
const OPTIONS = TAR_ATTRIBUTE_OPTIONS.filter((option) => !option.endsWith(CAPABILITY_ATTRIBUTE));
const CREATE = ['--create', ...OPTIONS, ...TAR_WITHOUT_STORAGE_ATTRIBUTES];
const ENV = { LC_ALL: 'C', TAR_OPTIONS: '' };
const ATTRIBUTE_LINE = '\n  x: ';

export async function ownersWithAttributes(top: string, context: BackupContext): Promise<FileOwners> {
  const attributed = await readAttributes(top, context);
  const owners = new Map([...ownersOnDisk(top), ...attributed]);
  return Object.assign(owners, { hasUnreadAttributes: attributed.hasUnreadAttributes === true });
}

/** Returns only the paths that have attributes. */
export async function readAttributes(top: string, context: BackupContext): Promise<FileOwners> {
  const attributed = await readAttributed(top, context).catch(() => null);
  context.signal.throwIfAborted();
  const owners = new Map<string, FileOwner>();
  for (const [path, { recorded }] of attributed?.paths ?? [])
    if (recorded?.attributes !== undefined) owners.set(path, recorded);
  return Object.assign(owners, { hasUnreadAttributes: attributed?.hasUnreadAttributes ?? true });
}

/** The listing reads no content, so only a folder that has attributes is read a second time. */
async function readAttributed(cwd: string, context: BackupContext): Promise<FileListing | null> {
  const program = findProgramPath('tar', context.env);
  if (program === null || process.platform !== 'linux') return null;
  const found = new FileListing();
  const args = [...CREATE, '-vvv', '--file=/dev/null', '.'];
  const listing = pipeThroughProgram({ next: async () => null }, program, args, { cwd, env: ENV, host: context });
  for (let text = ''; !text.includes(ATTRIBUTE_LINE);) {
    const { done, value } = await listing.next();
    if (done === true) return value.exitCode === 0 ? found : null;
    text = text.slice(-ATTRIBUTE_LINE.length) + value.toString('latin1');
  }
  await listing.return({ exitCode: null, words: '' });
  const pass = streamTarOutput((host) =>
    printedBy({ program, words: [...CREATE, '--file=-', '.'], cwd, env: ENV }, host),
  );
  const visit: EntryVisitor = (entry) => {
    found.add(entry, 0);
    return null;
  };
  await pass(visit, context, true);
  return found;
}
