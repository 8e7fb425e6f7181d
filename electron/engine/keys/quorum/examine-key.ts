/** Verifies an unsplit key (L3 and L4). Runs only in the quorum child. */
import type { KeyFormat, KeyVerdict } from '../../../contract/recovery-keys.ts';
import { enrolledVariants } from '../key/bare-key.ts';
import { isBorgPaperKey } from '../key/borg-key.ts';
import type { KeyInput, OpenedKey } from '../key/key.ts';
import { openKey } from '../key/open-key.ts';
import { keyMatches } from './commitment.ts';
import { type ExaminedKey, summariseVerdict, acceptSampleTest, tryKey } from './examine.ts';
import type { KeyCheckMessage, LoadedKeyCheck } from './protocol.ts';
import { isShareFault } from '../share/share.ts';
import { readSheet } from '../sheet/read-sheet.ts';

export async function examineKey(format: KeyFormat, input: KeyInput, asked: LoadedKeyCheck): Promise<ExaminedKey> {
  const sheet = readSheet(input.bytes);
  const opened =
    sheet !== null && isShareFault(sheet)
      ? sheet.detail
      : await openCommitted(format, { ...input, bytes: sheet?.key ?? input.bytes }, asked.keyCommitment);
  const nothing = { shares: [], threshold: null, agreement: null, used: [] };
  if (typeof opened === 'string')
    return {
      verdict: summariseVerdict(
        { ...nothing, key: { state: 'none', detail: opened, facts: null }, proofs: [] },
        asked.trials.length,
      ),
      secret: null,
    };
  const proofs = await tryKey(opened.secret, asked, input);
  const key = acceptSampleTest(judge(opened, asked.keyCommitment), proofs);
  opened.material.fill(0);
  return { verdict: summariseVerdict({ ...nothing, key, proofs }, asked.trials.length), secret: opened.secret };
}

/** Also matches a key that was enrolled in a different representation. */
async function openCommitted(
  format: KeyFormat,
  input: KeyInput,
  commitment: KeyCheckMessage['keyCommitment'],
): Promise<OpenedKey | string> {
  const first = await openKey(format, input);
  if (commitment === null) return first;
  const spellings = enrolledVariants(format, input.bytes);
  const distinct = spellings.filter(
    (one, at) => spellings.findIndex(({ material }) => material.equals(one.material)) === at,
  );
  const committed = distinct.find(({ material }) => keyMatches(material, commitment));
  if (committed !== undefined) return committed;
  if (format !== 'raw' || !isBorgPaperKey(input.bytes)) return first;
  const isCommitted = typeof first !== 'string' && keyMatches(first.material, commitment);
  return isCommitted ? first : openKey('borg', input); // The Borg parser reports which line has the typo.
}

function judge(opened: OpenedKey, commitment: KeyCheckMessage['keyCommitment']): KeyVerdict {
  const { facts } = opened;
  if (commitment !== null) {
    return keyMatches(opened.material, commitment)
      ? { state: 'match', detail: 'the key matches the enrolled key', facts }
      : { state: 'mismatch', detail: 'the key does not match the enrolled key', facts };
  }
  if (opened.authentic)
    return {
      state: 'self-proven',
      detail: 'the key is usable, but there is no fingerprint to verify it against',
      facts,
    };
  return { state: 'unproven', detail: 'there is no fingerprint to verify the key against', facts };
}
