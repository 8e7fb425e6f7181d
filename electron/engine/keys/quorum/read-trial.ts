/** Loads the sample that a canary refers to. */
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { EngineError } from '../../../contract/errors.ts';
import { readSample, toSample } from '../verify/sample.ts';
import type { KnownAnswerWithSamples } from './quorum.ts';
import { sampleOf } from './known-answer-sample.ts';

/**
 * @param resolve resolves a path in the canary to an absolute path
 * @throws EngineError `not-found` if the sample is missing, or `refused` if the canary specifies none
 */
export function loadTrial(id: string, answer: KnownAnswer, resolve: (path: string) => string): KnownAnswerWithSamples {
  if (answer.kind === 'command') return { id, answer, samples: [toSample(Buffer.from(JSON.stringify(answer.run)))] }; // There is no file, so the command itself serves as the sample.
  const sample = sampleOf(answer);
  if (sample === null)
    throw new EngineError('refused', `Canary ${id} has no sample.`, {
      hint: 'Set the `file` field in its `answer`.',
    });
  return {
    id,
    answer,
    samples: ['file' in sample ? readSample(resolve(sample.file), answer) : toSample(Buffer.from(sample.inline))],
  };
}
