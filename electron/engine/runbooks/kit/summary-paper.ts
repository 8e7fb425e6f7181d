/** The kit summary as a page, to print and keep in the laptop's case. */
import type { KitOverview, KitRow, KitRowState } from '../../../contract/kit.ts';
import { describeValidity, KIT_ROW_LABELS, KIT_SUMMARY } from '../../../contract/kit-wording.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { type ReportCell, type ReportPart, type StatusMark, statusMark } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { sheetPaper } from '../../base/document/sheet.ts';

const TONES: Readonly<Record<KitRowState, StatusMark['tone']>> = {
  measured: 'good',
  said: 'good',
  overridden: 'care',
  expired: 'care',
  unknown: 'care',
  failed: 'bad',
};

const toDay = (instant: string): string => instant.slice(0, 10);

export function kitSummaryPaper({ laptop, at, good_until: until, itself, brings_back, pins }: KitOverview): Paper {
  const toCells = (row: KitRow): ReportCell[] => [
    statusMark(TONES[row.state], KIT_ROW_LABELS[row.state]),
    row.what,
    row.found,
    row.verified_at === null ? '–' : toDay(row.verified_at),
    describeValidity(row, Date.parse(at), toDay),
  ];
  const toPart = (id: string, title: string, head: readonly string[], rows: ReportCell[][]): ReportPart => ({
    id,
    title,
    blocks: [{ kind: 'table', head, rows, none: 'No checks yet.' }],
  });
  const pinned = pins.map(({ tool, sha256 }) => [tool, sha256]);
  const paper = sheetPaper({
    title: `${KIT_SUMMARY.title}: ${laptop}`,
    sub: `As of ${formatUtcDateTime(at)}`,
    verdict:
      until === null
        ? { met: null, answer: KIT_ROW_LABELS.unknown, sentence: 'Some blocking checks have not passed.' }
        : {
            met: true,
            answer: 'Checked',
            sentence: `All blocking checks passed. The first expires on ${toDay(until)}.`,
          },
    parts: [
      toPart('contents', KIT_SUMMARY.contents, KIT_SUMMARY.columns, itself.map(toCells)),
      toPart('data', KIT_SUMMARY.data, KIT_SUMMARY.columns, brings_back.map(toCells)),
      ...(pinned.length === 0 ? [] : [toPart('pins', 'Pinned programs', ['Program', 'SHA-256'], pinned)]),
    ],
  });
  const signers = ['Checked by', 'Seal number (if sealed)'].map((label) => ({ name: '', label }));
  return { ...paper, signers };
}
