/** The secrets and certificates that an attacker may have copied, and that a recovery has put back into use. */
import { z } from 'zod';
import { joinWithAnd, pluralize, systemName } from './wording.ts';

/** Most urgent first. */
export const SecretKind = z.enum([
  'backup-access',
  'master-key',
  'certificate',
  'key-file',
  'secret',
  'database-account',
  'backup-key',
]);
export type SecretKind = z.infer<typeof SecretKind>;

/** It has no field for a value. `systems` has several entries if they share the secret. */
export const SecretToRotate = z.object({
  kind: SecretKind,
  name: z.string(),
  where: z.string(),
  systems: z.array(z.string()),
});
export type SecretToRotate = z.infer<typeof SecretToRotate>;

export const SecretRotation = z.object({
  secrets: z.array(SecretToRotate),
  /** The systems without a snapshot, of which only some secrets are known. */
  incomplete: z.array(z.string()),
});
export type SecretRotation = z.infer<typeof SecretRotation>;

export const SECRET_KINDS: Readonly<Record<SecretKind, { label: string; task: string; advice: string }>> = {
  'backup-access': {
    label: 'Backup storage credentials',
    task: 'revoke the old host’s access to the backup storage',
    advice: 'The attacker can use these credentials to read or delete backups.',
  },
  'master-key': {
    label: 'Master key',
    task: 'rotate the master key and re-encrypt its data',
    advice: 'Rotating it means re-encrypting the stored data. Keep the old key as long as the backups that need it.',
  },
  certificate: {
    label: 'TLS certificates and keys',
    task: 'reissue the TLS certificates',
    advice: 'Issue each certificate for a new private key, then revoke the old certificate.',
  },
  'key-file': {
    label: 'Key files',
    task: 'replace the key files',
    advice: 'Create new keys, and remove the old ones wherever they are authorised or trusted as a CA.',
  },
  secret: {
    label: 'Secrets',
    task: 'rotate the secrets',
    advice: 'Set new values, and revoke the old ones at the services that accept them.',
  },
  'database-account': {
    label: 'Database accounts',
    task: 'change the passwords of the database accounts',
    advice: 'Change each password on the database and in its clients.',
  },
  'backup-key': {
    label: 'Backup keys',
    task: 'replace the backup keys',
    advice: 'Use new keys for new backups. Keep the old keys until their backups have expired.',
  },
};

export const ROTATION_TEXTS = {
  title: 'Secrets and certificates to rotate',
  intro: 'Assume that the attacker has copied them.',
  inData: 'Other secrets in the restored data, such as user passwords and API tokens, are not listed.',
  incomplete: (systems: readonly string[]): string =>
    `The list is incomplete for ${joinWithAnd(systems.map(systemName))}, because ${systems.length === 1 ? 'it has' : 'they have'} no snapshot.`,
};

export const countStolen = ({ secrets: { length } }: SecretRotation): string =>
  `${length === 0 ? 'Secrets' : pluralize(length, 'secret', 'secrets')} may be stolen`;

export const listCaveats = ({ incomplete }: Pick<SecretRotation, 'incomplete'>): string[] => [
  ...(incomplete.length === 0 ? [] : [ROTATION_TEXTS.incomplete(incomplete)]),
  ROTATION_TEXTS.inData,
];
