/** Records the result of a run's check that used a recovery key as an L4 verification linked to that run. */
import { basename } from 'node:path';
import { factsOf } from '../../../contract/backup-facts.ts';
import type { Probe } from '../../../contract/check.ts';
import { KeyTestStrength } from '../../../contract/known-answer.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { RegisteredKey, SamplePosition } from './register-state.ts';
import { toKeyEvent, readRegister } from './register.ts';

/** Does nothing for other kinds of check, or if the secret was not obtained from escrow in this run. */
export function recordRestoreTestOfRun(
  journal: Journal,
  run: string,
  probe: Probe,
  { outcome, evidence }: ProbeResult,
): void {
  const secret = testedSecretOf(probe, evidence);
  // A failed restore is not evidence about the key.
  if (secret === undefined || outcome === 'unknown' || (probe.kind === 'backup' && evidence['level'] !== 'key-proven'))
    return;
  const registerState = readRegister(journal);
  const obtained = registerState.obtained.findLast((one) => one.run === run && one.secret === secret);
  const key = obtained === undefined ? undefined : registerState.keys.get(obtained.key);
  if (obtained === undefined || key === undefined) return;
  const path = typeof evidence['path'] === 'string' ? evidence['path'] : '';
  const proven = probe.kind === 'backup' || outcome !== 'fail';
  const sha256 = evidence['sample_sha256'];
  const samples = placesOf(key, path).map(({ set, which }) => ({
    set,
    which,
    name: basename(path).slice(0, 300),
    verdict: proven ? ('opens' as const) : ('refused' as const),
    strength: KeyTestStrength.safeParse(evidence['strength']).data ?? 'authenticated',
    sample_sha256: typeof sha256 === 'string' ? sha256 : null,
  }));
  journal.append(
    toKeyEvent('escrow.samples', { id: obtained.id, key: key.key, version: obtained.version, samples }, 'engine', run),
  );
}

function testedSecretOf(probe: Probe, evidence: ProbeResult['evidence']): string | undefined {
  if (probe.kind === 'known-answer') return probe.secret;
  return probe.kind === 'backup' || probe.kind === 'stored-data' ? factsOf(evidence).key?.secret : undefined;
}

/** Returns the sets in which this file is the oldest or latest sample. If there are none, it is a standalone sample. */
function placesOf({ sets }: RegisteredKey, path: string): { set: string | null; which: SamplePosition }[] {
  const places = [...sets.values()].flatMap(({ id, oldest, newest }) => [
    ...(oldest === path ? [{ set: id, which: 'oldest' as const }] : []),
    ...(newest === path ? [{ set: id, which: 'newest' as const }] : []),
  ]);
  return places.length === 0 ? [{ set: null, which: 'given' }] : places;
}
