/**
 * `keys verify-share` checks a single share against its fingerprint. It also works on a machine without the register.
 */
import { SHARE_SUPERSEDED } from '../../contract/share-sheets.ts';
import { Option } from 'commander';
import { EngineError } from '../../contract/errors.ts';
import { judgeRecord } from '../../contract/judge-verification.ts';
import type { VerificationRecord, VerifiedShare } from '../../contract/key-register.ts';
import type { ShareScheme } from '../../contract/recovery-keys.ts';
import { verifyShares } from '../../engine/keys/quorum/ask-quorum.ts';
import type { ShareInput } from '../../engine/keys/quorum/quorum.ts';
import { readCommitments } from '../../engine/keys/register/commitments-file.ts';
import { currentVersion } from '../../engine/keys/register/register-state.ts';
import { requireKey } from '../../engine/keys/register/register.ts';
import { toShareSet, verifyKey } from '../../engine/keys/register/verify.ts';
import { parseVerifier } from '../../engine/base/signed-note/note.ts';
import { readShareInput } from '../keys-input.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { printVerificationResult } from '../print-verification.ts';
import type { Session } from '../session.ts';
import { CliCommand } from '../cli-command.ts';
import { readVerifierKey } from '../signing-keys.ts';
import { joinPages } from '../../contract/join-pages.ts';

interface ShareOptions {
  key?: string;
  share: string[];
  publicHashes?: string;
  /** The name of `--public-hashes` on cards that custodians still hold. */
  commitments?: string;
  trust: string[];
}

export function keysVerifyShareCommand(): CliCommand {
  return new CliCommand('verify-share')
    .description('verify that a single share is unchanged (does not reconstruct the key)')
    .option('--key <id>', 'key ID; not required with --public-hashes')
    .requiredOption('--share <file...>', 'share file or share sheet photo; - reads standard input')
    .option('--public-hashes <file>', 'file created by "keys export"; no data folder is needed with this option')
    .addOption(new Option('--commitments <file>').hideHelp())
    .repeatableOption('--trust <vkey>', 'with --public-hashes: the public key that must have signed the file')
    .example('blackstart keys verify-share --key ampora-master --share - < my.share')
    .handle((session, options: ShareOptions) => {
      const file = options.publicHashes ?? options.commitments;
      return file === undefined
        ? verifyAgainstRegister(session, options)
        : verifyAgainstHashFile(session, options, file);
    });
}

async function inputsFor(session: Session, named: readonly string[], scheme: ShareScheme): Promise<ShareInput[]> {
  const shares: ShareInput[] = [];
  for (const one of named) shares.push(await readShareInput(session, one, scheme));
  return joinPages(shares);
}

async function verifyAgainstRegister(session: Session, { key, share }: ShareOptions): Promise<ExitStatus> {
  if (key === undefined)
    throw new EngineError('usage', '--key is required.', {
      hint: 'Add --key ID, or provide the fingerprints with --public-hashes FILE.',
    });
  const { host } = session.writer().escrow;
  const { scheme } = toShareSet(currentVersion(requireKey(host.registerState(), key)), [], undefined);
  const shares = await inputsFor(session, share, scheme);
  try {
    const { record } = await verifyKey(host, {
      key,
      brought: { shares },
      sharesOnly: true,
      trials: [],
      purpose: 'routine',
      operator: null,
      network: null,
    });
    return answer(
      session,
      { key, version: record.version, generation: record.generation, signers: [] },
      record.shares,
      record,
    );
  } finally {
    for (const { bytes } of shares) bytes.fill(0);
  }
}

/** Verifies against an exported fingerprint file only. Nothing is recorded. */
async function verifyAgainstHashFile(
  session: Session,
  { key, share, trust }: ShareOptions,
  named: string,
): Promise<ExitStatus> {
  const { file, signers } = readCommitments(
    session.read(named, SIZE_LIMITS.text),
    trust.map((text) => parseVerifier(readVerifierKey(session, text))),
  );
  if (key !== undefined && key !== file.key)
    throw new EngineError('refused', `These fingerprints belong to key ${file.key}, not ${key}.`, {
      hint: 'Use the fingerprints of that key, or remove --key.',
    });
  const shares = await inputsFor(session, share, file.scheme);
  try {
    const commitments = file.shares.map(({ generation, commitment }) => ({ ...commitment, generation }));
    const verdicts = await verifyShares(
      {
        scheme: file.scheme,
        shares,
        threshold: file.threshold,
        ...(file.diffusion === null ? {} : { diffusion: file.diffusion }),
      },
      commitments,
      { nodePath: session.folderOptions.nodePath },
    );
    const seen = verdicts.map(({ index, x, slot, fault, commitment, matched }): Answered => {
      const generation = matched === null ? null : (file.shares[matched]?.generation ?? null);
      const result =
        generation !== null
          ? generation === file.generation
            ? 'match'
            : 'superseded'
          : fault !== null
            ? 'unreadable'
            : commitment === 'not-enrolled'
              ? 'no-commitment'
              : 'no-match';
      const detail =
        result === 'match'
          ? 'The share matches the enrolled share.'
          : result === 'superseded'
            ? SHARE_SUPERSEDED
            : (fault?.detail ?? 'The share does not match the enrolled share.');
      return { label: shares[index]?.label ?? '', x, slot, generation, result, detail };
    });
    return answer(session, { key: file.key, version: file.version, generation: file.generation, signers }, seen);
  } finally {
    for (const { bytes } of shares) bytes.fill(0);
  }
}

type Answered = Pick<VerifiedShare, 'label' | 'x' | 'slot' | 'generation' | 'result' | 'detail'>;

/** An unreadable share is an input error, whereas a mismatch is a normal result. */
function answer(
  { terminal }: Session,
  about: { key: string; version: number; generation: number; signers: string[] },
  shares: readonly Answered[],
  record?: VerificationRecord,
): ExitStatus {
  const [only] = shares;
  if (shares.length === 1 && only?.result === 'unreadable')
    throw new EngineError('refused', `Cannot read ${only.label} as a share: ${only.detail}.`, {
      hint: 'Type or copy the share again. Nothing was stored.',
    });
  const match = shares.every(({ result }) => result === 'match');
  const ok = record === undefined ? match : judgeRecord(record) === 'passed';
  if (terminal.json) {
    const rows = shares.map(({ label, x, slot, generation, result, detail }) => ({
      file: label,
      x,
      slot,
      generation,
      match: result === 'match',
      result,
      detail,
    }));
    terminal.document({
      ...about,
      ok,
      level: match ? 'L1' : null,
      match,
      ...(rows.length === 1 ? { share: rows[0] } : {}),
      shares: rows,
    });
  }
  if (record?.doubts !== undefined) printVerificationResult(terminal, record);
  for (const { label, slot, result, detail } of shares)
    terminal.line(
      `${result === 'match' ? terminal.paint('green', 'match') : terminal.paint('red', result.replaceAll('-', ' '))}: ${slot ?? label} of ${about.key} version ${about.version}. ${detail}`,
    );
  return ok ? EXIT.good : EXIT.bad;
}
