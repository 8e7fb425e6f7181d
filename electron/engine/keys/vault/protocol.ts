/** Messages between the engine and the process that opens a Vault snapshot. */
import { z } from 'zod';
import { VaultSeal, VaultSecretName } from '../../../contract/vault.ts';
import { VaultFaultCode } from './faults.ts';

export const VaultRequest = z.object({
  file: z.string(),
  /** The length of the payload. Without an unseal key, only the seal is read. */
  keyBytes: z.int().min(0).nullable(),
  secret: VaultSecretName.optional(),
  now: z.number(),
});
export type VaultRequest = z.infer<typeof VaultRequest>;

/** The payload is the value of the secret. */
export const VaultReply = z.object({
  seal: VaultSeal.nullable(),
  fault: z.object({ code: VaultFaultCode, detail: z.string() }).nullable(),
  mounts: z.int(),
  secrets: z.int(),
});
export type VaultReply = z.infer<typeof VaultReply>;
