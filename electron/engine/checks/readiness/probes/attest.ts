/** The `attest` probe needs a person's confirmation. Without one, the result is `unknown`. */
import { unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

export const probeAttest: ProbeRunner<'attest'> = async (probe, context) => {
  const { attestation } = context;
  if (attestation === undefined) {
    const who = probe.by === undefined ? 'Someone' : probe.by.join(' or ');
    return unknown('not-attested', `${who} must confirm: ${probe.statement}`, { statement: probe.statement });
  }
  return pass(`Confirmed by ${attestation.by}: ${probe.statement}`, { ...attestation });
};
