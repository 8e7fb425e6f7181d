/**
 * Tests a key against the oldest and latest backups of each set. It uses the set's canary where applicable and
 * otherwise detects the encryption from the content.
 */
import { EngineError } from '../../../contract/errors.ts';
import { describeVaultSecret } from '../../../contract/vault.ts';
import { afterSteps, endOfChain } from './chain-steps.ts';
import { readVaultSecret, tryUnsealing, type VaultSecretRequest } from './vault-snapshots.ts';
import { basename, dirname } from 'node:path';
import type { BackupInSet, SampleTest } from '../../../contract/key-register.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { isFile } from '../../base/files/file-access.ts';
import { WHOLE_BYTES } from '../verify/sample.ts';
import type { StoredLocation, CopyPosition, KeyRoute, KeyToTry, TriedKey } from './backup-access.ts';
import { locationsOfSet } from './backup-locations.ts';
import { listRoutedSets } from './backup-sets.ts';
import type { RegisteredBackupSet } from './events.ts';
import { type KeyRegisterHost } from './register.ts';
import type { SampleTrial } from './trials.ts';

const SAMPLE = /\{\{\s*sample\s*\}\}/gu;
/** Canary kinds that add nothing to what can be detected from the file header. */
const PROGRAMS: Readonly<Partial<Record<KnownAnswer['kind'], string>>> = {
  age: 'age',
  openpgp: 'gpg',
  'openssl-enc': 'openssl',
};

interface ContentTrial {
  key: string;
  route: KeyRoute;
  set: RegisteredBackupSet;
  place: StoredLocation;
  positions: CopyPosition[];
}

export interface SetTrials {
  byAnswer: SampleTrial[];
  /** These tests require the key to leave the child process. */
  byContent: ContentTrial[];
}

export const NO_SET_TRIALS: SetTrials = { byAnswer: [], byContent: [] };

export async function planSetTrials(host: KeyRegisterHost, key: string): Promise<SetTrials> {
  const plan: SetTrials = { byAnswer: [], byContent: [] };
  for (const { set, route } of listRoutedSets(host, key))
    for (const { place, positions } of locationsOfSet(set, set.answer !== undefined)) {
      const answer = route.by === 'decrypting' ? set.answer : undefined;
      const [backup] = answer === undefined ? [] : (await host.backups.findBackups(place)).backups;
      const trials = positions.flatMap((which) =>
        answer === undefined || backup === undefined ? [] : trialByAnswer(set.id, answer, backup, which),
      );
      if (trials.length === positions.length) plan.byAnswer.push(...trials);
      else
        plan.byContent.push({
          key,
          set,
          route,
          place: answer?.kind === 'command' ? repositoryAround(place) : place,
          positions,
        });
    }
  return plan;
}

/** Before repositories were supported as sets, users registered the repository's `config` file instead. */
function repositoryAround(place: StoredLocation): StoredLocation {
  return basename(place.at) === 'config' ? { ...place, at: dirname(place.at) } : place;
}

/** Returns an empty list if the canary does not apply to this backup. */
function trialByAnswer(set: string, answer: KnownAnswer, backup: BackupInSet, which: CopyPosition): SampleTrial[] {
  const { name, at, size, made_at } = backup[which];
  if (backup.is_repository) return [];
  const trial = { set, which, name, answer, path: at, copy: { size, made_at } };
  if (answer.kind === 'command') {
    const run = answer.run.map((word) => word.replace(SAMPLE, () => at));
    const isGiven = run.slice(1).some((word) => word === at || word.endsWith(`=${at}`));
    return isGiven ? [{ ...trial, answer: { ...answer, run } }] : [];
  }
  const program = PROGRAMS[answer.kind];
  const isOtherKind = program !== undefined && backup.encryption !== null && backup.encryption !== program;
  return !isFile(at) || isOtherKind || (program === 'gpg' && size > WHOLE_BYTES) ? [] : [trial];
}

function tryRoute(host: KeyRegisterHost, trial: ContentTrial, key: KeyToTry): Promise<TriedKey> {
  const { route, place, positions } = trial;
  switch (route.by) {
    case 'decrypting':
      return host.backups.tryKey(place, positions, key);
    case 'kit':
      return host.backups.tryThroughKit(place, positions, key);
    case 'unsealing':
      return tryUnsealing(host, place, positions, key.secret);
    case 'vault-secret':
      return tryVaultSecret(host, trial, { key: trial.key, unsealKey: key.secret, secret: route.secret });
  }
}

async function tryVaultSecret(
  host: KeyRegisterHost,
  { place, positions }: ContentTrial,
  request: VaultSecretRequest,
): Promise<TriedKey> {
  const name = describeVaultSecret(request.secret);
  let value: Buffer | undefined;
  try {
    const read = await readVaultSecret(host, request);
    value = read.value;
    const tried = await host.backups.tryKey(place, positions, { secret: value });
    return afterSteps([{ name, verdict: 'opens', detail: `read ${read.source}` }], tried);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return endOfChain([{ name, verdict: 'cannot-tell', detail: thrown.message.replace(/\.$/u, '') }], place, positions);
  } finally {
    value?.fill(0);
  }
}

/** The snapshots in one place are those of one Vault, even if their names do not form a series. */
function asOneVault(copies: TriedKey['copies']): TriedKey['copies'] {
  const snapshots = copies
    .filter(({ seal, made_at }) => seal !== undefined && made_at !== undefined)
    .toSorted((a, b) => Date.parse(a.made_at ?? '') - Date.parse(b.made_at ?? ''));
  const ends = [
    snapshots.find(({ which }) => which === 'oldest'),
    snapshots.findLast(({ which }) => which === 'newest'),
  ];
  return copies.filter((copy) => !snapshots.includes(copy) || ends.includes(copy));
}

export async function tryByContent(
  host: KeyRegisterHost,
  trials: readonly ContentTrial[],
  key: KeyToTry,
): Promise<{ proofs: SampleTest[]; warnings: string[] }> {
  const proofs = new Array<SampleTest>();
  const warnings = new Array<string>();
  for (const trial of trials) {
    const { set } = trial;
    const tried = await tryRoute(host, trial, key);
    proofs.push(...asOneVault(tried.copies).map((copy) => ({ ...copy, set: set.id, sample_sha256: null })));
    warnings.push(...tried.warnings);
    if (set.answer?.kind === 'command' && tried.copies.some(({ verdict }) => verdict === 'cannot-tell'))
      warnings.push(
        `The command for backup ${set.id} was not run. It requires a restore point and a {{sample}} argument`,
      );
  }
  return { proofs, warnings };
}
