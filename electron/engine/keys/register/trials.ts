/** Prepares the canaries that the quorum child tests a key against. */
import { basename } from 'node:path';
import type { SampleTest } from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { KeyTestResult, KnownAnswer } from '../../../contract/known-answer.ts';
import type { KeyTestVerdict } from '../../../contract/recovery-keys.ts';
import { loadTrial } from '../quorum/ask-quorum.ts';
import type { KnownAnswerWithSamples } from '../quorum/quorum.ts';
import { sampleOf } from '../quorum/known-answer-sample.ts';

/** A sample and a description of its encryption. */
export interface SampleTrial {
  set: string | null;
  which: 'oldest' | 'newest' | 'given';
  /** The file name shown in the verification record. */
  name: string;
  answer: KnownAnswer;
  /** An absolute path, or null if no file is needed (a command or an inline public key). */
  path: string | null;
  /** Set if the sample is a backup from a set. */
  copy?: Pick<SampleTest, 'size' | 'made_at'>;
}

/**
 * @param resolve resolves a path in the canary to an absolute path
 * @throws EngineError `refused` if the canary specifies no sample
 */
export function toSampleTrial(
  answer: KnownAnswer,
  resolve: (path: string) => string,
  of: Pick<SampleTrial, 'set' | 'which'> = { set: null, which: 'given' },
): SampleTrial {
  if (answer.kind === 'command') return { ...of, answer, name: basename(answer.run[0] ?? 'command'), path: null };
  const sample = sampleOf(answer);
  if (sample === null)
    throw new EngineError('refused', 'The canary has no sample.', {
      hint: 'Add `file:` with the path of a file that the key must decrypt.',
    });
  if ('inline' in sample) return { ...of, answer, name: 'the public key', path: null };
  return { ...of, answer, name: basename(sample.file), path: resolve(sample.file) };
}

/**
 * @param index used as the ID
 * @throws EngineError `not-found` or `refused` if the sample is unreadable
 */
export function loadSampleTrial({ answer, path }: SampleTrial, index: number): KnownAnswerWithSamples {
  return loadTrial(
    String(index),
    answer.kind === 'command' || path === null ? answer : { ...answer, file: path },
    (named) => path ?? named,
  );
}

function toSampleTest(
  { set, which, name, answer, copy }: SampleTrial,
  { verdict, strength, detail, sample_sha256 }: KeyTestResult,
): SampleTest {
  return { set, which, name, kind: answer.kind, verdict, strength, detail, sample_sha256, ...copy };
}

export function restoreTestsOf(trials: readonly SampleTrial[], { proofs }: KeyTestVerdict): SampleTest[] {
  return proofs.flatMap(({ id, proof }) => {
    const trial = trials[Number(id)];
    return trial === undefined ? [] : [toSampleTest(trial, proof)];
  });
}
