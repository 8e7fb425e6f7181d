/**
 * Tests a key against the oldest and latest backups of each set. It uses the set's canary where applicable and
 * otherwise detects the encryption from the content.
 */
import { basename, dirname } from 'node:path';
import type { BackupInSet, SampleProof } from '../../../contract/escrow-register.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { isFile } from '../../base/files/file-access.ts';
import { WHOLE_BYTES } from '../verify/sample.ts';
import type { BackupPlace, CopyPosition, KeyToTry } from './backup-access.ts';
import { placesOfSet } from './backup-locations.ts';
import { withSystemSets } from './backup-sets.ts';
import type { RegisteredBackupSet } from './events.ts';
import { type EscrowRegisterHost, requireKey } from './register.ts';
import type { SampleTrial } from './trials.ts';

const SAMPLE = /\{\{\s*sample\s*\}\}/gu;
/** Canary kinds that add nothing to what can be detected from the file header. */
const PROGRAMS: Readonly<Partial<Record<KnownAnswer['kind'], string>>> = {
  age: 'age',
  openpgp: 'gpg',
  'openssl-enc': 'openssl',
};

interface ContentTrial {
  set: RegisteredBackupSet;
  place: BackupPlace;
  positions: CopyPosition[];
}

export interface SetTrials {
  byAnswer: SampleTrial[];
  /** These tests require the key to leave the child process. */
  byContent: ContentTrial[];
}

export const NO_SET_TRIALS: SetTrials = { byAnswer: [], byContent: [] };

export async function planSetTrials(host: EscrowRegisterHost, key: string): Promise<SetTrials> {
  const register = withSystemSets(host.registerState(), () => host.backups.listSystemBackups());
  const plan: SetTrials = { byAnswer: [], byContent: [] };
  for (const set of requireKey(register, key).sets.values())
    for (const { place, positions } of placesOfSet(set, set.answer !== undefined)) {
      const { answer } = set;
      const [backup] = answer === undefined ? [] : (await host.backups.findBackups(place)).backups;
      const trials = positions.flatMap((which) =>
        answer === undefined || backup === undefined ? [] : trialByAnswer(set.id, answer, backup, which),
      );
      if (trials.length === positions.length) plan.byAnswer.push(...trials);
      else plan.byContent.push({ set, place: answer?.kind === 'command' ? repositoryAround(place) : place, positions });
    }
  return plan;
}

/** Before repositories were supported as sets, users registered the repository's `config` file instead. */
function repositoryAround(place: BackupPlace): BackupPlace {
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

export async function tryByContent(
  { backups }: EscrowRegisterHost,
  trials: readonly ContentTrial[],
  key: KeyToTry,
): Promise<{ proofs: SampleProof[]; warnings: string[] }> {
  const proofs = new Array<SampleProof>();
  const warnings = new Array<string>();
  for (const { set, place, positions } of trials) {
    const tried = await backups.tryKey(place, positions, key);
    proofs.push(...tried.copies.map((copy) => ({ ...copy, set: set.id, sample_sha256: null })));
    warnings.push(...tried.warnings);
    if (set.answer?.kind === 'command' && tried.copies.some(({ verdict }) => verdict === 'cannot-tell'))
      warnings.push(`The command for backup set ${set.id} was not run. It requires a backup and a {{sample}} argument`);
  }
  return { proofs, warnings };
}
