/** Finds the strongest test that a key ceremony can do. The window and the terminal use it as their default. */
import type { CeremonyGoal, CeremonyPlan } from '../../../contract/key-register.ts';
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';
import { joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { listRoutedSets } from './backup-sets.ts';
import { dueVerifications } from './due-verifications.ts';
import { hasTooFewLeft, quorumView, shareRows } from './quorum-view.ts';
import { currentGeneration, currentVersion } from './register-state.ts';
import { type KeyRegisterHost, requireKey, requireKeyVersion } from './register.ts';
import type { SampleTrial } from './trials.ts';

const MAX_NAMES = 3;

/** A canary only stands in for backups, and only the current version of the key must decrypt it. */
export function listStandInCanaries(host: KeyRegisterHost, id: string, version: number): SampleTrial[] {
  const isCurrent = currentVersion(requireKey(host.registerState(), id)).version === version;
  return isCurrent && listRoutedSets(host, id).length === 0 ? host.backups.listCanaries(id) : [];
}

/** @throws EngineError `not-found` */
export function planCeremony(host: KeyRegisterHost, id: string, number: number): CeremonyPlan {
  const { scheme, threshold } = currentGeneration(
    requireKeyVersion(requireKey(host.registerState(), id), number),
  ).enrolled;
  const isWhole = isWholeKeyFormat(scheme);
  const obtain = isWhole
    ? 'This ceremony compares the key with its fingerprint'
    : `This ceremony reconstructs the key from ${pluralize(threshold, 'share', 'shares')}`;
  const ciphertext = describeCiphertext(host, id, number);
  const tests: CeremonyPlan['tests'] = [];
  if (ciphertext !== null) tests.push({ goal: 'L4', description: `${obtain} and decrypts ${ciphertext}.` });
  tests.push({
    goal: 'L3',
    description: `${obtain}${isWhole ? '' : ' and compares it with its fingerprint'}, but decrypts no backup.`,
  });
  if (!isWhole)
    tests.push({
      goal: 'L1',
      description: 'This ceremony compares each share with its fingerprint, but does not reconstruct the key.',
    });
  const limit = findStrongestGoal(host, id, number);
  return { goal: tests.some(({ goal }) => goal === limit) ? limit : 'L3', tests };
}

/** Returns null if there is nothing to decrypt. */
function describeCiphertext(host: KeyRegisterHost, id: string, version: number): string | null {
  const backups = listRoutedSets(host, id).map(({ set }) => set.title);
  if (backups.length > 0) return `the oldest and latest restore points of ${listNames(backups, 'backups')}`;
  const canaries = listStandInCanaries(host, id, version).map(({ name }) => name);
  return canaries.length === 0
    ? null
    : `the test data in ${listNames(canaries, 'files')}, because the key has no backup`;
}

function listNames(names: readonly string[], plural: string): string {
  return names.length > MAX_NAMES ? `${names.length} ${plural}` : joinWithAnd(names.map((name) => `“${name}”`));
}

function findStrongestGoal(host: KeyRegisterHost, id: string, number: number): CeremonyGoal {
  const register = host.registerState();
  const now = host.clock.now();
  const key = requireKey(register, id);
  const version = requireKeyVersion(key, number);
  if (hasTooFewLeft(quorumView(version, shareRows(register, version, now)))) return 'L1';
  if (version === currentVersion(key)) return 'L4';
  // The latest backups reject a replaced version, so it is only tested on them when that is due.
  const next = dueVerifications(register, key, now).find((due) => due.version === number);
  return next?.level === 'L4' ? 'L4' : 'L3';
}
