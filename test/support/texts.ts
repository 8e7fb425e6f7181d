/** Sentences of the product that more than one test file looks for: better words change one line of the tests. */
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { FIELDS, FORM } from '../../renderer/src/components/texts.ts';
import { VERIFICATION } from '../../renderer/src/screens/record/texts.ts';
import { NEW_BAG, SEAL, SIGN } from '../../renderer/src/screens/escrow/ceremony/texts.ts';
import { START_CEREMONY } from '../../renderer/src/screens/escrow/dialogs/texts.ts';
import { ITEM_FORM } from '../../renderer/src/screens/findings/texts.ts';

export const TEXTS = {
  nothingSetUp: 'No backup is proven yet',
  newPassphrase: ENROL.passphrase,
  repeatPassphrase: FIELDS.repeatPassphrase,
  passphrase: FORM.passphrase,
  noKnownKey: 'No known key signed this',
  recordIntact: VERIFICATION.recordIsIntact,
  resumeRun: 'Resume the run',
  bagNumber: SEAL.numberOnBag,
  newBagNumber: NEW_BAG.bagNumber,
  keyRebuilt: 'The shares rebuild the enrolled key',
  whoRuns: START_CEREMONY.whoRunsIt,
  ceremonyRecorded: SIGN.head.title,
  diskFull: 'The disk is full.',
  damaged: 'was changed or is damaged',
  durationForm: 'write a duration as',
  wrappedByPassphrase: 'Protected by a passphrase.',
  dateForm: ITEM_FORM.dateFormat,
  retestMissing: ITEM_FORM.needRetest,
  passphrasesDiffer: 'The passphrases are different',
} as const;
