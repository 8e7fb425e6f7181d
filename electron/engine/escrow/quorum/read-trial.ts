/** Reads what a known answer names, so that a key can be tried on it. */
import { sampleOf, type KnownAnswer } from '../../../contract/known-answer.ts';
import { EngineError } from '../../../contract/errors.ts';
import { readSample, toSample } from '../proof/sample.ts';
import type { KnownAnswerWithSamples } from './quorum.ts';

/**
 * @param resolve makes a path of the answer absolute
 * @throws EngineError `not-found` without the sample, `refused` when the answer names none
 */
export function loadTrial(id: string, answer: KnownAnswer, resolve: (path: string) => string): KnownAnswerWithSamples {
  if (answer.kind === 'command') return { id, answer, samples: [toSample(Buffer.from(JSON.stringify(answer.run)))] }; // the command is all there is
  const sample = sampleOf(answer);
  if (sample === null)
    throw new EngineError('refused', `The known answer ${id} has no sample.`, {
      hint: 'Give `file` in its `answer`.',
    });
  return {
    id,
    answer,
    samples: ['file' in sample ? readSample(resolve(sample.file), answer) : toSample(Buffer.from(sample.inline))],
  };
}
