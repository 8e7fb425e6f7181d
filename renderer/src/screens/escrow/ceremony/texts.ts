/** UI strings for key ceremonies. */
import type {
  CeremonyShare,
  CeremonyView,
  SampleProof,
  SealState,
  ShareResult,
} from '../../../../../electron/contract/escrow-register.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { pluralize, capitalize } from '../../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../../components/texts.ts';
import { withoutRepeats } from '../../../../../electron/contract/tried-copies.ts';

/** Strings for the ceremony layout and its step list. */
export const CEREMONY = {
  title: 'Ceremony',
  loading: 'Loading the ceremony.',
  network: (isOffline: boolean) => (isOffline ? 'Laptop is offline' : 'Laptop is online: disconnect it if you can'),
  pauseShortcut: 'Pause the ceremony',
  pause: 'pause the ceremony',
  pauseTyping: 'pause, and clear this entry',
  leave: (isHeld: boolean) => (isHeld ? 'leave; the shares stay in memory for up to 1 hour' : 'leave'),
  cancelCeremony: 'Cancel ceremony…',
  readFromFile: 'read from a file',
  nothingEnteredYet: 'nothing entered yet',
  typed: (typed: number, total: number, unit: string) => `${typed} of ${total} ${unit}`,
  stepsOfCeremony: 'Steps of the ceremony',
  heading: (isWholeKey: boolean) => (isWholeKey ? 'The key' : 'Custodians'),
  progress: (done: number, total: number) => `${done} of ${total} finished`,
  open: 'bag open',
  bagNotInOrder: { word: 'Bag or seal not as expected', shape: 'overridden', tone: 'amber' } as const,
  finish: 'Finish',
  rebuildKey: 'Rebuild the key',
  writeRecord: 'Write the record',
  sign: 'Sign',
};

/** Strings for a ceremony that is started from a run step. */
export const IN_RUN = {
  title: (title: string, version: number, step: string) => `${title} v${version}, for the step “${step}”`,
  loading: 'Loading the escrow register.',
  escrow: 'Escrow',
  otherCeremony: 'Another ceremony is in progress',
  finishOther: (title: string) => `${title} is being verified. First finish or cancel that ceremony under Keys.`,
  unknownKey: (keyId: string) => `The key “${keyId}” is not in escrow on this laptop`,
  unknownKeyAdvice: 'Provide the secret in another way, or enrol the key under Keys.',
  backToStep: 'Back to the step',
  deliver: 'Give the key to the run',
};

/** The four stages that each share goes through. */
export const STAGES = {
  seal: { stage: 'seal', word: 'Check the seal' },
  enter: (isWholeKey: boolean) => `Enter the ${isWholeKey ? 'key' : 'share'}`,
  verdict: { stage: 'verdict', word: 'Result' },
  newBag: { stage: 'new-bag', word: 'Seal a new bag' },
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
        title: `${name} is ${whole ? 'the enrolled one' : 'unchanged'}`,
        detail: whole ? 'This is the key that was enrolled.' : 'This is exactly the share that was enrolled.',
      };
    case 'no-match':
      return {
        state: { word: 'No match', shape: 'failed', tone: 'red' },
        title: `${name} does not match`,
        detail: null,
      };
    case 'superseded':
      return {
        state: { word: 'An old share', shape: 'stale', tone: 'amber' },
        title: `${name} is an old share`,
        detail: 'The key was re-split later. This share no longer counts. Destroy it.',
      };
    case 'destroyed':
      return {
        state: { word: 'Recorded as destroyed', shape: 'failed', tone: 'red' },
        title: `${name} is recorded as destroyed`,
        detail: 'But it is here. Find out where it was.',
      };
    case 'unreadable':
      return {
        state: { word: 'Not readable', shape: 'failed', tone: 'red' },
        title: `${name} cannot be read`,
        detail: whole
          ? 'This is not a key in the expected format, or its passphrase is wrong.'
          : 'This is not a share in the expected format.',
      };
    case 'not-entered':
      return {
        state: { word: 'Not entered', shape: 'skipped', tone: 'grey' },
        title: `${name} was not entered`,
        detail: 'Nothing was compared.',
      };
    case 'no-commitment':
      return {
        state: { word: 'Nothing to compare with', shape: 'unknown', tone: 'amber' },
        title: `${name} cannot be verified`,
        detail: 'It was not enrolled, so there is nothing to compare it with.',
      };
  }
}

export function ceremonyShareLabel({ state, result }: CeremonyShare): StatusLabel {
  switch (state) {
    case 'waiting':
      return { word: 'Waiting', shape: 'pending', tone: 'grey' };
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
  lead: 'Do this before you open the bag. Read the number from the bag itself, not from a list.',
  openBag: 'Open the bag',
  numberOnBag: 'Number on the bag',
  otherNumber: (expected: string) =>
    `The register says ${expected}. If the bag shows another number, continue: it is recorded as a deviation.`,
  sealIs: 'The seal is',
  witnessSaw: (name: string) => `${name} is here and has seen the bag and the seal`,
  addPhoto: 'Add a photo of the seal…',
  photoHint: (isWholeKey: boolean) =>
    `The photo is kept with the record. Never photograph the ${isWholeKey ? 'key' : 'share'}.`,
  needSeal: 'Choose the state of the seal.',
  needNumber: 'Type the number on the bag.',
  photoTooLarge: 'The photo is larger than 20 MiB.',
  needWitness: (name: string) => `${name} must confirm the bag and seal.`,
};

export const SEALS: readonly { value: SealState; label: string; detail: string }[] = [
  { value: 'whole', label: 'Intact', detail: 'Nobody opened it' },
  { value: 'broken', label: 'Broken', detail: 'Cut, torn or glued back' },
  { value: 'missing', label: 'Missing', detail: 'No seal, or no bag' },
  { value: 'not-looked', label: 'Not checked', detail: 'Nobody could look at it' },
];

export const SKIP_SHARE = {
  title: (slot: string) => `Skip ${slot}`,
  skipShare: 'Skip share…',
  consequence: (slot: string) => `${slot} is recorded as not checked, with your reason. It stays due.`,
  reason: { label: 'Reason', placeholder: 'e.g. the custodian is travelling' },
};

export function proofOf({ scheme, goal }: CeremonyView): string {
  if (!isWholeKeyFormat(scheme)) return VERDICT.shareUnchanged;
  return goal === 'L4' ? 'This is the enrolled key, and it opens the backups' : VERDICT.enrolledKey;
}

/** Strings for stage 3, the result. */
export const VERDICT = {
  result: 'Result',
  attempts: 'Attempts',
  proven: 'Proven',
  nothing: 'nothing',
  shareUnchanged: 'The share is unchanged; the key itself is not tested',
  opensBackups: (count: number) => `The key opens ${pluralize(count, 'backup', 'backups')}`,
  enrolledKey: 'This is the enrolled key',
  seal: 'Seal it in a new bag',
  keepAndSeal: 'Keep this result and seal a new bag',
  enterItAgain: 'Enter it again',
};

/** Strings for stage 4, resealing the share. */
export const NEW_BAG = {
  title: (slot: string) => `Seal ${slot} in a new bag`,
  lead: (who: string) => `${who} puts it into a new bag while everybody watches. The number of the bag is recorded.`,
  recordNewBag: 'Record the new bag',
  bagNumber: 'Number of the new bag',
  sealNumber: 'Seal number, if there is one',
  done: (isSkipped: boolean, slot: string, bag: string) =>
    isSkipped ? `${slot} was skipped` : `${slot} is sealed in the new bag ${bag}`,
  mayLeave: (custody: { custodian: string } | null) =>
    `${custody === null ? 'The custodian' : custody.custodian} may leave.`,
  next: (name: string) => `Next: ${name}`,
  rebuild: (busy: boolean, entered: number) => (busy ? 'Rebuilding the key' : `Rebuild the key from ${entered} shares`),
  continueToResult: 'Continue to the result',
  needNumber: 'Type the number of the new bag.',
  oldNumber: 'This is the number of the old bag. Use a new one.',
};

/** Strings for reconstructing the key and recording the result. */
export const END = {
  notEntered: {
    title: 'The key was not entered yet',
    lead: 'When you enter the key, it is compared with the hash saved at enrolment.',
  },
  enterKey: 'Enter the key',
  sharesEntered: (missing: number, entered: number) =>
    missing > 0
      ? `${pluralize(missing, 'more share is', 'more shares are')} needed to rebuild the key`
      : `${entered} shares matched: enough to rebuild the key`,
  howRebuilt: 'The key is rebuilt in a separate process, tested, and cleared from memory. Nobody sees it.',
  goTo: (slot: string, custody: { custodian: string } | null) =>
    `Go to ${slot}${custody === null ? '' : `, ${custody.custodian}`}`,
  rebuild: (busy: boolean) => (busy ? 'Rebuilding the key' : 'Rebuild the key'),
  writeRecord: 'Write the record',
  whySkipped: (slots: string, count: number) => `Why ${slots} ${count === 1 ? 'was' : 'were'} not checked`,
  reasonExample: 'e.g. not needed today; due in March',
  endReason: 'It is over',
  notAllPassed: { word: 'Not all passed', shape: 'needs', tone: 'amber' },
  recorded: (hasFailed: boolean, signers: readonly string[]) =>
    `${hasFailed ? 'Not every check passed. ' : ''}Recorded${signers.length > 0 ? ` and signed by ${signers.join(' and ')}` : ''}`,
  readRecord: 'Read the record…',
  finish: (holdsShares: boolean) => (holdsShares ? 'Finish and clear the shares from memory' : 'Finish'),
  needShares: (missing: number) => `${pluralize(missing, 'more matching share is', 'more matching shares are')} needed`,
  needCheck: 'No share was checked yet.',
  needBag: (slot: string) => `${slot} is still out of its bag.`,
  needReason: (count: number) => `Enter why ${pluralize(count, 'share was', 'shares were')} not checked.`,
} as const;

/** Strings for the ceremony results. */
export const FINDINGS = {
  agree: { word: 'The shares agree', shape: 'sensed', tone: 'green' },
  disagree: { word: 'The shares disagree', shape: 'failed', tone: 'red' },
  'cannot-tell': { word: 'The shares cannot be compared', shape: 'unknown', tone: 'grey' },
  whatToDo: (isWholeKey: boolean) =>
    isWholeKey
      ? 'What to do: find another copy of the key, and verify that one.'
      : 'What to do: verify each failed share again. If it fails again, re-split the key while enough good shares exist.',
  noSample: 'The key was not tried on a backup. Add a backup set on the screen Keys.',
  sample: (which: string, set: string | null, opens: boolean, strength: string | null) =>
    `${which}${set === null ? '' : ` backup of the set “${set}”`}${opens && strength !== null ? `; ${strength}` : ''}`,
} as const;

const QUORUM_VERDICTS: Readonly<Record<NonNullable<CeremonyView['quorum']>['state'], StatusLabel & { title: string }>> =
  {
    match: { word: 'Match', shape: 'sensed', tone: 'green', title: 'The shares rebuild the enrolled key' },
    'self-proven': {
      word: 'Opens a sample',
      shape: 'sensed',
      tone: 'green',
      title: 'The shares rebuild a key that opens a backup sample',
    },
    mismatch: { word: 'No match', shape: 'failed', tone: 'red', title: 'The shares rebuild a different key' },
    unproven: {
      word: 'Not proven',
      shape: 'unknown',
      tone: 'amber',
      title: 'The rebuilt key could not be verified',
    },
    none: { word: 'Not rebuilt', shape: 'failed', tone: 'red', title: 'No key could be rebuilt' },
  };

const WHOLE_KEY_VERDICTS: typeof QUORUM_VERDICTS = {
  match: { ...QUORUM_VERDICTS.match, title: 'This is the enrolled key' },
  'self-proven': { ...QUORUM_VERDICTS['self-proven'], title: 'The key opens a backup sample' },
  mismatch: { ...QUORUM_VERDICTS.mismatch, title: 'This is a different key' },
  unproven: { ...QUORUM_VERDICTS.unproven, title: 'The key could not be verified' },
  none: { ...QUORUM_VERDICTS.none, word: 'Not readable', title: 'The key could not be read' },
};

/** Returns null if the key decrypted every backup. */
export function verdictOfUnopened(all: readonly SampleProof[]): { title: string; state: StatusLabel } | null {
  const proofs = withoutRepeats(all);
  const count = (wanted: SampleProof['verdict']): number => proofs.filter(({ verdict }) => verdict === wanted).length;
  const [shut, untried] = [count('refused'), count('cannot-tell')];
  const backups = pluralize(proofs.length, 'backup', 'backups');
  if (shut > 0)
    return {
      title: `This is the enrolled key, but it ${shut === proofs.length ? 'opens none' : `does not open ${shut}`} of ${backups}`,
      state: PROOF_LABELS.refused,
    };
  if (proofs.length > 0 && untried === 0) return null;
  return {
    title: `This is the enrolled key, but it could not be tried on ${untried === proofs.length ? 'any backup' : `${untried} of ${backups}`}`,
    state: PROOF_LABELS['cannot-tell'],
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
        ? 'No share was compared yet'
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

export const PROOF_LABELS: Readonly<Record<SampleProof['verdict'], StatusLabel>> = {
  opens: { word: 'Opens', shape: 'sensed', tone: 'green' },
  refused: { word: 'Does not open', shape: 'failed', tone: 'red' },
  'cannot-tell': { word: 'Could not be tried', shape: 'unknown', tone: 'amber' },
};

export const SIGN = {
  head: {
    title: 'The record is written. Sign it now',
    lead: 'Each person signs for what they saw. A signature covers this record only, and shows any later change.',
  },
  signAs: (name: string) => `Sign as ${name}`,
  signed: { word: 'Signed', shape: 'confirmed', tone: 'green' },
  signing: { word: 'Signing', shape: 'needs', tone: 'amber' },
  waiting: { word: 'Waiting', shape: 'pending', tone: 'grey' },
  passphrase: (name: string) => `Blackstart passphrase of ${name}`,
  passphraseIsMissing: 'Enter the passphrase.',
} as const;

export const RECORD_SIDE = {
  present: 'People present',
  custodian: 'custodian',
  operator: 'operator',
  witness: 'witness',
  otherBag: 'This is not the expected bag. Ask the custodian why. You can continue; it is recorded as a deviation.',
  dualControl: 'A witness is present so that nobody is alone with a share or a key.',
  bag: 'Bag',
  registered: 'Expected number',
  noNumber: 'no number',
  found: 'Number on bag',
  noBag: (isUnchecked: boolean) => (isUnchecked ? 'not checked yet' : 'none'),
  seal: 'Seal',
  askedFirst: 'not checked yet',
  sealState: (seal: string, hasPhoto: boolean) => `${seal}${hasPhoto ? ', photo kept' : ''}`,
  opened: 'Opened',
  notYet: 'not yet',
  openedAt: (time: string) => `${time} UTC`,
  newBag: 'New bag',
  askedLast: 'not sealed yet',
  newBagNumber: (bag: string, seal: string | null) => `${bag}${seal !== null ? `, seal ${seal}` : ''}`,
  record: 'Record',
  heading: (isWholeKey: boolean) => (isWholeKey ? 'Key' : 'Share'),
  number: 'Number',
  shareNumber: (slot: string, total: number, threshold: number) => `${slot} (the key needs ${threshold} of ${total})`,
  format: 'Format',
  lastCheck: 'Last check',
  never: 'never',
  lastResult: (day: string, ok: boolean) => `${day}, ${ok ? 'matched' : 'did not match'}`,
  nextDue: 'Next due',
  none: 'none',
  keepItSafe: 'Keep it safe',
  keyWarning: 'Anybody who sees the key can use it. It is checked in a separate process and then cleared from memory.',
  quorum: 'Shares entered',
  entered: (entered: number, threshold: number) =>
    `${entered} matched, ${threshold} needed. Shares are kept only in memory, until the ceremony ends.`,
  deviations: 'Deviations',
  mismatch: (isWholeKey: boolean) => `If the ${isWholeKey ? 'key' : 'share'} does not match`,
  keyMismatch:
    'Enter the key again, or use another copy. The mismatch is recorded. Without the right key, its backups cannot be opened.',
  shareMismatch: (threshold: number) =>
    `Read the card carefully and enter the share again. The mismatch is recorded. The key can still be rebuilt if ${threshold} other shares match.`,
};

export const CANCEL = {
  dialog: { title: 'Cancel the ceremony', escape: 'continue the ceremony', label: 'Cancel the ceremony' },
  consequence:
    'The entered shares are cleared from memory, and no verification is recorded. The journal keeps the start of the ceremony and your reason.',
  openBags: (bags: string) => `Open bags: ${bags}. Seal them before anybody leaves the room.`,
  reason: 'Reason',
};

/** Returns the custodian's name, or the share's name if it has no custodian. */
export function holderName({ custody, slot }: CeremonyShare): string {
  return custody === null ? capitalize(slot) : custody.custodian;
}
