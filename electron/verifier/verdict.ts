/** Decides the result from what was found in the files, and from the fingerprints that the reader trusts. */
import type { PackProblem, PackVerification } from '../contract/audit-pack.ts';
import { fingerprintOf } from './fingerprint.ts';

export interface Inspection extends Pick<PackVerification, 'signed' | 'problems' | 'ignored'> {
  subject: 'audit pack' | 'report';
  /** The key of the signature. Null if there is no valid signature. */
  vkey: string | null;
  /** Why the file is not verified, even if its signer is trusted. */
  caveat?: string;
}

/** Does not show the other fingerprint, which a reader could paste to get a green result. */
export const OTHER_KEY: PackProblem = {
  kind: 'signature.other-key',
  path: null,
  message:
    'The signing key does not match the device key fingerprint. Check the words with the sender. If they are correct, the signature is not the sender’s.',
};

export function rejected(subject: Inspection['subject'], problem: PackProblem): Inspection {
  return { subject, vkey: null, signed: null, problems: [problem], ignored: [] };
}

export interface Trust {
  /** The fingerprints that the reader entered. No other key is accepted then. */
  expected?: readonly string[];
  /** Verifier keys that are accepted if the reader entered none. */
  trusted: readonly string[];
}

/** Judges the signer of a pack, a report or a page. One of its keys is enough. */
export function judgeSigner(
  vkeys: readonly string[],
  { expected = [], trusted }: Trust,
): 'known' | 'unknown' | 'other' {
  if (expected.length > 0) return vkeys.some((vkey) => expected.includes(fingerprintOf(vkey))) ? 'known' : 'other';
  return vkeys.some((vkey) => trusted.includes(vkey)) ? 'known' : 'unknown';
}

export function decideVerdict(
  { subject, vkey, signed, problems: found, ignored, caveat }: Inspection,
  expected: readonly string[],
  trusted: readonly string[] = [],
): PackVerification {
  const isEntered = expected.length > 0;
  const signer = vkey === null ? 'unknown' : judgeSigner([vkey], { expected, trusted });
  const isKnown = signer === 'known';
  const problems = signer === 'other' ? [OTHER_KEY, ...found] : found;
  const verdict = problems.length > 0 ? 'failed' : isKnown && caveat === undefined ? 'verified' : 'unconfirmed';
  const headline = {
    verified: `Verified: the ${subject} is unchanged, and was signed with the ${isEntered ? 'key that has this fingerprint' : 'key of a trusted laptop'}.`,
    unconfirmed:
      caveat !== undefined && (isKnown || vkey === null)
        ? caveat
        : `Not verified: the ${subject} matches its signature, but without the device key fingerprint the signer is unknown.`,
    failed: `Failed: do not rely on this ${subject}.`,
  }[verdict];
  return { ok: verdict === 'verified', verdict, headline, signed, problems, ignored };
}
