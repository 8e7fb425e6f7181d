/** The `known-answer` probe checks that a secret decrypts a stored canary. */
import { basename } from 'node:path';
import type { KeyTestResult } from '../../../../contract/known-answer.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { testKnownAnswer, readSample, toSample } from '../../../keys/verify/known-answer.ts';
import { testKeyByCommand } from '../test-key-by-command.ts';
import { testKeyByGpg } from '../../../backups/core/test-key-by-gpg.ts';
import { fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';
import { sampleOf } from '../../../keys/quorum/known-answer-sample.ts';

/**
 * Fails if the key is rejected. Returns `unknown` if the secret or sample is missing, or if the test cannot tell.
 */
export const probeKnownAnswer: ProbeRunner<'known-answer'> = async (probe, context) => {
  const secret = context.secrets.get(probe.secret);
  if (secret === null)
    return unknown('secret-missing', `Secret ${probe.secret} is not available, so it was not tested.`, {
      missing_secret: probe.secret,
      secret: probe.secret,
    });
  const named = sampleOf(probe.answer);
  const sample = named && ('file' in named ? context.resolve(named.file) : PUBLIC_KEY_IN_LINE);
  const evidence: Evidence = {
    secret: probe.secret,
    kind: probe.answer.kind,
    ...(sample === null ? {} : { path: sample }),
  };
  if (probe.answer.kind === 'command')
    return verdict(
      await testKeyByCommand(probe.answer, secret.bytes(), context),
      probe.secret,
      "the command's test data",
      evidence,
    );
  if (named === null || sample === null)
    return unknown('refused', 'The check does not specify a sample. Add `file` to its `answer`.', evidence);
  if (probe.answer.kind === 'openpgp')
    return verdict(await testKeyByGpg(secret.bytes(), sample, context), probe.secret, basename(sample), evidence);
  const proof = await testKnownAnswer(
    {
      answer: probe.answer,
      secret: secret.bytes(),
      samples: ['inline' in named ? toSample(Buffer.from(named.inline)) : readSample(sample, probe.answer)],
      now: context.clock.now(),
    },
    { nodePath: context.nodePath, signal: context.signal },
  );
  return verdict(proof, probe.secret, sample === PUBLIC_KEY_IN_LINE ? 'the public key' : basename(sample), evidence);
};

const PUBLIC_KEY_IN_LINE = '(in the runbook)';

function verdict(proof: KeyTestResult, secret: string, sample: string, about: Evidence): ProbeResult {
  const evidence: Evidence = {
    ...about,
    strength: proof.strength,
    samples: proof.samples,
    opened: proof.opened,
    sample_sha256: proof.sample_sha256,
  };
  switch (proof.verdict) {
    case 'opens':
      return pass(
        `Secret ${secret} unlocks ${sample}${proof.strength === 'authenticated' ? '. This is only possible with the correct key' : `: ${proof.detail}`}.`,
        evidence,
      );
    case 'refused':
      return fail(`Secret ${secret} does not unlock ${sample}: ${proof.detail}.`, evidence);
    case 'cannot-tell':
      return unknown('no-proof', `Secret ${secret} could not be tested: ${proof.detail}.`, evidence);
  }
}
