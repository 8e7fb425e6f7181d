/** Tests the application's key against encrypted values in a restored backup. */
import { testKnownAnswer, toSample } from '../../keys/verify/known-answer.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { faultNotVerified, NOT_SHOWN } from '../../backups/core/fault.ts';
import { levelFailed, levelVerified, levelUnverified } from '../../backups/core/levels.ts';
import { withShownDetail } from '../../backups/core/reading.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import type { KeyTrial } from '../read/node.ts';

/** More samples add no confidence, and each one costs a key derivation. */
const MAX_SAMPLES = 1_000;
const BY = 'test decryption';

type Key = Omit<NonNullable<BackupSpec['key']>, 'query'>;
/** Returns one encrypted value on each line. */
type ReadValues = () => Promise<string | QueryFailed>;

export async function tryKeyOn(key: Key, read: ReadValues, context: BackupContext): Promise<KeyTrial> {
  context.tracker?.begin('key-proven');
  const start = context.clock.uptime();
  const { result, facts = {} } = await decryptSamples(key, read, context);
  const shown = withShownDetail(result, context);
  const detail = context.redactor.text(shown.detail);
  return { result: { ...shown, detail }, facts, ms: Math.round(context.clock.uptime() - start) };
}

async function decryptSamples(
  key: Key,
  read: ReadValues,
  context: BackupContext,
): Promise<Pick<KeyTrial, 'result'> & Partial<KeyTrial>> {
  const secret = context.secrets.get(key.secret);
  if (secret === null)
    return {
      result: levelUnverified(BY, `the secret ${key.secret} is not available`),
      facts: { key_missing: key.secret },
    };
  const answer = await read();
  if (answer instanceof QueryFailed) {
    const failed = 'the query for an encrypted value failed';
    const detailWithData = `${failed}: ${answer.message}`;
    return { result: levelFailed(BY, { ...faultNotVerified(`${failed}: ${NOT_SHOWN}`), detailWithData }) };
  }
  const values = answer.split('\n').filter((value) => value !== '' && value !== '\\N');
  if (values.length === 0)
    return {
      result: levelFailed(BY, faultNotVerified('the query returned no encrypted values, so the key was not tested')),
    };
  context.progress('testing the key on an encrypted value');
  const samples = values.slice(0, MAX_SAMPLES).map((value) => toSample(Buffer.from(value, 'utf8')));
  const proof = await testKnownAnswer(
    { answer: key.answer, secret: secret.bytes(), samples, now: context.clock.now() },
    { nodePath: context.nodePath, signal: context.signal },
  );
  const facts = { key: { secret: key.secret, strength: proof.strength, samples: proof.samples, opened: proof.opened } };
  switch (proof.verdict) {
    case 'opens':
      return { result: levelVerified(`${BY}, ${proof.strength}`, proof.detail), facts };
    case 'refused': {
      const detail = `the key ${key.secret} does not decrypt this backup: ${proof.detail}`;
      return { result: levelFailed(BY, { fault: 'wrong-key', detail }), facts };
    }
    case 'cannot-tell':
      return { result: levelUnverified(BY, proof.detail), facts };
  }
}
