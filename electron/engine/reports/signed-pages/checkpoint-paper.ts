/** A page for one audit log checkpoint. Its words and QR code are in the footer, as on every exported page. */
import type { Checkpoint } from '../../../contract/audit-log.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { pairs } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderPart } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';

const TITLE = 'Audit log checkpoint';
const ADVICE =
  'Store this page away from the laptop. To detect a modified or replaced audit log, give its entry count and words to “blackstart audit-log match”.';

export function checkpointPaper({ size, at, hash, note }: Checkpoint): Paper {
  const facts = pairs([
    ['Entries', size],
    ['Time', formatUtcDateTime(at)],
    ['Root hash', hash],
  ]);
  const blocks = [facts, { kind: 'code', text: note, label: 'Signed note' } as const];
  return {
    title: TITLE,
    body: [sheetHeader(TITLE, ADVICE), ...renderPart({ id: 'note', title: 'Signed note', blocks })],
  };
}
