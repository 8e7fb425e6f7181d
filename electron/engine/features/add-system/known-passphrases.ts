/** Finds backup passphrases that nobody has to type again. */
import { hash } from 'node:crypto';
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import { backupName } from '../../backups/names/series.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { toId } from '../../runbooks/authoring/runbook-text.ts';

type Located = Pick<RecognisedBackup, 'pattern' | 'source'>;

const SERVICE = 'backup';

function accountOf({ pattern, source }: Located): string {
  const name = toId(backupName(pattern), 'shared').slice(0, 30);
  return `${name}-${hash('sha256', `${source.endpoint ?? ''} ${pattern}`).slice(0, 8)}`;
}

/** The entry is named after the location, so every system that is added from it has the same one. */
export const sharedCredentialOf = (backup: Located): string => `${SERVICE}/${accountOf(backup)}`;

/** Only opens the credential store if a system names the entry, because that may prompt. The caller must wipe the result. */
export async function readSharedPassphrase(
  { library, credentials }: DataFolder,
  backup: Located,
  onPrompt: (() => void) | undefined,
): Promise<Uint8Array | null> {
  const secrets = library.runbooks().flatMap(({ front }) => Object.values(front.secrets ?? {}));
  const isNamed = secrets
    .flatMap(({ sources }) => sources)
    .some((source) => source !== 'prompt' && 'keychain' in source && source.keychain === sharedCredentialOf(backup));
  if (!isNamed) return null;
  onPrompt?.();
  const stored = await credentials.read(SERVICE, accountOf(backup));
  return stored.kind === 'found' ? stored.bytes : null;
}
