/** Sends files from a store to the target as one tar archive. The target gets no access to the store. */
import { scriptFile } from '../../base/shell/script-file.ts';
import type { BackupContext } from '../core/context.ts';
import { FaultError } from '../core/fault.ts';
import { changedWhileRead } from '../sources/stored-file.ts';
import type { FolderMember, StoredFolder } from '../sources/stored-folder.ts';
import { TargetUnable } from '../target-restore/target-commands.ts';
import { tarHeaders, tarPadding } from '../transfer/write-tar.ts';
import type { HostCommands } from './host-commands.ts';
import type { PlaceFile } from './relayed-files.ts';

const RECEIVE = scriptFile(new URL('./receive.sh', import.meta.url));
const SMALL_BYTES = 2 ** 20;
const BATCH_FILES = 64;

export interface RelayedFolder {
  folder: StoredFolder;
  place: PlaceFile;
}

const listWanted = ({ folder, place }: RelayedFolder): FolderMember[] =>
  folder.files.filter(({ name }) => place(name) !== null);

export const sizeOfRelayed = (folders: readonly RelayedFolder[]): number =>
  folders.flatMap(listWanted).reduce((sum, { size }) => sum + size, 0);

async function* packFolder(relayed: RelayedFolder, context: BackupContext): AsyncGenerator<Buffer> {
  const { folder, place } = relayed;
  const wanted = listWanted(relayed);
  const common = { uid: 0, gid: 0, mode: 0o600, flag: '0', mtime: 0, target: Buffer.alloc(0) };
  for (let first = 0; first < wanted.length; first += BATCH_FILES) {
    const batch = wanted.slice(first, first + BATCH_FILES);
    const small = batch.filter(({ size }) => size > 0 && size <= SMALL_BYTES);
    const contents = small.length === 0 ? undefined : await folder.readSmall(small, context);
    for (const file of batch) {
      yield tarHeaders({ ...common, name: Buffer.from(place(file.name) ?? ''), size: file.size });
      if (file.size === 0) continue;
      const content = contents?.get(file);
      let sent = 0;
      for await (const chunk of content === undefined ? folder.read(file, context) : [content]) {
        sent += chunk.length;
        if (sent <= file.size) yield chunk;
      }
      if (sent !== file.size) throw changedWhileRead(file.name);
      yield tarPadding(file.size);
    }
  }
}

/** @throws TargetUnable */
export async function relayFiles(
  folders: readonly RelayedFolder[],
  commands: HostCommands,
  context: BackupContext,
): Promise<void> {
  const total = sizeOfRelayed(folders);
  const quiet = { ...context, progress: () => {} };
  async function* stream(): AsyncGenerator<Buffer> {
    let sent = 0;
    for (const folder of folders)
      for await (const chunk of packFolder(folder, quiet)) {
        sent += chunk.length;
        context.progress('relaying the backup', Math.min(sent, total), total, 'bytes');
        yield chunk;
      }
    yield Buffer.alloc(1024);
  }
  const input = { stream: stream(), isSelfChecking: true };
  try {
    await commands.ask({ title: 'Relay the base backup and its WAL to the target', script: RECEIVE, args: [], input });
  } catch (thrown) {
    throw thrown instanceof FaultError ? new TargetUnable(thrown.detail) : thrown;
  }
}
