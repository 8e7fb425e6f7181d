/** Judges a master key that is no part of the snapshot, but a secret of the system file, such as one in Vault. */
import { DAY_MS } from '../../../../contract/wording.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import type { CheckNotes } from '../check-notes.ts';
import { notChecked, passed, type Statement } from '../statement.ts';

/** As long as a key ceremony counts. */
const VALID_DAYS = 365;

/**
 * Without the custodians, the last test with them counts, and the result says so.
 * @param test Tries the value on the data.
 */
export async function judgeDeclaredKey(
  secret: string,
  { notes, context }: { notes: CheckNotes; context: ProbeContext },
  test: (value: string) => Promise<Statement>,
): Promise<Statement> {
  const now = context.clock.now();
  const value = context.secrets.get(secret)?.bytes();
  if (value !== undefined) {
    const result = await test(Buffer.from(value).toString());
    const at = new Date(now).toISOString();
    notes.write('master-key-test', { secret, at, outcome: result.outcome, text: result.text });
    return result;
  }
  const last = notes.read('master-key-test');
  if (last?.secret !== secret || now - Date.parse(last.at) > VALID_DAYS * DAY_MS)
    return notChecked(
      'no-proof',
      `The master key ${secret} is not on this laptop. Rehearse the system with its key shares.`,
    );
  return { ...passed(`Tested with the key shares on ${last.at.slice(0, 10)}: ${last.text}`), outcome: last.outcome };
}
