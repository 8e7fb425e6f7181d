import { type Paper, renderPaper } from '../../electron/engine/base/document/paper.ts';
import { signNote } from '../../electron/engine/base/signed-note/note.ts';
import { generateSigner } from './generate-signer.ts';

/** The longest words of the list, so that a layout test gets the tallest footer. */
const WORDS =
  'mushroom champion document umbrella awesome hedgehog mechanic marriage champion mushroom document remember';

/** Renders a page with the footer of a signed file, for tests of content and layout that have no data folder. */
export function htmlOf(paper: Paper): string {
  const note = signNote(`device/0\n12345\n${'A'.repeat(43)}=\n`, [generateSigner('device/00000000')]);
  return renderPaper(paper, { fingerprint: WORDS, checkpoint: { note, size: 12345, words: WORDS } });
}
