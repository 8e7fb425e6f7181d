/** Lets a user continue with a modified or truncated audit log. The decision is recorded permanently. */
import { EngineError } from '../../../contract/errors.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { openJournal } from './open-journal.ts';
import type { KeyOpenResult } from './wrap-device-key.ts';

export interface DamageAcceptance {
  dataDir: string;
  clock: Clock;
  /** In the form `person/ID`. */
  actor: string;
  reason: string;
  /** The result of unlocking a wrapped device key. */
  openedKey?: KeyOpenResult | undefined;
}

/**
 * Appends `record.damaged` with the user's name and reason, and signs the audit log in its current state. `record
 * verify` continues to report the problem.
 * @returns a description of the problem
 * @throws EngineError `refused` if the end of the audit log matches what was signed or the reason is missing, and any
 * error from `openJournal`
 */
export function acceptDamage({ dataDir, clock, actor, reason, openedKey }: DamageAcceptance): string {
  if (reason.trim() === '')
    throw new EngineError('refused', 'A reason is required.', {
      hint: 'Provide a reason. It is recorded in the audit log.',
    });
  requireDamage(dataDir, clock);
  const journal = openJournal({ dataDir, clock, openedKey, acceptDamage: { actor, reason: reason.trim() } });
  try {
    const said = [...journal.events({ types: ['record.damaged'] })].at(-1);
    return typeof said?.data['found'] === 'string' ? said.data['found'] : '';
  } finally {
    journal.close();
  }
}

function requireDamage(dataDir: string, clock: Clock): void {
  try {
    openJournal({ dataDir, clock }).close();
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'bad') return;
    throw thrown;
  }
  throw new EngineError('refused', 'There is nothing to accept: the end of the audit log matches what was signed.', {
    hint: 'You can continue to use the audit log. To check for other problems, run: blackstart audit-log verify',
  });
}
