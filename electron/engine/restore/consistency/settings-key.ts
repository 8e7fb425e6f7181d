/**
 * Checks whether the key in the restored config files decrypts the restored database. Only Fernet is supported, because
 * its tokens and keys are self-identifying. With other ciphers, a wrong key is indistinguishable from an unknown key
 * derivation.
 */
import { join } from 'node:path';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { testKnownAnswer, toSample } from '../../keys/verify/known-answer.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import type { Finding } from '../../detection/applications/find-layouts.ts';
import { findSettingsFiles } from '../../backups/core/settings-files.ts';

const FERNET_SETTING = /^[^#;\n]{0,200}?fernet_?keys?\b(.*)$/gimu;
const FERNET_KEY = /(?<![\w+/-])[\w+/-]{43}=/gu;
const MAX_KEYS = 20;
const MAX_TOKENS = 200;

export async function readSettingsKeys(files: RestoredFiles): Promise<string[]> {
  const names = findSettingsFiles(files.list).map(({ name }) => name);
  if (names.length === 0) return [];
  const folder = await files.onDisk(names);
  const keys = names
    .flatMap((name) => [...(tryReadText(join(folder, name)) ?? '').matchAll(FERNET_SETTING)])
    .flatMap(([, value = '']) => value.match(FERNET_KEY) ?? [])
    .map((key) => key.replaceAll('+', '-').replaceAll('/', '_'));
  return [...new Set(keys)].slice(0, MAX_KEYS);
}

export async function trySettingsKeys(
  keys: readonly string[],
  tokens: readonly string[],
  { clock, nodePath, signal }: Pick<BackupContext, 'clock' | 'nodePath' | 'signal'>,
): Promise<Finding | null> {
  if (keys.length === 0 || tokens.length === 0) return null;
  const proof = await testKnownAnswer(
    {
      answer: KnownAnswer.parse({ kind: 'fernet' }),
      secret: Buffer.from(keys.join(',')),
      samples: tokens.slice(0, MAX_TOKENS).map((token) => toSample(Buffer.from(token))),
      now: clock.now(),
    },
    { nodePath, signal },
  ).catch(() => null);
  if (proof === null || proof.verdict === 'cannot-tell')
    return {
      outcome: 'warn',
      text: 'The Fernet key in the config files could not be tested against the database. Test the backup again.',
    };
  const { opened, samples } = proof;
  // A healthy database can still contain values from before a key rotation.
  if (opened > 0)
    return {
      outcome: 'pass',
      text: `The Fernet key in the config files decrypts ${opened} of ${samples} sampled values.`,
    };
  return {
    outcome: 'warn',
    text: 'The Fernet key in the restored config files does not decrypt the values in the database. Find the key that the application actually uses, and back it up.',
  };
}
