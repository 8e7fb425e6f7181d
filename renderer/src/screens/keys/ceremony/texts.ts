/** UI strings for key ceremonies. */
import { SHARE_SUPERSEDED } from '../../../../../electron/contract/share-sheets.ts';
import type {
  CeremonyShare,
  CeremonyView,
  SampleTest,
  SealState,
  ShareResult,
} from '../../../../../electron/contract/key-register.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { pluralize, capitalize } from '../../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../../components/texts.ts';
import { withoutRepeats } from '../../../../../electron/contract/tried-backups.ts';
import { GONE_LABELS } from '../texts.ts';

/** Strings for the ceremony layout and its step list. */
export const CEREMONY = {
  title: 'Key ceremony',
  loading: 'Loading the ceremony…',
  network: (isOffline: boolean) => (isOffline ? 'Laptop is offline' : 'Laptop is online: disconnect if possible'),
  pauseShortcut: 'Pause ceremony',
  pause: 'pause ceremony',
  pauseTyping: 'pause and clear input',
  leave: (isHeld: boolean) => (isHeld ? 'leave (shares stay in memory for up to 1 hour)' : 'leave'),
  cancelCeremony: 'Cancel ceremony…',
  readFromFile: 'loaded from file',
  nothingEnteredYet: 'nothing entered yet',
  typed: (typed: number, total: number, unit: string) => `${typed} of ${total} ${unit}`,
  stepsOfCeremony: 'Ceremony steps',
  heading: (isWholeKey: boolean) => (isWholeKey ? 'Key' : 'Custodians'),
  progress: (shares: readonly CeremonyShare[]) =>
    `${shares.filter(({ result }) => result === 'match').length} of ${shares.length} verified`,
  enterSheet: (name: string) => `${name}: enter your share sheet`,
  open: 'bag open',
  bagNotInOrder: { word: 'Bag or seal mismatch', shape: 'overridden', tone: 'amber' } as const,
  finish: 'Finish',
  rebuildKey: 'Reconstruct the key',
  writeRecord: 'Record the result',
  sign: 'Sign',
  notSigned: 'Not signed',
};

/** Strings for a ceremony that is started from a run step. */
export const IN_RUN = {
  title: (title: string, version: number, step: string) => `${title} v${version} for step “${step}”`,
  loading: 'Loading the key register…',
  escrow: 'Key ceremony',
  otherCeremony: 'Another ceremony is in progress',
  finishOther: (title: string) => `${title} is being verified. Finish or cancel that ceremony under Keys first.`,
  unknownKey: (keyId: string) => `Key “${keyId}” is not enrolled on this laptop`,
  unknownKeyAdvice: 'Provide the secret another way, or enroll the key under Keys.',
  backToStep: 'Back to step',
  deliver: 'Release key to the run',
};

/** The four stages that each share goes through. */
export const STAGES = {
  seal: { stage: 'seal', word: 'Check the seal' },
  enter: (isWholeKey: boolean) => `Enter the ${isWholeKey ? 'key' : 'share'}`,
  verdict: { stage: 'verdict', word: 'Result' },
  newBag: { stage: 'new-bag', word: 'Seal in a new bag' },
} as const;

interface ShareVerdictText {
  state: StatusLabel;
  title: string;
  /** Null if the engine's message is sufficient. */
  detail: string | null;
}

/** Returns the headline for a result. The engine's detailed message is shown below it. */
export function describeShareResult(result: ShareResult, name: string, whole = false): ShareVerdictText {
  switch (result) {
    case 'match':
      return {
        state: { word: 'Match', shape: 'sensed', tone: 'green' },
        title: `${name} ${whole ? 'matches' : 'is unchanged'}`,
        detail: whole ? 'The key matches the enrolled key.' : 'The share matches the enrolled share exactly.',
      };
    case 'no-match':
      return {
        state: { word: 'No match', shape: 'failed', tone: 'red' },
        title: `${name} does not match`,
        detail: null,
      };
    case 'superseded':
      return {
        state: { word: 'Superseded', shape: 'stale', tone: 'amber' },
        title: `${name} is superseded`,
        detail: SHARE_SUPERSEDED,
      };
    case 'destroyed':
      return {
        state: { word: 'Recorded as destroyed', shape: 'failed', tone: 'red' },
        title: `${name} is recorded as destroyed`,
        detail: 'The share still exists. Investigate where it has been.',
      };
    case 'unreadable':
      return {
        state: { word: 'Unreadable', shape: 'failed', tone: 'red' },
        title: `${name} is unreadable`,
        detail: whole
          ? 'The key is not in the expected format, or the passphrase is incorrect.'
          : 'The share is not in the expected format.',
      };
    case 'not-entered':
      return {
        state: { word: 'Not entered', shape: 'skipped', tone: 'grey' },
        title: `${name} was not entered`,
        detail: 'No comparison was made.',
      };
    case 'no-commitment':
      return {
        state: { word: 'No fingerprint', shape: 'unknown', tone: 'amber' },
        title: `${name} cannot be verified`,
        detail: 'The share was not enrolled, so there is no fingerprint to compare it with.',
      };
  }
}

export function ceremonyShareLabel({ state, result, gone }: CeremonyShare): StatusLabel {
  switch (state) {
    case 'waiting':
      return gone === undefined ? { word: 'Waiting', shape: 'pending', tone: 'grey' } : GONE_LABELS[gone];
    case 'bag':
    case 'share':
      return { word: 'Bag open', shape: 'needs', tone: 'amber' };
    case 'left-out':
      return { word: 'Skipped', shape: 'skipped', tone: 'grey' };
    case 'verdict':
    case 'sealed':
      return describeShareResult(result ?? 'not-entered', '').state;
  }
}

/** Strings for stage 1, the seal check. */
export const SEAL = {
  title: (who: string) => `${who}: check the seal`,
  lead: 'Check the seal before opening the bag. Read the number from the bag itself, not from a list.',
  openBag: 'Open the bag',
  numberOnBag: 'Bag number',
  otherNumber: (expected: string) =>
    `The register lists ${expected}. If the bag has a different number, you can continue, and a deviation is recorded.`,
  sealIs: 'Seal condition',
  witnessSaw: (name: string) => `${name} is present and has inspected the bag and seal`,
  addPhoto: 'Add seal photo…',
  photoHint: (isWholeKey: boolean) =>
    `This photo is stored with the verification record, so it must not show the ${isWholeKey ? 'key' : 'share'}.`,
  needSeal: 'Select the seal condition.',
  needNumber: 'Enter the bag number.',
  photoTooLarge: 'The photo is larger than 20 MiB.',
  needWitness: (name: string) => `${name} must confirm the bag and seal.`,
};

export const SEALS: readonly { value: SealState; label: string; detail: string }[] = [
  { value: 'whole', label: 'Intact', detail: 'Not opened' },
  { value: 'broken', label: 'Broken', detail: 'Cut, torn or reglued' },
  { value: 'missing', label: 'Missing', detail: 'No seal or no bag' },
  { value: 'not-looked', label: 'Not checked', detail: 'Could not be inspected' },
];

export const SKIP_SHARE = {
  title: (slot: string) => `Skip ${slot}`,
  skipShare: 'Skip share…',
  consequence: (slot: string) =>
    `${slot} will be recorded as not checked, with your reason. Its verification remains due.`,
  reason: { label: 'Reason', placeholder: 'e.g. the custodian is travelling' },
};

export function evidenceOf({ scheme, goal }: CeremonyView): string {
  if (!isWholeKeyFormat(scheme)) return VERDICT.shareUnchanged;
  return goal === 'L4' ? 'The key matches the enrolled key and decrypts the tested files' : VERDICT.enrolledKey;
}

/** Strings for stage 3, the result. */
export const VERDICT = {
  result: 'Result',
  attempts: 'Attempts',
  proven: 'Verified',
  nothing: 'nothing',
  shareUnchanged: 'The share is unchanged; the key itself is not tested',
  opensBackups: (count: number) => `The key decrypts ${pluralize(count, 'backup', 'backups')}`,
  enrolledKey: 'The key matches the enrolled key',
  seal: 'Seal in a new bag',
  accept: (hasBags: boolean) => (hasBags ? 'Accept result and reseal' : 'Accept result'),
  enterItAgain: 'Enter again',
};

/** Strings for stage 4, resealing the share. */
export const NEW_BAG = {
  title: (slot: string) => `Seal ${slot} in a new bag`,
  lead: (who: string) => `${who} seals it in a new bag in view of all participants. The bag number is recorded.`,
  recordNewBag: 'Record new bag',
  bagNumber: 'New bag number',
  sealNumber: 'Seal number (if any)',
  done: (isSkipped: boolean, slot: string, bag: string) =>
    isSkipped ? `${slot} was skipped` : `${slot} is sealed in new bag ${bag}`,
  mayLeave: (custody: { custodian: string } | null) =>
    `${custody === null ? 'The custodian' : custody.custodian} may leave.`,
  next: (name: string) => `Next: ${name}`,
  rebuild: (busy: boolean, entered: number) =>
    busy ? 'Reconstructing the key' : `Reconstruct key from ${entered} shares`,
  continueToResult: 'Continue to result',
  needNumber: 'Enter the new bag number.',
  oldNumber: 'This is the old bag number. Use a new bag.',
};

/** Strings for reconstructing the key and recording the result. */
export const END = {
  notEntered: {
    title: 'Key not entered yet',
    lead: 'Enter the key to compare it with the fingerprint from enrollment.',
  },
  enterKey: 'Enter the key',
  sharesEntered: (missing: number, entered: number) =>
    missing > 0
      ? `${pluralize(missing, 'more share is', 'more shares are')} required to reconstruct the key`
      : `${entered} shares matched: quorum reached`,
  howRebuilt: 'The key is reconstructed in a separate process, tested and wiped from memory. It is never displayed.',
  goTo: (slot: string, custody: { custodian: string } | null) =>
    `Go to ${slot}${custody === null ? '' : `, ${custody.custodian}`}`,
  rebuild: (busy: boolean) => (busy ? 'Reconstructing the key' : 'Reconstruct the key'),
  writeRecord: 'Record the result',
  whySkipped: (slots: string, count: number) => `Reason why ${slots} ${count === 1 ? 'was' : 'were'} not checked`,
  reasonExample: 'e.g. not needed today; due in March',
  endReason: 'Ceremony complete',
  recorded: (hasFailed: boolean, signers: readonly string[]) =>
    `${hasFailed ? 'Not all checks passed. ' : ''}Recorded${signers.length > 0 ? ` and signed by ${signers.join(' and ')}` : ', but not signed'}`,
  readRecord: 'View verification record…',
  finish: (holdsShares: boolean) => (holdsShares ? 'Finish and wipe shares from memory' : 'Finish'),
  needShares: (missing: number) =>
    `${pluralize(missing, 'more matching share is', 'more matching shares are')} required`,
  needCheck: 'No shares have been checked yet.',
  needBag: (slot: string) => `${slot} has not been resealed.`,
  needReason: (count: number) => `Enter a reason why ${pluralize(count, 'share was', 'shares were')} not checked.`,
} as const;

/** Strings for the ceremony results. */
export const FINDINGS = {
  agree: { word: 'Shares consistent', shape: 'sensed', tone: 'green' },
  disagree: { word: 'Shares inconsistent', shape: 'failed', tone: 'red' },
  'cannot-tell': { word: 'Shares cannot be cross-checked', shape: 'unknown', tone: 'grey' },
  whatToDo: (isWholeKey: boolean) =>
    isWholeKey
      ? 'Next step: find another copy of the key and verify it.'
      : 'Next step: verify each failed share again. If it still fails, re-split the key while enough valid shares remain.',
  noSample: 'The key was not tested against a backup. Add a backup under Keys.',
  sample: (which: string, set: string | null, opens: boolean, strength: string | null) =>
    `${which}${set === null ? '' : ` restore point of “${set}”`}${opens && strength !== null ? `; ${strength}` : ''}`,
} as const;

const QUORUM_VERDICTS: Readonly<Record<NonNullable<CeremonyView['quorum']>['state'], StatusLabel & { title: string }>> =
  {
    match: { word: 'Match', shape: 'sensed', tone: 'green', title: 'The shares reconstruct the enrolled key' },
    'self-proven': {
      word: 'Decrypts a sample',
      shape: 'sensed',
      tone: 'green',
      title: 'The shares reconstruct a key that decrypts a backup sample',
    },
    mismatch: { word: 'No match', shape: 'failed', tone: 'red', title: 'The shares reconstruct a different key' },
    unproven: {
      word: 'Not verified',
      shape: 'unknown',
      tone: 'amber',
      title: 'The reconstructed key could not be verified',
    },
    none: { word: 'Not reconstructed', shape: 'failed', tone: 'red', title: 'The key could not be reconstructed' },
  };

const WHOLE_KEY_VERDICTS: typeof QUORUM_VERDICTS = {
  match: { ...QUORUM_VERDICTS.match, title: 'The key matches the enrolled key' },
  'self-proven': { ...QUORUM_VERDICTS['self-proven'], title: 'The key decrypts a backup sample' },
  mismatch: { ...QUORUM_VERDICTS.mismatch, title: 'The key does not match the enrolled key' },
  unproven: { ...QUORUM_VERDICTS.unproven, title: 'The key could not be verified' },
  none: { ...QUORUM_VERDICTS.none, word: 'Unreadable', title: 'The key could not be read' },
};

/** Returns null if the key decrypted every backup. */
export function verdictOfUnopened(all: readonly SampleTest[]): { title: string; state: StatusLabel } | null {
  const proofs = withoutRepeats(all);
  const count = (wanted: SampleTest['verdict']): number => proofs.filter(({ verdict }) => verdict === wanted).length;
  const shut = count('refused');
  const untried = count('cannot-tell');
  const backups = pluralize(proofs.length, 'backup', 'backups');
  if (shut > 0)
    return {
      title: `The key matches the enrolled key but does not decrypt ${proofs.length === 1 ? 'the backup' : `${shut} of ${backups}`}`,
      state: EVIDENCE_LABELS.refused,
    };
  if (proofs.length > 0 && untried === 0) return null;
  return {
    title: `The key matches the enrolled key but could not be tested against ${untried === proofs.length ? 'any backup' : `${untried} of ${backups}`}`,
    state: EVIDENCE_LABELS['cannot-tell'],
  };
}

/** A key that matches but does not decrypt every backup must not be shown as a success. */
export function ceremonyVerdict({ quorum, shares, scheme, proofs, goal }: CeremonyView): {
  title: string;
  state: StatusLabel;
} {
  const unopened = quorum?.state === 'match' && goal === 'L4' ? verdictOfUnopened(proofs) : null;
  if (unopened !== null) return unopened;
  const words = isWholeKeyFormat(scheme) ? WHOLE_KEY_VERDICTS : QUORUM_VERDICTS;
  if (quorum !== null) return { title: words[quorum.state].title, state: words[quorum.state] };
  const entered = shares.filter(({ result }) => result !== null && result !== 'not-entered');
  const matched = entered.filter(({ result }) => result === 'match').length;
  const good = entered.length > 0 && matched === entered.length;
  return {
    title:
      entered.length === 0
        ? 'No shares verified yet'
        : `${matched} of ${pluralize(entered.length, 'share', 'shares')} matched`,
    state: good
      ? { word: 'Match', shape: 'sensed', tone: 'green' }
      : {
          word: 'Not all match',
          shape: entered.length === 0 ? 'pending' : 'failed',
          tone: entered.length === 0 ? 'grey' : 'red',
        },
  };
}

export const EVIDENCE_LABELS: Readonly<Record<SampleTest['verdict'], StatusLabel>> = {
  opens: { word: 'Decrypts', shape: 'sensed', tone: 'green' },
  refused: { word: 'Does not decrypt', shape: 'failed', tone: 'red' },
  'cannot-tell': { word: 'Could not be tested', shape: 'unknown', tone: 'amber' },
};

export const LINK_LABELS: Readonly<Record<SampleTest['verdict'], StatusLabel>> = {
  opens: { ...EVIDENCE_LABELS.opens, word: 'Passed' },
  refused: { ...EVIDENCE_LABELS.refused, word: 'Failed' },
  'cannot-tell': { ...EVIDENCE_LABELS['cannot-tell'], word: 'Not tested' },
};

export const SIGN = {
  head: {
    title: 'Sign the verification record',
    lead: 'Each participant signs to confirm what they witnessed. A signature covers only this record and makes any later change detectable.',
  },
  signAs: (name: string) => `Sign as ${name}`,
  signed: { word: 'Signed', shape: 'confirmed', tone: 'green' },
  signing: { word: 'Signing', shape: 'needs', tone: 'amber' },
  waiting: { word: 'Waiting', shape: 'pending', tone: 'grey' },
  passphrase: (name: string) => `Blackstart passphrase for ${name}`,
  passphraseIsMissing: 'Enter the passphrase.',
} as const;

export const RECORD_SIDE = {
  present: 'Participants',
  custodian: 'custodian',
  operator: 'operator',
  witness: 'witness',
  otherBag: 'The bag number is not the expected one. Ask the custodian why. If you continue, a deviation is recorded.',
  dualControl: 'A witness ensures that no one is left alone with a share or key.',
  bag: 'Bag',
  registered: 'Expected number',
  noNumber: 'no number',
  found: 'Actual number',
  noBag: (isUnchecked: boolean) => (isUnchecked ? 'not checked yet' : 'none'),
  seal: 'Seal',
  askedFirst: 'not checked yet',
  sealState: (seal: string, hasPhoto: boolean) => `${seal}${hasPhoto ? ', photo saved' : ''}`,
  opened: 'Opened',
  notYet: 'not yet',
  openedAt: (time: string) => `${time} UTC`,
  newBag: 'New bag',
  askedLast: 'not sealed yet',
  newBagNumber: (bag: string, seal: string | null) => `${bag}${seal !== null ? `, seal ${seal}` : ''}`,
  record: 'Verification record',
  heading: (isWholeKey: boolean) => (isWholeKey ? 'Key' : 'Share'),
  number: 'Number',
  shareNumber: (slot: string, total: number, threshold: number) => `${slot} (${threshold} of ${total} required)`,
  format: 'Format',
  lastCheck: 'Last check',
  never: 'never',
  lastResult: (day: string, ok: boolean) => `${day}, ${ok ? 'matched' : 'did not match'}`,
  nextDue: 'Next due',
  none: 'none',
  keepItSafe: 'Key handling',
  keyWarning: 'Anyone who sees the key can use it. It is verified in a separate process and then wiped from memory.',
  quorum: 'Shares entered',
  entered: (entered: number, threshold: number) =>
    `${entered} matched, ${threshold} required. Shares are held only in memory, until the ceremony ends.`,
  deviations: 'Deviations',
  mismatch: (isWholeKey: boolean) => `If the ${isWholeKey ? 'key' : 'share'} does not match`,
  keyMismatch:
    'Enter the key again, or use another copy. The mismatch is recorded. The backups cannot be decrypted without the correct key.',
  shareMismatch: (threshold: number) =>
    `Check the card carefully and enter the share again. The mismatch is recorded. The key can still be reconstructed if ${threshold} other shares match.`,
};

export const CANCEL = {
  dialog: { title: 'Cancel ceremony', escape: 'continue ceremony', label: 'Cancel ceremony' },
  consequence:
    'The entered shares are wiped from memory. A share or backup that has failed is recorded as a failed verification. Otherwise, the audit log only keeps the start of the ceremony and your reason.',
  ofSigning:
    'The entered shares are wiped from memory. The result stays recorded, without the missing signatures. To add them later, run: blackstart keys sign',
  openBags: (bags: string) => `Open bags: ${bags}. Reseal them before anyone leaves the room.`,
  reason: 'Reason',
};

/** Returns the custodian's name, or the share's name if it has no custodian. */
export function holderName({ custody, slot }: CeremonyShare): string {
  return custody === null ? capitalize(slot) : custody.custodian;
}
