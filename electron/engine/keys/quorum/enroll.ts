/** Computes commitments at enrollment. Runs only in the quorum child and returns only public data. */
import type { CommitmentMethod, KeyFormat, ShareTextLengths } from '../../../contract/recovery-keys.ts';
import { passphraseVariants } from '../../base/files/typed-secret.ts';
import type { KeyInput } from '../key/key.ts';
import { openKey } from '../key/open-key.ts';
import type { ShareSchemeReader, Share } from '../share/share.ts';
import { commitKey, commitShare, MIN_GENERATED_KEY_BYTES, commitmentMethodFor } from './commitment.ts';
import { type UsableShares, type ShareSource, selectUsableShares, sharesOf } from './examine.ts';
import type { QuorumReply } from './protocol.ts';
import { withScheme } from './read-shares.ts';
import { capitalize } from '../../../contract/wording.ts';
import { isBorgPaperKey } from '../key/borg-key.ts';
import { describeLockedFile } from '../key/locked-file.ts';

const refuse = (detail: string, index: number | null = null): QuorumReply => ({ do: 'refused', index, detail });

/** Every share must be valid and consistent with the others, because a bad enrollment would be trusted for years. */
export function commitShares(source: ShareSource, asked: CommitmentMethod | null): Promise<QuorumReply> {
  return withScheme(source, async (scheme): Promise<QuorumReply> => {
    const selected = selectUsableShares(scheme, source, []);
    const problem = problemOf(scheme, selected, source.threshold);
    if (problem !== null) return problem;
    const { usable, threshold } = selected;
    const quorum = scheme.quorum(sharesOf(usable), threshold) ?? [];
    const picked = quorum.flatMap((at) => usable[at]?.share ?? []);
    const [passphrase = null] = source.passphrase === null ? [] : passphraseVariants(source.passphrase, null);
    const secret = await scheme.combine(picked, { passphrase });
    if (typeof secret === 'string') return refuse(secret);
    const doubt = scheme.doubt?.(picked) ?? null;
    if (doubt !== null) return refuse(doubt);
    const method = asked ?? commitmentMethodFor(secret);
    if (method === 'sha256' && secret.length < MIN_GENERATED_KEY_BYTES)
      return refuse(
        'the key is too short for SHA-256 fingerprints, which would allow its shares to be guessed: use scrypt',
      );
    const shares = usable.map(({ share, index }) => ({
      index,
      x: share.x,
      slot: share.slot,
      commitment: commitShare(share, source.scheme, method),
    }));
    const enrolled = {
      scheme: source.scheme,
      threshold,
      shares,
      key: commitKey(secret),
      facts: { bytes: secret.length, algorithm: null, fingerprint: null },
      share_text: textLengthsOf(picked[0]),
    };
    secret.fill(0);
    return { do: 'enrolled-shares', enrolled };
  });
}

/** Only ssss shares have a token, which may be empty. */
function textLengthsOf(share: Share | undefined): ShareTextLengths | undefined {
  if (share === undefined || !('token' in share)) return undefined;
  const token = typeof share.token === 'string' ? share.token.replace(/\s/gu, '').length : 0;
  return { token, digits: 2 * share.canonical.length };
}

function problemOf<S extends Share>(
  scheme: ShareSchemeReader<S>,
  selected: UsableShares<S>,
  asked: number | null,
): QuorumReply | null {
  const faulty = selected.entries.find((entry) => entry.verdict.fault !== null);
  if (faulty !== undefined) return refuse(faulty.verdict.fault?.detail ?? '', faulty.verdict.index);
  const shares = selected.usable.map(({ share }) => share);
  if (scheme.quorum(shares, selected.threshold) === null)
    return refuse(`${shares.length} shares were provided, but ${selected.threshold} are required`);
  const known = shares.length > 2 ? scheme.threshold(shares, null) : shares.length;
  if (known < shares.length && asked !== null && known !== selected.threshold)
    return refuse(`the shares have a threshold of ${known}, not ${selected.threshold}`);
  if (selected.fit.state !== 'disagree') return null;
  const [bad] = selected.fit.bad;
  return refuse(
    bad === undefined
      ? `${selected.fit.detail}, or the threshold is not ${selected.threshold}`
      : 'it is inconsistent with the other shares',
    bad === undefined ? null : (selected.usable[bad]?.index ?? null),
  );
}

/** A Borg paper key is parsed even if the format is `raw`. Otherwise a typo in it would be enrolled unnoticed. */
export async function commitWholeKey(asked: KeyFormat, input: KeyInput): Promise<QuorumReply> {
  const format = asked === 'raw' && isBorgPaperKey(input.bytes) ? 'borg' : asked;
  const opened = await openKey(format, input);
  if (typeof opened === 'string') return refuse(opened);
  const locked = describeLockedFile(input.bytes);
  const enrolled = {
    format,
    key: commitKey(opened.material),
    facts: opened.facts,
    note: locked === null ? opened.note : `Only the raw bytes of the file were enrolled. ${capitalize(locked)}.`,
    public_key: opened.publicKey?.toString('base64'),
  };
  opened.material.fill(0);
  opened.secret.fill(0);
  return { do: 'enrolled-key', enrolled };
}
