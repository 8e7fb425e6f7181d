/** Why a Vault snapshot gave no result. No message quotes decrypted data. */
import { z } from 'zod';

export const VaultFaultCode = z.enum([
  'wrong-key',
  'outside-seal',
  'unknown-format',
  'truncated',
  'corrupt',
  'no-secret',
]);
export type VaultFaultCode = z.infer<typeof VaultFaultCode>;

/** The message continues a sentence, and has no full stop. */
export class VaultFault extends Error {
  readonly fault: VaultFaultCode;

  constructor(fault: VaultFaultCode, message: string) {
    super(message);
    this.fault = fault;
  }
}

export const unknownFormat = (what: string): VaultFault =>
  new VaultFault(
    'unknown-format',
    `the snapshot has a format that Blackstart does not know: ${what}. Restore it into a Vault server to test it`,
  );

export const corruptSnapshot = (what: string): VaultFault =>
  new VaultFault('corrupt', `the snapshot is corrupt: ${what}`);

export const truncatedSnapshot = (): VaultFault =>
  new VaultFault('truncated', 'the snapshot is truncated. Copy it again, or use an earlier one');
