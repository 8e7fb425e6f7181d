/** Known answers that a key is tried on: from a file that a person names, or the oldest and newest backup of a set. */
import { globSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { SampleProof, SampleFilesView } from '../../../contract/escrow-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import { sampleOf, type KeyProof, type KnownAnswer } from '../../../contract/known-answer.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { isFile } from '../../base/files/file-access.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { loadTrial } from '../quorum/ask-quorum.ts';
import type { KnownAnswerWithSamples } from '../quorum/quorum.ts';
import type { RegisteredBackupSet } from './events.ts';
import type { RegisteredKey } from './register-state.ts';

/** One sample with the way in which it is sealed. */
export interface SampleTrial {
  set: string | null;
  which: 'oldest' | 'newest' | 'given';
  /** What the record calls it: a file's name. */
  name: string;
  answer: KnownAnswer;
  /** Absolute; null for what needs no file: a command, a public key that stands in the answer. */
  path: string | null;
}

/**
 * @param resolve absolute path of one that the answer names
 * @throws EngineError `refused` when the answer names no sample
 */
export function toSampleTrial(
  answer: KnownAnswer,
  resolve: (path: string) => string,
  of: Pick<SampleTrial, 'set' | 'which'> = { set: null, which: 'given' },
): SampleTrial {
  if (answer.kind === 'command') return { ...of, answer, name: basename(answer.run[0] ?? 'command'), path: null };
  const sample = sampleOf(answer);
  if (sample === null)
    throw new EngineError('refused', 'The known answer has no sample.', {
      hint: 'Add `file:` with the path of a file that the key must open.',
    });
  if ('inline' in sample) return { ...of, answer, name: 'the public key', path: null };
  return { ...of, answer, name: basename(sample.file), path: resolve(sample.file) };
}

/** The oldest and the newest sample of each backup set of a key, and what of them cannot be looked at here. */
export function trialsOfKey({ sets }: RegisteredKey): { trials: SampleTrial[]; lacks: string[] } {
  if (sets.size === 0)
    return { trials: [], lacks: ['No backup set was opened, because none is registered for this key'] };
  const looks = [...sets.values()].map((set) => ({ set, look: viewSampleFiles(set) }));
  const trials = looks.flatMap(({ set, look }) =>
    WHICH.flatMap((which): SampleTrial[] => {
      const file = look[which];
      return file === null
        ? []
        : [{ set: set.id, which, name: basename(file.path), answer: set.answer, path: file.path }];
    }),
  );
  return { trials, lacks: looks.flatMap(({ look }) => look.lacks) };
}

const WHICH = ['oldest', 'newest'] as const;

/** What the samples of a set are on this laptop, now. */
export function viewSampleFiles(
  set: Pick<RegisteredBackupSet, 'title' | 'samples' | 'oldest' | 'newest'>,
): SampleFilesView {
  const found = set.samples === null ? null : filesOf(set.samples);
  const paths = { oldest: set.oldest ?? found?.[0] ?? null, newest: set.newest ?? found?.at(-1) ?? null };
  const missing = WHICH.flatMap((which) => {
    const path = paths[which];
    return path !== null && isFile(path)
      ? []
      : [
          `The ${which} sample of ${set.title} is not here${path === null ? ` (${set.samples ?? 'none is named'})` : ` (${path})`}`,
        ];
  });
  return { files: found?.length ?? null, oldest: fileAt(paths.oldest), newest: fileAt(paths.newest), lacks: missing };
}

function fileAt(path: string | null): SampleFilesView['oldest'] {
  const state = path === null ? undefined : statSync(path, { throwIfNoEntry: false });
  return path === null || state?.isFile() !== true ? null : { path, size: state.size, at: state.mtime.toISOString() };
}

/** A file that is named itself, whatever its name; of a pattern all backups, oldest first. */
function filesOf(pattern: string): string[] {
  if (isFile(pattern)) return [pattern];
  return globSync(pattern)
    .filter((path) => isFile(path) && !isCompanionFile(path))
    .map((path) => ({ path, at: statSync(path).mtimeMs }))
    .sort((a, b) => a.at - b.at || compareCodeUnits(a.path, b.path))
    .map(({ path }) => path);
}

/** @param index becomes the id. EngineError `not-found` or `refused` for a sample that cannot be read */
export function loadSampleTrial({ answer, path }: SampleTrial, index: number): KnownAnswerWithSamples {
  return loadTrial(
    String(index),
    answer.kind === 'command' || path === null ? answer : { ...answer, file: path },
    (named) => path ?? named,
  );
}

export function toSampleProof(
  { set, which, name, answer }: SampleTrial,
  { verdict, strength, detail, sample_sha256 }: KeyProof,
): SampleProof {
  return { set, which, name, kind: answer.kind, verdict, strength, detail, sample_sha256 };
}
