/** Opening a kit also tests its key shares, which the register must learn. */
import { inspectNetwork } from '../../keys/register/network.ts';
import { recordVerification } from '../../keys/register/record-verification.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from '../../keys/register/register.ts';
import { examineEnrolledKey } from '../../keys/register/verify.ts';

export function markKitKey(host: KeyRegisterHost, key: string): void {
  if (host.registerState().keys.get(key)?.opensKit === false)
    host.journal.append(toKeyEvent('escrow.kit-key', { key }));
}

/**
 * Records that the printed sealed copy has opened the kit. A sheet from before a rotation or a split says nothing about
 * the current one, so it is recorded neither as a pass nor as a failure.
 */
export async function recordSealedCopy(
  host: KeyRegisterHost,
  { key, sheet, by }: { key: string; sheet: Uint8Array; by: string },
): Promise<void> {
  const registered = host.registerState().keys.get(key);
  if (registered === undefined || currentGeneration(currentVersion(registered)).enrolled.sheets?.share_lines !== 0)
    return;
  const { findings } = await examineEnrolledKey(host, {
    key,
    brought: { whole: sheet },
    purpose: 'transfer',
    operator: by,
    trials: [],
    network: inspectNetwork(host.clock.now()),
  });
  if (findings.quorum?.state === 'match') recordVerification(host, findings);
}
