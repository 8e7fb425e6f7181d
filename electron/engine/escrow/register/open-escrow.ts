/** The register of a data folder that may be written: its host for the verbs, and the way to keys for runs and checks. */
import type { EscrowAccess } from '../../record/credentials/escrow-access.ts';
import { createEscrowAccess } from './escrow-access.ts';
import { createRegisterReader, type EscrowRegisterHost } from './register.ts';

export interface EscrowRegister {
  readonly host: EscrowRegisterHost;
  readonly access: EscrowAccess;
}

export function openEscrowRegister(deps: Omit<EscrowRegisterHost, 'registerState'>): EscrowRegister {
  const host = { ...deps, registerState: createRegisterReader(deps.journal) };
  return { host, access: createEscrowAccess(host) };
}
