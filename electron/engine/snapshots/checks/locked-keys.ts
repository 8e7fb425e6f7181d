/** The result of the Keys check while the snapshot key is not available. */
import { hash } from 'node:crypto';
import { NO_HINT, SNAPSHOT_CREDENTIAL, SNAPSHOT_KEY, type Snapshot } from '../../../contract/snapshot.ts';
import type { MasterKey } from '../../../contract/system.ts';
import { iso } from '../../../contract/wording.ts';
import type { ProbeContext } from '../../checks/readiness/probe.ts';
import { readSnapshotCredential } from '../store/key.ts';
import type { CheckNotes } from './check-notes.ts';
import { type Statement, notChecked, summarize } from './statement.ts';

function fingerprintOf({ secrets: named, files, sealed, private_digest }: Snapshot, masterKey: MasterKey | undefined) {
  // The digest also changes with each certificate renewal. A short secret is unchanged if its file is.
  const secrets = named.map((one) =>
    one.hint === NO_HINT ? { ...one, hint: files.find(({ path }) => path === one.found_in)?.hint ?? NO_HINT } : one,
  );
  const hasHints = secrets.length > 0 && secrets.every(({ hint }) => hint !== NO_HINT);
  return {
    settings: hash('sha256', JSON.stringify([masterKey, sealed.recipient])),
    private_digest,
    hints: hasHints ? JSON.stringify(secrets) : null,
  };
}

export function rememberKeys(
  notes: CheckNotes,
  snapshot: Snapshot,
  masterKey: MasterKey | undefined,
  findings: readonly Statement[],
  now: number,
): void {
  const { outcome, summary } = summarize(findings);
  notes.write('keys', { ...fingerprintOf(snapshot, masterKey), at: iso(now), outcome, summary });
}

export async function judgeLockedKeys(
  notes: CheckNotes,
  snapshot: Snapshot,
  masterKey: MasterKey | undefined,
  { keychain }: Pick<ProbeContext, 'keychain'>,
): Promise<Statement> {
  const evidence = { missing_secret: SNAPSHOT_KEY };
  const stored = keychain && (await readSnapshotCredential(keychain));
  if (stored?.kind === 'found') stored.bytes.fill(0);
  // An earlier result says nothing about a key that may be lost.
  if (stored?.kind === 'absent')
    return notChecked(
      'secret-missing',
      `The snapshot key ${SNAPSHOT_CREDENTIAL} is not in the credential store. Provide it, and run the checks again.`,
      evidence,
    );
  const last = notes.read('keys');
  const now = fingerprintOf(snapshot, masterKey);
  const isUnchanged =
    last?.settings === now.settings &&
    (last.private_digest === now.private_digest || (now.hints !== null && last.hints === now.hints));
  if (!isUnchanged) {
    const why = last === undefined ? '' : ', and the secrets may have changed since they were last checked';
    return notChecked(
      'secret-missing',
      `The snapshot key is locked${why}. Unlock the credential store, and run the checks again.`,
      evidence,
    );
  }
  return {
    outcome: last.outcome,
    text: `Result of ${last.at.slice(0, 10)} (the snapshot key is locked; the secrets are unchanged): ${last.summary}`,
    evidence: { result_of: last.at, ...(last.outcome === 'unknown' ? { reason: 'secret-missing', ...evidence } : {}) },
  };
}
