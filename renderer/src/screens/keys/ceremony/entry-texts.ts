/** UI strings for share and key entry. */
import {
  type ShareFormat,
  FORMATS_IN_LINES,
  isWholeKeyFormat,
} from '../../../../../electron/contract/recovery-keys.ts';
import type { ShareInputForm } from './share-buffer.ts';

export const ENTRY = {
  lead: (who: string, how: string, isL1: boolean) =>
    `${who}. ${how} ${isL1 ? 'This ceremony does not reconstruct the key.' : ''}`,
  fileRead: (size: string) => `Read ${size}. The content is hidden.`,
  nothingToType: 'No typing is required.',
  removeThisFile: 'Remove file',
  what: (isWholeKey: boolean) => (isWholeKey ? 'key' : 'share'),
  readShortcut: 'Read from a file or QR code',
  checkingKey: 'Verifying the key',
  check: (what: string) => `Verify ${what}`,
  readFile: (fileOnly: boolean) => (fileOnly ? 'Select file…' : 'Read from file or QR code…'),
  part: (form: ShareInputForm) => (form === 'words' ? 'word' : form === 'lines' ? 'line' : 'group'),
  show: (isShown: boolean, part: string) => `${isShown ? 'Hide' : 'Show'} ${part}`,
  clear: (part: string) => `Clear ${part}`,
  clearAll: 'Clear all',
  howToCorrect: (part: string) => `To correct a ${part}, click it or use the arrow keys.`,
  sharesPassphrase: 'Share passphrase (if any)',
  filePassphrase: 'File passphrase (if any)',
  comparedWith: 'Compared with',
  commitment: 'Fingerprint from enrollment',
  lastMatch: (day: string) => `Fingerprint from enrollment; last match ${day}`,
  proves: 'Verification scope',
  recorded: 'Recorded data',
  onlyResult: 'Result only (match or no match)',
  unit: (inWords: boolean) => (inWords ? 'words' : 'characters'),
  typed: (what: string, length: number, unit: string) => `${what}, hidden, ${length} ${unit} typed`,
  typedOf: (what: string, length: number, total: number, unit: string) =>
    `${what}, hidden, ${length} of ${total} ${unit} typed`,
  hiddenLength: (length: string) => `${length} characters (hidden)`,
  fileTooLarge: 'The file is too large for a share or key (over 20 MiB).',
  fileAdvice: { hint: 'Select a file with a single share or key, or an image of its QR code.' },
  needInput: (fileOnly: boolean) => (fileOnly ? 'Select a file.' : 'Nothing has been entered yet.'),
  needMore: (count: number, inWords: boolean) => `${count} ${inWords ? 'words' : 'characters'} remaining`,
};

export function entryLead(scheme: ShareFormat, total: number | null, fileOnly: boolean): string {
  if (FORMATS_IN_LINES.has(scheme))
    return 'Type each line of the printout with its number, then press Enter. Skip lines that start with #. Finish with an empty line. Input is hidden.';
  if (scheme === 'age') return 'Type or paste the key. Spaces, line breaks and case are ignored. Input is hidden.';
  if (scheme === 'gfsplit')
    return 'A gfsplit share is a file, such as key.032. To enter it from a printout, type its number, a hyphen and its bytes in hex. Input is hidden.';
  if (isWholeKeyFormat(scheme))
    return fileOnly
      ? 'Select the key file from the USB drive. Its content is not displayed.'
      : 'Type or paste the key exactly as written, including spaces. Input is hidden.';
  if (scheme === 'slip39') return 'Type the words, separated by spaces. Input is hidden.';
  if (scheme === 'horcrux') return 'Select the Horcrux file from the USB drive. Its content is not displayed.';
  const what =
    total === null ? 'Type the share as written on the card' : `Type all ${total} characters as written on the card`;
  if (scheme === 'ssss')
    return `${what}, including the leading token (if any), number and hyphen. Spaces and case are ignored. Input is hidden.`;
  return `${what}. The share is case-sensitive, and spaces are ignored. Input is hidden.`;
}

export function entryTitle(what: string, loaded: boolean, fileOnly: boolean, tries: number): string {
  if (loaded) return `Verify the loaded ${what}`;
  if (fileOnly) return `Select the ${what} file${tries === 0 ? '' : ' again'}`;
  if (tries > 0) return `Correct or retype the ${what}`;
  return what === 'key' ? 'Type the key or select its file' : 'Type the share from your card';
}
