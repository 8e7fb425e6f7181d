/** Prompts for secrets that checks could not obtain. Without a terminal, it only prints how to provide them. */
import type { CheckResult } from '../contract/readiness.ts';
import type { Runbook } from '../contract/runbook.ts';
import { storeSecret } from '../engine/audit-log/credentials/obtain-secret.ts';
import type { SecretStore } from '../engine/base/secrets/secret.ts';
import { askSecret } from './secret-input.ts';
import type { Session } from './session.ts';
import { factsOf } from '../contract/backup-facts.ts';

/** @returns the IDs of the checks that can now run */
export async function askMissingSecrets(
  { io, terminal, command }: Session,
  { front }: Runbook,
  checks: readonly CheckResult[],
  secrets: SecretStore,
): Promise<string[]> {
  const again = new Set<string>();
  for (const [name, spec] of Object.entries(front.secrets ?? {})) {
    const waiting = checks.filter(({ evidence }) => factsOf(evidence).missing_secret === name);
    if (waiting.length === 0 || !spec.sources.includes('prompt')) continue;
    const [place] = spec.sources.flatMap((source) =>
      source !== 'prompt' && 'keychain' in source ? source.keychain : [],
    );
    if (place !== undefined)
      terminal.progress(`To store the secret ${name} on this laptop, run: ${command(['credentials', 'set', place])}`);
    const typed = await askSecret(io, `Secret ${name} (used for this check only; Enter to skip): `);
    if (typed === null) continue;
    storeSecret(name, spec, typed, 'prompt', secrets);
    for (const { id } of waiting) again.add(id);
  }
  return [...again];
}
