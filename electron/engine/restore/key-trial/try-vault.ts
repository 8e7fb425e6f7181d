/** Tests unseal keys on a Vault snapshot. */
import { isVaultSnapshot, judgeOpening, openSnapshot, VAULT_SNAPSHOT } from '../../keys/vault/open-snapshot.ts';
import { requireSecret } from '../../backups/core/context.ts';
import type { SealedKind } from './sealed-kind.ts';

const VAULT: SealedKind = {
  name: VAULT_SNAPSHOT,
  bytes: Infinity,
  async tryKey({ path }, secret, context) {
    const unsealKey = requireSecret(context, secret, 'the Vault snapshot cannot be opened').bytes();
    const { nodePath, signal } = context;
    return judgeOpening(await openSnapshot(path, { unsealKey }, { nodePath, signal }));
  },
};

export const detectVaultSnapshot = (head: Buffer): SealedKind | null => (isVaultSnapshot(head) ? VAULT : null);
