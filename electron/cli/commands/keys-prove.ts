/** `keys prove` tests an unsplit key against encrypted samples without using the register. */
import { Option } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import { KeyFormat } from '../../contract/recovery-keys.ts';
import { detectKeyFormat } from '../../engine/keys/key/recognise-format.ts';
import { testKey } from '../../engine/keys/quorum/ask-quorum.ts';
import { loadSampleTrial, restoreTestsOf, type SampleTrial } from '../../engine/keys/register/trials.ts';
import { toPlainUtf8, passphraseVariants, normalizeSecret } from '../../engine/base/files/typed-secret.ts';
import { readKnownAnswers, passphraseFromVariable, readKeyInput } from '../keys-input.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { TRIAL_VERDICTS } from '../../contract/tried-backups.ts';

interface ProveOptions {
  secretFile: string;
  canary: string[];
  passphraseEnv?: string;
  format?: KeyFormat;
}

export function keysProveCommand(): CliCommand {
  return new CliCommand('prove')
    .description('verify that a key decrypts a backup or other sample (needs no data folder and records nothing)')
    .requiredOption('--secret-file <file>', 'key file; - reads standard input')
    .requiredOption(
      '--canary <file>',
      'YAML file that describes the encrypted sample (repeatable)',
      (value: string, all: string[] | undefined) => [...(all ?? []), value],
    )
    .option('--passphrase-env <variable>', 'environment variable with the key file passphrase')
    .addOption(
      new Option('--format <format>', 'key file format; default: auto-detect').choices(
        KeyFormat.options.filter((one) => one !== 'kms-wrapped'),
      ),
    )
    .example('blackstart keys prove --secret-file master.key --canary answer.yaml')
    .handle(async (session, { secretFile, canary, passphraseEnv, format }: ProveOptions) => {
      const trials = readKnownAnswers(session, canary);
      const bytes = await readKeyInput(session, secretFile);
      const passphrase = passphraseFromVariable(session, passphraseEnv);
      const proofs = await testUnsplitKey(session, { bytes, format, passphrase }, trials);
      const ok = opensAll(proofs);
      session.terminal.document({ ok, level: ok ? 'L4' : null, proofs });
      for (const { name, verdict, strength, detail } of proofs)
        session.terminal.line(
          `${session.terminal.paint(TRIAL_COLOURS[verdict], TRIAL_VERDICTS[verdict])} ${name} (${strength}): ${detail}`,
        );
      return ok ? EXIT.good : EXIT.bad;
    });
}

const TRIAL_COLOURS = { opens: 'green', refused: 'red', 'cannot-tell': 'amber' } as const;

interface KeyFile {
  bytes: Uint8Array;
  format: KeyFormat | undefined;
  passphrase: Uint8Array | undefined;
}

/**
 * Returns the results of the first interpretation of the key that decrypts every sample. If none does, returns the
 * results of the first one tried.
 */
async function testUnsplitKey({ folderOptions }: Session, key: KeyFile, trials: readonly SampleTrial[]) {
  const ready = trials.map(loadSampleTrial);
  const locked = key.passphrase === undefined ? {} : { passphrase: key.passphrase };
  const attempt = async ({ format, bytes }: { format: KeyFormat; bytes: Uint8Array }) => {
    const verdict = await testKey(
      { format, bytes, ...locked },
      { trials: ready },
      { nodePath: folderOptions.nodePath },
    );
    if (verdict.proofs.length === 0)
      throw new EngineError('refused', `Cannot use the key: ${verdict.key.detail}.`, {
        hint: 'Check that the file contains the key and that --format is correct.',
      });
    return restoreTestsOf(trials, verdict);
  };
  try {
    const [way, ...others] = keyInterpretations(key);
    const first = await attempt(way);
    if (opensAll(first)) return first;
    for (const other of others) {
      const proofs = await attempt(other);
      if (opensAll(proofs)) return proofs;
    }
    return first;
  } finally {
    key.bytes.fill(0);
    key.passphrase?.fill(0);
  }
}

function opensAll(proofs: readonly { verdict: string }[]): boolean {
  return proofs.length > 0 && proofs.every(({ verdict }) => verdict === 'opens');
}

/**
 * Detects the format from the content. Raw keys are tried as typed text first and then byte for byte, because a binary
 * key may end in a newline.
 */
function keyInterpretations({
  bytes,
  format,
}: KeyFile): [{ format: KeyFormat; bytes: Uint8Array }, ...{ format: KeyFormat; bytes: Uint8Array }[]] {
  const shape = format ?? detectKeyFormat(toPlainUtf8(bytes));
  if (shape !== 'raw') return [{ format: shape, bytes }];
  return [
    { format: shape, bytes: normalizeSecret(bytes) },
    ...passphraseVariants(bytes, null)
      .map((spelling) => ({ format: shape, bytes: spelling }))
      .filter((way) => !way.bytes.equals(normalizeSecret(bytes))),
  ];
}
