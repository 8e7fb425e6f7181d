/** Gives a session access to the whole data folder. Importing this module loads most of the engine. */
import { EngineError, describeError } from '../contract/errors.ts';
import { openDataFolder, type DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../engine/data-folder/open/read-data-folder.ts';
import { renderUnsigned, signPaper } from '../engine/reports/signed-pages/paper.ts';
import type { Terminal } from './terminal.ts';
import type { BasicSession, Session } from './session.ts';
import { createCatchUp } from '../engine/features/catch-up/create-catch-up.ts';
import { readFindings } from '../engine/features/status/collect-home.ts';

export function withDataFolder(session: BasicSession): Session {
  const { folderOptions, keep, devicePassphrase, terminal } = session;
  let writing: DataFolder | undefined;
  let isShared = false;
  const openWriter = (): DataFolder => {
    const catchUp = createCatchUp(() => folder);
    const folder: DataFolder = keep(openForWriting({ ...folderOptions, isShared, readFindings, catchUp }));
    folder.journal.lock.tryHold('moment')?.();
    return folder;
  };
  const writer = (): DataFolder => (writing ??= openWriter());
  let exporting: Promise<DataFolder> | undefined;
  const openToSign = async (): Promise<DataFolder> =>
    unlocked(writing ?? keep(openDataFolder({ ...folderOptions, isShared: true })), devicePassphrase, terminal);
  return {
    ...session,
    exportPaper: async (paper) => {
      try {
        return signPaper((await (exporting ??= openToSign())).journal, paper);
      } catch (thrown) {
        const html = renderUnsigned(paper, thrown);
        if (!terminal.json) terminal.progress(`The page is unsigned. ${describeError(thrown)}`);
        return html;
      }
    },
    signing: async () => unlocked(writer(), devicePassphrase, terminal),
    reader: () => keep(readDataFolder(folderOptions)),
    writer,
    shareFolder: () => {
      isShared = true;
    },
  };
}

/** Suggests --data-dir on disk errors, because commands such as `restore` work with any data folder. */
function openForWriting(options: Parameters<typeof openDataFolder>[0]): DataFolder {
  try {
    return openDataFolder(options);
  } catch (cause) {
    if (!(cause instanceof EngineError) || cause.code !== 'disk') throw cause;
    const hint = [cause.hint ?? [], 'To use a different data folder, add --data-dir FOLDER.'].flat().join(' ');
    throw new EngineError('disk', cause.message, { hint, cause });
  }
}

/** Tries the keyring first, because it needs no terminal prompt, then falls back to the passphrase. */
async function unlocked(
  folder: DataFolder,
  passphrase: () => Promise<Uint8Array | null>,
  terminal: Terminal,
): Promise<DataFolder> {
  if (folder.deviceKey.view().locked === null) return folder;
  let key = await folder.deviceKey.unlock();
  if (key.locked !== null && key.guards.includes('passphrase')) {
    const given = await passphrase().catch((thrown: unknown) => {
      // If the passphrase is unavailable, the key stays locked. That must not block a recovery.
      terminal.progress(describeError(thrown));
      return null;
    });
    if (given !== null) key = await folder.deviceKey.unlock(given);
    given?.fill(0);
  }
  if (key.locked !== null)
    terminal.progress(
      `The device key is locked: ${key.locked}. New entries are still recorded, and will be signed once the key is unlocked.`,
    );
  return folder;
}
