/**
 * The exported fingerprint file. It lets a custodian verify a share (L1) on the command line without the register or
 * the laptop that stores it. The format is a signed note: `blackstart/escrow-commitments/v1` followed by one line of
 * JSON.
 */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { KeyCommitment, ShareCommitment, ShareScheme } from '../../../contract/recovery-keys.ts';
import { RecoveryKeyId } from '../../../contract/key-register.ts';
import { formatSizeLimit, SIZE_LIMITS } from '../../../contract/limits.ts';
import { canonicalJson } from '../../audit-log/journal/canonical.ts';
import { openNote, type Verifier } from '../../base/signed-note/note.ts';
import { type RegisteredKey, type KeyVersion, currentGeneration } from './register-state.ts';

const HEADER = 'blackstart/escrow-commitments/v1';

export const CommitmentsFile = z.object({
  key: RecoveryKeyId,
  title: z.string(),
  version: z.int(),
  generation: z.int(),
  scheme: ShareScheme,
  threshold: z.int(),
  total: z.int(),
  diffusion: z.boolean().nullable(),
  commitment: KeyCommitment.nullable(),
  /** The current generation followed by superseded ones, so an old share can be identified as such. */
  shares: z.array(z.object({ generation: z.int(), slot: z.string(), commitment: ShareCommitment })),
  issued_at: z.string(),
});
export type CommitmentsFile = z.infer<typeof CommitmentsFile>;

/**
 * Returns the text to sign.
 * @throws EngineError `refused` if the key has no shares
 */
export function formatCommitmentsFile(key: RegisteredKey, version: KeyVersion, now: number): string {
  const { enrolled, generation } = currentGeneration(version);
  const scheme = ShareScheme.safeParse(enrolled.scheme);
  if (!scheme.success)
    throw new EngineError(
      'refused',
      `Key ${key.key} was not split into shares (${enrolled.scheme}), so there are no fingerprints to export for custodians.`,
      { hint: 'To verify the key itself, run: blackstart keys verify' },
    );
  const shares = version.generations
    .toReversed()
    .flatMap((one) =>
      [...one.shares.values()].flatMap(({ slot, commitment }) =>
        commitment === null ? [] : [{ generation: one.generation, slot, commitment }],
      ),
    );
  const file: CommitmentsFile = {
    key: key.key,
    title: key.title,
    version: version.version,
    generation,
    scheme: scheme.data,
    threshold: enrolled.threshold,
    total: enrolled.total,
    diffusion: enrolled.diffusion,
    commitment: enrolled.commitment,
    shares,
    issued_at: new Date(now).toISOString(),
  };
  return `${HEADER}\n${canonicalJson(z.record(z.string(), z.json()).parse(JSON.parse(JSON.stringify(file))))}\n`;
}

export interface VerifiedCommitments {
  file: CommitmentsFile;
  /** Trusted keys with a valid signature. Empty if no signer is known. */
  signers: string[];
}

/**
 * @param bytes the signed note, or just its JSON body
 * @param trusted keys to verify the signature with; if any are given, one of them must have signed
 * @throws EngineError `refused` if the file or its signature is invalid
 */
export function readCommitments(bytes: Uint8Array, trusted: readonly Verifier[] = []): VerifiedCommitments {
  if (bytes.length > SIZE_LIMITS.text) throw refused(`it is larger than ${formatSizeLimit(SIZE_LIMITS.text)}`);
  const text = Buffer.from(bytes).toString('utf8');
  const isNote = text.startsWith(`${HEADER}\n`);
  if (trusted.length > 0 && !isNote) throw refused('it is not signed');
  const opened = trusted.length > 0 ? openNote(text, [...trusted]) : null;
  if (opened !== null && opened.signedBy.length === 0) throw refused('it is not signed by a trusted key');
  const body = opened?.text ?? text;
  return {
    file: parseBody(isNote ? (body.split('\n')[1] ?? '') : body),
    signers: opened?.signedBy.map(({ name }) => name) ?? [],
  };
}

function parseBody(json: string): CommitmentsFile {
  try {
    return CommitmentsFile.parse(JSON.parse(json));
  } catch {
    throw refused('its content is invalid');
  }
}

function refused(why: string): EngineError {
  return new EngineError('refused', `Invalid fingerprint file: ${why}.`, {
    hint: 'To export a new file, run: blackstart keys export --key ID -o FILE',
  });
}
