/** What is public about a snapshot of HashiCorp Vault or OpenBao, and how a runbook names a secret in it. */
import { z } from 'zod';

/** The seal type whose key is split into unseal keys. With any other, an outside service holds the key. */
export const SHAMIR_SEAL = 'shamir';

/** The id under which a system that was added expects Vault's unseal keys. */
export const UNSEAL_ESCROW = 'vault-unseal';

export const VaultSeal = z.object({
  type: z.string().max(100),
  /** A digest of the encrypted root key. A rekey changes it, and so does OpenBao's rotation of the root key. */
  id: z.string().max(64),
  /** A digest of the encrypted copy of the unseal key. Only a rekey changes it. */
  shares_id: z.string().max(64).optional(),
});
export type VaultSeal = z.infer<typeof VaultSeal>;

/** Two seals that have one of these in common belong to the same unseal keys. */
export const idsOfSeal = ({ id, shares_id }: VaultSeal): string[] => (shares_id === undefined ? [id] : [id, shares_id]);

export const VaultSecretName = z.object({
  /** As for `vault kv get`, with the mount first. */
  path: z.string().min(1).max(1000),
  /** Without it, the value is a JSON object of all fields. */
  field: z.string().min(1).max(200).optional(),
});
export type VaultSecretName = z.infer<typeof VaultSecretName>;

export const describeVaultSecret = ({ path, field }: VaultSecretName): string =>
  `Vault secret ${path}${field === undefined ? '' : `, field ${field}`}`;

export const describeOutsideSeal = (type: string): string =>
  `this Vault is unsealed by its ${type} seal, so its shares are recovery keys, which cannot decrypt a Vault snapshot. A recovery needs that seal's key`;

/** The reason why an intact snapshot is not verified: no recovery key has opened its seal. */
export const STILL_SEALED = 'sealed';
