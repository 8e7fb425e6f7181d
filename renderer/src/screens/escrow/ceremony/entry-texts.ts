/** UI strings for share and key entry. */
import { type EscrowFormat, FORMATS_IN_LINES, isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import type { ShareInputForm } from './share-buffer.ts';

export const ENTRY = {
  lead: (who: string, how: string, isL1: boolean) =>
    `${who}. ${how} ${isL1 ? 'This ceremony does not rebuild the key.' : ''}`,
  fileRead: (size: string) => `${size} read. The content stays hidden.`,
  nothingToType: 'You do not need to type it.',
  removeThisFile: 'Remove this file',
  what: (isWholeKey: boolean) => (isWholeKey ? 'key' : 'share'),
  readShortcut: 'Read it from a file or QR code',
  checkingKey: 'Checking the key',
  check: (what: string) => `Check this ${what}`,
  readFile: (fileOnly: boolean) => (fileOnly ? 'Choose the file…' : 'Read from a file or QR code…'),
  part: (form: ShareInputForm) => (form === 'words' ? 'word' : form === 'lines' ? 'line' : 'group'),
  show: (isShown: boolean, part: string) => `${isShown ? 'Hide' : 'Show'} this ${part}`,
  clear: (part: string) => `Clear this ${part}`,
  clearAll: 'Clear all',
  howToCorrect: (part: string) => `To correct a ${part}, click it, or use the arrow keys.`,
  sharesPassphrase: 'Passphrase of the shares, if there is one',
  filePassphrase: 'Passphrase of the file, if there is one',
  comparedWith: 'Compared with',
  commitment: 'The hash saved at enrolment',
  lastMatch: (day: string) => `The hash saved at enrolment; last match ${day}`,
  proves: 'What the check proves',
  recorded: 'What is recorded',
  onlyResult: 'Only the result: match or no match',
  unit: (inWords: boolean) => (inWords ? 'words' : 'characters'),
  typed: (what: string, length: number, unit: string) => `${what}, hidden, ${length} ${unit} typed`,
  typedOf: (what: string, length: number, total: number, unit: string) =>
    `${what}, hidden, ${length} of ${total} ${unit} typed`,
  hiddenLength: (length: string) => `${length} characters. They stay hidden.`,
  fileTooLarge: 'The file is larger than 20 MiB, so it cannot be a share or a key.',
  fileAdvice: { hint: 'Choose the file of one share or key, or a picture of its QR code.' },
  needInput: (fileOnly: boolean) => (fileOnly ? 'Choose the file.' : 'Nothing is entered yet.'),
  needMore: (count: number, inWords: boolean) => `${count} ${inWords ? 'words' : 'characters'} to go`,
};

export function entryLead(scheme: EscrowFormat, total: number | null, fileOnly: boolean): string {
  if (FORMATS_IN_LINES.has(scheme))
    return 'Type each line of the printout with its number, then Enter. Leave out lines that begin with #. An empty line ends it. Only dots appear.';
  if (scheme === 'age') return 'Type or paste it. Groups, line ends and small letters do not matter. Only dots appear.';
  if (scheme === 'gfsplit')
    return 'A share of gfsplit is a file, such as key.032. From paper, type its number, a hyphen and its bytes in hex. Only dots appear.';
  if (isWholeKeyFormat(scheme))
    return fileOnly
      ? 'This key is a file. Choose it from the stick. Its content stays hidden.'
      : 'Type or paste it exactly as written, with its spaces. Only dots appear.';
  if (scheme === 'slip39') return 'Type the words with a space between them. Only dots appear.';
  if (scheme === 'horcrux') return 'A Horcrux share is a file. Choose it from the stick. Its content stays hidden.';
  const what =
    total === null ? 'Type it as written on the card' : `Type all ${total} characters, in the order on the card`;
  if (scheme === 'ssss')
    return `${what}, with the name, if there is one, and the number and hyphen at the start. Spaces and capital letters do not matter. Only dots appear.`;
  return `${what}. Capital letters matter, spaces do not. Only dots appear.`;
}

export function entryTitle(what: string, loaded: boolean, fileOnly: boolean, tries: number): string {
  if (loaded) return `The ${what} is loaded. Check it now`;
  if (fileOnly) return `Choose the file of the ${what}${tries === 0 ? '' : ' again'}`;
  if (tries > 0) return `Correct the ${what}, or type it again`;
  return what === 'key' ? 'Type the key, or choose its file' : 'Type the share from your card';
}
