/** `keys enroll` registers a key, and `keys combine` reconstructs it in an emergency. */
import { EngineError } from '../../contract/errors.ts';
import {
  cannotCheckEachOther,
  ShareFormat,
  FILE_ONLY_FORMATS,
  FORMATS_WITH_PASSPHRASE,
  ShareScheme,
} from '../../contract/recovery-keys.ts';
import { commitmentToWords } from '../../engine/keys/quorum/ask-quorum.ts';
import { combineKeyToFile } from '../../engine/keys/register/combine.ts';
import { requireEnrollable } from '../../engine/keys/register/enroll.ts';
import { actorName, passphraseFromVariable, readKeyInput, readOrTypeShares, readShareInputs } from '../keys-input.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { BY_OPTION, wholeNumber, parseChoice, parseTimeOption, typedPeriod } from '../option-values.ts';
import {
  enrollRecoveryKey,
  requireBackups,
  unsealsSystem,
  type EnrolmentRequest,
  type FinishedEnrolment,
} from '../../engine/features/keys/enroll-key.ts';
import type { ShareInput } from '../../engine/keys/quorum/quorum.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { Questions, requireAnswer } from '../run-in-terminal/questions.ts';
import { askSecret } from '../secret-input.ts';
import { correctEntries, typeEntries } from '../type-from-printout.ts';
import { isRemoteLocation } from '../../contract/repository-address.ts';

interface EnrollOptions {
  key: string;
  scheme: string;
  threshold?: number;
  shares?: number;
  fromDir?: string;
  secretFile?: string;
  diffusion: boolean;
  generated?: boolean;
  passphraseEnv?: string;
  title?: string;
  purpose?: string;
  algorithm?: string;
  fingerprint?: string;
  witnesses?: number;
  rotate?: boolean;
  reshare?: boolean;
  correct?: boolean;
  publicKey?: string;
  backups?: string;
  by?: string;
  everyShare?: string;
  everyQuorum?: string;
  arn?: string;
  keyVersion?: string;
  lastUnwrapped?: string;
}

export function keysEnrollCommand(): CliCommand {
  return new CliCommand('enroll')
    .description('enroll a key; stores only hashes of the key and its shares')
    .requiredOption('--key <id>', 'key ID, as used in runbooks')
    .requiredOption('--scheme <scheme>', `key or share format: ${ShareFormat.options.join(', ')}`)
    .option('--threshold <t>', 'number of shares required to reconstruct the key', wholeNumber())
    .option('--shares <n>', 'total number of shares; default: the number of files', wholeNumber())
    .option('--from-dir <dir>', 'folder with one file per share; omit to type the shares')
    .option('--secret-file <file>', 'file with the full key; - reads standard input; omit to type the key')
    .option('--public-key <file>', 'for a paperkey printout: the OpenPGP public key, which is stored in the register')
    .option('--backups <place>', 'backup file or folder to test the key against immediately')
    .option('--no-diffusion', 'for ssss: the shares were created with -D')
    .option('--generated', 'the key has at least 128 random bits, so a faster hash is safe')
    .option(
      '--passphrase-env <variable>',
      'environment variable with the passphrase for the SLIP-39 shares or key file',
    )
    .option('--title <text>', 'display name of the key')
    .option('--purpose <text>', 'what the key protects')
    .option('--algorithm <text>', 'key algorithm, for example AES-256')
    .option('--fingerprint <text>', 'public fingerprint, compared with the fingerprint found in backups')
    .option('--witnesses <n>', 'number of witnesses required for each verification (dual control)', wholeNumber())
    .option('--every-share <period>', 'interval between share checks; default: 6mo', typedPeriod)
    .option('--every-quorum <period>', 'interval between key reconstruction tests; default: 1y', typedPeriod)
    .option('--rotate', 'replace the enrolled key with a new one')
    .option('--reshare', 'enroll new shares of the same key')
    .option('--correct', 're-enroll the same key or shares to fix a typo in the enrollment')
    .option('--arn <arn>', 'for kms-wrapped: ARN of the wrapping key')
    .option('--key-version <version>', 'for kms-wrapped: version of the wrapping key')
    .timeOption('--last-unwrapped <time>', 'for kms-wrapped: when the key was last unwrapped online')
    .option(...BY_OPTION)
    .example(
      'blackstart keys enroll --key ampora-master --scheme vault --threshold 3 --shares 5 --from-dir /media/stick/shares --generated',
    )
    .handle(async (session, options: EnrollOptions) => {
      const summary = await enroll(session, options);
      const words = summary.commitment === null ? null : commitmentToWords(summary.commitment.digest);
      if (session.terminal.json)
        session.terminal.document({
          ...summary,
          words,
          shares: summary.shares.map((share) => ({ ...share, words: commitmentToWords(share.commitment.digest) })),
        });
      else printEnrolled(session, summary, words);
      return summary.opens_backups === false ? EXIT.bad : EXIT.good;
    });
}

async function enroll(session: Session, options: EnrollOptions): Promise<FinishedEnrolment> {
  const kinds = (['rotate', 'reshare', 'correct'] as const).filter((kind) => options[kind] === true);
  if (kinds.length > 1)
    throw new EngineError('usage', `${kinds.map((kind) => `--${kind}`).join(' and ')} cannot be used together.`, {
      hint: 'Use --rotate for a new key, --reshare for new shares of the same key, or --correct to fix a typo.',
    });
  const { everyShare, everyQuorum, publicKey } = options;
  const scheme = parseChoice(ShareFormat, options.scheme, `Unknown scheme "${options.scheme}".`);
  if (options.threshold === undefined && (scheme === 'vault' || scheme === 'ssss' || scheme === 'gfsplit'))
    throw new EngineError('usage', `--threshold is required because ${scheme} shares do not include their threshold.`, {
      hint: 'Add --threshold N, where N is the number of shares required to reconstruct the key.',
    });
  if (publicKey !== undefined && scheme !== 'openpgp')
    throw new EngineError('usage', '--public-key only applies to paperkey printouts.', {
      hint: 'Use it with --scheme openpgp.',
    });
  const request: Asked = {
    ...options,
    scheme,
    passphrase: passphraseFromVariable(session, options.passphraseEnv),
    publicKey: publicKey === undefined ? undefined : session.read(publicKey, SIZE_LIMITS.text),
    backups: options.backups === undefined ? undefined : backupsAt(session, options.backups),
    periods: {
      ...(everyShare === undefined ? {} : { share: everyShare }),
      ...(everyQuorum === undefined ? {} : { quorum: everyQuorum }),
    },
    total: options.shares,
    kms: {
      arn: options.arn ?? '',
      keyVersion: options.keyVersion ?? '',
      lastUnwrappedAt: parseTimeOption('--last-unwrapped', options.lastUnwrapped) ?? null,
    },
    by: actorName(options.by),
    as: kinds[0] ?? 'new',
  };
  const isTyped = options.fromDir === undefined && (options.secretFile ?? '-') === '-';
  if (isTyped && session.terminal.interactive && !FILE_ONLY_FORMATS.has(scheme)) return enrollTyped(session, request);
  const shares = await readKeyFiles(session, scheme, options);
  const { host } = session.writer().escrow;
  // The device key signs the result of the backup test.
  if (request.backups !== undefined || unsealsSystem(host, request.key)) await session.signing();
  return enrollRecoveryKey(host, { ...request, shares });
}

type Asked = Omit<EnrolmentRequest, 'shares'>;

const backupsAt = (session: Session, named: string): string => (isRemoteLocation(named) ? named : session.path(named));

/** Rejected input is kept in memory so the user can correct a single group instead of retyping everything. */
async function enrollTyped(session: Session, request: Asked): Promise<FinishedEnrolment> {
  const { io, terminal } = session;
  const { scheme, threshold = 0 } = request;
  const { host } = session.writer().escrow;
  requireEnrollable(host, request); // Fail before the user starts typing.
  if (request.backups !== undefined) await requireBackups(host, request.backups);
  let entries = await typeEntries(io, scheme, request.total);
  const hasBackups = unsealsSystem(host, request.key);
  const backups =
    request.backups ?? (hasBackups ? undefined : await offerBackup(session, scheme, threshold, entries.length));
  if (backups !== undefined || hasBackups) await session.signing();
  const mayBeLocked =
    scheme === 'borg' ? backups !== undefined : scheme !== 'age' && FORMATS_WITH_PASSPHRASE.has(scheme);
  const passphrase =
    request.passphrase ?? (mayBeLocked ? await askSecret(io, 'Passphrase (press Enter for none): ') : null);
  try {
    for (;;) {
      const shares = entries.map(({ label, text }) => ({ label, bytes: Buffer.from(text), typed: true }));
      try {
        const copy = passphrase === null ? undefined : Uint8Array.from(passphrase);
        return await enrollRecoveryKey(host, { ...request, backups, shares, passphrase: copy });
      } catch (thrown) {
        if (!(thrown instanceof EngineError) || thrown.code !== 'refused' || entries.length === 0) throw thrown;
        terminal.progress(thrown.message);
        const corrected = await correctEntries(io, scheme, entries);
        if (corrected === null) throw thrown;
        entries = corrected;
      }
    }
  } finally {
    passphrase?.fill(0);
  }
}

/** Prompts for a backup while the shares are still in memory, so they do not have to be typed again. */
async function offerBackup(
  session: Session,
  scheme: ShareFormat,
  threshold: number,
  given: number,
): Promise<string | undefined> {
  if (!cannotCheckEachOther(scheme, threshold, given)) return undefined;
  const questions = new Questions(session.io);
  questions.say(
    `With exactly ${threshold} shares, no cross-check is possible and a typo would go undetected. Decrypting a backup verifies them.`,
  );
  for (;;) {
    const named = (
      await requireAnswer(questions.line('Backup file or folder to test now (press Enter to skip): '))
    ).trim();
    if (named === '') return undefined;
    try {
      await requireBackups(session.writer().escrow.host, backupsAt(session, named));
      return backupsAt(session, named);
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      questions.say(thrown.message);
    }
  }
}

async function readKeyFiles(
  session: Session,
  format: ShareFormat,
  { secretFile, fromDir }: EnrollOptions,
): Promise<ShareInput[]> {
  const scheme = ShareScheme.safeParse(format).data;
  const orType = FILE_ONLY_FORMATS.has(format) ? '' : ' To type from a printout, run the command in a terminal.';
  if (scheme === undefined) {
    if (secretFile !== undefined) return [{ label: secretFile, bytes: await readKeyInput(session, secretFile) }];
    throw new EngineError(
      'usage',
      `--secret-file is required because a ${format} key is enrolled from a single file.`,
      {
        hint: `Specify the key file, or - to read standard input.${orType}`,
      },
    );
  }
  if (fromDir === undefined)
    throw new EngineError('usage', '--from-dir is required.', {
      hint: `Add --from-dir FOLDER, with one file per share in the folder.${orType}`,
    });
  return readShareInputs(session, [fromDir], scheme);
}

function printEnrolled({ terminal }: Session, summary: FinishedEnrolment, words: string | null): void {
  const { key, version, scheme, threshold, total, shares, superseded } = summary;
  terminal.line(
    `${summary.verified && summary.opens_backups !== false ? terminal.paint('green', 'Enrolled') : terminal.paint('amber', 'Enrolled, not verified')}: ${key} version ${version}, ${scheme}${total > 1 ? `, ${threshold} of ${total}` : ''}`,
  );
  if (words !== null || shares.length > 0) terminal.line('Fingerprints as words (not secret):');
  if (words !== null) terminal.line(`  key: ${words}`);
  for (const { slot, file, commitment } of shares)
    terminal.line(`  ${slot} (${file}): ${commitmentToWords(commitment.digest)}`);
  if (total > shares.length && shares.length > 0)
    terminal.line(
      `  ${total - shares.length} shares were not provided and can only be verified later together with other shares.`,
    );
  if (superseded !== null)
    terminal.line(
      `  The earlier shares are no longer valid. Destroy them, then record that with "blackstart keys mark-destroyed --generation ${superseded.generation}".`,
    );
  if (scheme === 'kms-wrapped') terminal.line('  This key cannot be verified offline. This is noted in the audit log.');
  for (const note of summary.notes) terminal.line(note);
  if (summary.verified) return;
  terminal.line(
    summary.opens_backups === false
      ? 'Compare each share with its printed copy, then re-enroll the shares with --correct.'
      : 'To test against a backup now, re-enroll the shares with: --correct --backups FILE',
  );
}

interface CombineOptions {
  scheme: string;
  shares: string[];
  output: string;
  iUnderstand?: boolean;
  key?: string;
  keyVersion?: number;
  threshold?: number;
  diffusion: boolean;
  passphraseEnv?: string;
  by?: string;
}

export function keysCombineCommand(): CliCommand {
  return new CliCommand('combine')
    .description('emergency only: reconstruct the key and write it to a file (audited)')
    .requiredOption('--scheme <scheme>', `secret sharing scheme: ${ShareScheme.options.join(', ')}`)
    .requiredOption(
      '--shares <file...>',
      'share files or share sheet photos (one per share), or a folder of them; - to type the shares',
    )
    .requiredOption('-o, --output <file>', 'output file for the key; must not exist')
    .option('--i-understand', 'confirm that the key will be written to the file unencrypted')
    .option('--key <id>', 'ID of the enrolled key; default: detected from the shares')
    .option('--key-version <n>', 'version of the key, from "keys status"; each replacement adds one', wholeNumber())
    .option(
      '--threshold <t>',
      'number of shares required, for a key that is not enrolled; default: all shares provided',
      wholeNumber(),
    )
    .option('--no-diffusion', 'for ssss: the shares were created with -D')
    .option('--passphrase-env <variable>', 'environment variable with the passphrase for the SLIP-39 shares')
    .option(...BY_OPTION)
    .example(
      'blackstart keys combine --scheme vault --shares 1.share 3.share 4.share -o /dev/shm/master.key --i-understand',
    )
    .handle(combine);
}

async function combine(session: Session, options: CombineOptions) {
  if (options.iUnderstand !== true)
    throw new EngineError(
      'usage',
      'This command writes the key to a file and requires confirmation. Nothing was written.',
      { hint: 'To continue, add --i-understand. Write to an in-memory folder such as /dev/shm.' },
    );
  const scheme = parseChoice(ShareScheme, options.scheme, `Unknown share scheme "${options.scheme}".`);
  const passphrase = passphraseFromVariable(session, options.passphraseEnv);
  const shares = await readOrTypeShares(session, options.shares, scheme);
  try {
    const made = await combineKeyToFile(session.writer().escrow.host, {
      scheme,
      shares,
      key: options.key,
      version: options.keyVersion,
      threshold: options.threshold ?? null,
      diffusion: options.diffusion,
      passphrase,
      out: session.path(options.output),
      by: actorName(options.by),
    });
    const { terminal } = session;
    terminal.document({ combined: made, ok: true, proven: made.proven !== 'nothing' });
    terminal.line(
      `Wrote ${made.bytes} bytes to ${made.path} (0600). ${made.proven === 'nothing' ? terminal.paint('red', 'NOT VERIFIED: this key is not enrolled, so Blackstart cannot confirm that it is correct') : `The key is ${made.key === null ? 'verified' : `${made.key} version ${made.version ?? '?'}`}: ${made.detail}`}.`,
    );
    if (made.leftOut.length > 0)
      terminal.line(
        terminal.paint('amber', `Skipped shares that do not match the enrolled ones: ${made.leftOut.join(', ')}`),
      );
    terminal.line('Delete the file immediately after use, and reseal the opened shares.');
    return EXIT.good;
  } finally {
    for (const { bytes } of shares) bytes.fill(0);
    passphrase?.fill(0);
  }
}
