/**
 * Renders the audit report of one verification, with the same content in every format. The report contains no secrets.
 */
import { isWrongShare, judgeRecord } from '../../../contract/judge-verification.ts';
import { CHAIN_VERDICTS, describeKeyVersion, listChainSteps, PURPOSE_LABELS } from '../../../contract/key-register.ts';
import { stringify } from 'csv-stringify/sync';
import type { VerificationRecord, VerificationRow, VerifiedShare } from '../../../contract/key-register.ts';
import { SHARE_FORMAT_LABELS, KEY_TEST_LEVEL_MEANINGS } from '../../../contract/recovery-keys.ts';
import { formatUtcDateTime, toSentence } from '../../../contract/wording.ts';
import { statusMark, type ReportCell, type ReportPart } from '../../base/document/block.ts';
import { sheetMarkdown } from '../../base/document/markdown.ts';
import type { Paper } from '../../base/document/paper.ts';
import { sheetPaper, type ReportSheet } from '../../base/document/sheet.ts';
import {
  describeAgeAndSize,
  TRIAL_VERDICTS,
  warnOfOldCopies,
  POSITION_NAMES,
} from '../../../contract/tried-backups.ts';
import { withoutAddresses } from './network.ts';

export type VerificationFormat = 'html' | 'md' | 'csv';
type Signatures = VerificationRow['signatures'];

export function verificationReportPaper(record: VerificationRecord, signatures: Signatures): Paper {
  return sheetPaper(sheetOf(record, signatures));
}

/** @param format csv has one row per share and per sample, for tracking results in a spreadsheet over time */
export function renderVerificationReport(
  record: VerificationRecord,
  signatures: Signatures,
  format: Exclude<VerificationFormat, 'html'>,
): string {
  return format === 'md'
    ? sheetMarkdown(sheetOf(record, signatures))
    : stringify(csvRows(record), { escape_formulas: true, record_delimiter: 'windows' });
}

function sheetOf(record: VerificationRecord, signatures: Signatures): ReportSheet {
  return {
    title: `Escrow verification: ${record.key} version ${record.version}`,
    sub: `${formatUtcDateTime(record.began_at)} to ${formatUtcDateTime(record.ended_at)}${signatures.length === 0 ? '. No person signed it' : ''}`,
    verdict: verdictOf(record),
    parts: [
      keyPart(record),
      sharesPart(record),
      restoreTestsPart(record),
      circumstancesPart(record),
      peoplePart(record, signatures),
    ],
  };
}

function verdictOf(record: VerificationRecord): ReportSheet['verdict'] {
  const { result, shares, proofs, ended_at, doubts = [] } = record;
  switch (judgeRecord(record)) {
    case 'passed':
      break;
    case 'inconclusive':
      return { met: null, answer: 'Not verified', sentence: [result, ...doubts].join(' ') };
    case 'failed': {
      const bad = shares.filter(isWrongShare).map(({ slot, label }) => slot ?? label);
      const again = bad.length === 0 ? [] : `The following failed and must be verified again: ${bad.join(', ')}.`;
      return { met: false, answer: 'Failed', sentence: [toSentence(result), again].flat().join(' ') };
    }
  }
  const old = warnOfOldCopies(proofs, Date.parse(ended_at));
  if (old.length > 0)
    return { met: null, answer: 'Passed with a stale backup', sentence: `${result} ${old.join('. ')}.` };
  const untested = [
    ...new Set(listChainSteps(proofs).flatMap(({ name, verdict }) => (verdict === 'opens' ? [] : name))),
  ];
  if (untested.length > 0)
    return {
      met: null,
      answer: 'Passed with untested links',
      sentence: `${result} Not tested: ${untested.join('; ')}.`,
    };
  if (proofs.length === 0)
    return { met: true, answer: 'Passed', sentence: `${result} The key was not tested against a backup.` };
  return { met: true, answer: 'Passed', sentence: result };
}

function describeLevel({ level, proofs }: VerificationRecord): string {
  if (level === null) return 'nothing';
  const isOnlySample = level === 'L4' && proofs.every(({ set }) => set === null);
  return isOnlySample ? 'the key decrypts a sample' : KEY_TEST_LEVEL_MEANINGS[level];
}

function keyPart(record: VerificationRecord): ReportPart {
  return {
    id: 'the-key',
    title: 'Key',
    blocks: [
      {
        kind: 'pairs',
        rows: [
          ['Key', `${record.key}, version ${describeKeyVersion(record)}`],
          ['Purpose', record.key_purpose],
          ['Algorithm', record.algorithm],
          ['Fingerprint', record.commitment === null ? 'none (cannot be verified offline)' : record.commitment],
          ['Fingerprint as words', record.words ?? '–'],
          [
            'Format',
            `${SHARE_FORMAT_LABELS[record.scheme]}${record.total === 1 ? '' : `; any ${record.threshold} of ${record.total} shares reconstruct the key`}`,
          ],
          ['Backups', record.sets.length === 0 ? 'none' : record.sets.join(', ')],
          ['Verified', describeLevel(record)],
        ],
      },
    ],
  };
}

function sharesPart({ shares, generation }: VerificationRecord): ReportPart {
  const hasBags = shares.some(
    ({ seal, bag_found, new_bag, custody }) => seal !== 'not-looked' || (bag_found ?? new_bag ?? custody?.bag) != null,
  );
  return {
    id: 'shares',
    title: 'Shares',
    blocks: [
      {
        kind: 'table',
        head: [
          'Share',
          'Result',
          'Detail',
          'Custodian',
          ...(hasBags ? ['Bag, seal', 'New bag', 'Opened, resealed'] : []),
          'Fingerprint',
        ],
        rows: shares.map((share) => shareCells(share, generation, hasBags)),
        none: 'None. The key was not split.',
      },
    ],
  };
}

const SAMPLE_TONES = { opens: 'good', refused: 'bad', 'cannot-tell': 'quiet' } as const;

function restoreTestsPart({ agreement, quorum, proofs, ended_at }: VerificationRecord): ReportPart {
  const used = quorum === null || quorum.used.length === 0 ? '' : `, from shares ${quorum.used.join(', ')}`;
  return {
    id: 'quorum-and-backups',
    title: 'Key reconstruction and backups',
    blocks: [
      {
        kind: 'pairs',
        rows: [
          ['Shares', agreement === null ? 'not compared' : agreement.detail],
          ['Reconstructed key', quorum === null ? 'not reconstructed' : `${quorum.detail}${used}`],
        ],
      },
      ...chainTable(proofs),
      {
        kind: 'table',
        head: ['Backup', 'Restore point', 'Created, size', 'Result', 'Strength', 'Detail', 'Sample SHA-256'],
        none: 'No backups were decrypted with the key.',
        rows: proofs.map((proof): ReportCell[] => [
          proof.set ?? '–',
          `${POSITION_NAMES[proof.which]}: ${proof.name}`,
          proof.made_at === undefined
            ? '–'
            : `${formatUtcDateTime(proof.made_at)}: ${describeAgeAndSize(proof, Date.parse(ended_at))}`,
          statusMark(SAMPLE_TONES[proof.verdict], TRIAL_VERDICTS[proof.verdict]),
          proof.strength,
          proof.detail,
          proof.sample_sha256 ?? '–',
        ]),
      },
    ],
  };
}

function chainTable(proofs: VerificationRecord['proofs']): ReportPart['blocks'] {
  const rows = listChainSteps(proofs).map(({ set, name, verdict, detail }): ReportCell[] => [
    set ?? '–',
    name,
    statusMark(SAMPLE_TONES[verdict], CHAIN_VERDICTS[verdict]),
    detail,
  ]);
  return rows.length === 0
    ? []
    : [{ kind: 'table', head: ['Backup', 'Link to it', 'Result', 'Detail'], rows, none: '' }];
}

function circumstancesPart(record: VerificationRecord): ReportPart {
  return {
    id: 'circumstances',
    title: 'Details',
    blocks: [
      {
        kind: 'pairs',
        rows: [
          [
            'Network',
            record.network === null
              ? 'not checked'
              : `${withoutAddresses(record.network).words} Checked: ${record.network.how}.`,
          ],
          ['Verification level (L0 to L5)', record.level ?? 'none'],
          ['Purpose of the verification', PURPOSE_LABELS[record.purpose]],
          ['Deviations', record.deviations.length === 0 ? 'none' : record.deviations.join('; ')],
          ['Temporary material', describeTemporaryMaterial(record)],
          ['Previous verification', record.supersedes ?? 'none (first verification of this key)'],
        ],
      },
      { kind: 'title', text: 'Upcoming verifications' },
      {
        kind: 'table',
        head: ['Due', 'Task'],
        rows: record.next_due.map(({ what, at }) => [at.slice(0, 10), what]),
        none: 'None.',
      },
    ],
  };
}

/** The digest is missing only for backups that were decrypted by format detection instead of a canary. */
function describeTemporaryMaterial({ proofs }: VerificationRecord): string {
  const held = proofs.some(({ sample_sha256 }) => sample_sha256 === null)
    ? 'The shares were held only in memory during this check. Blackstart passed the key to the programs that decrypt the backups. Their temporary files were private, kept in memory where the system allows it, and deleted afterwards.'
    : 'The key and shares were held only in memory during this check, by a process that had core dumps disabled and has exited. They were not written to disk.';
  return `${held} This check does not confirm that saved share sheets, share files or photos were deleted.`;
}

function peoplePart(record: VerificationRecord, signatures: Signatures): ReportPart {
  return {
    id: 'people-and-signatures',
    title: 'Participants and signatures',
    blocks: [
      {
        kind: 'pairs',
        rows: [
          ['Operator', record.operator ?? 'not specified at the start'],
          ['Witnesses', record.witnesses.map(({ name }) => name).join(', ') || 'none'],
          [
            'Preceding audit log',
            `${record.journal.size} entries, ${record.journal.hash}${record.journal.words === null ? '' : ` (${record.journal.words})`}`,
          ],
          ['Verification ID', record.id],
        ],
      },
      {
        kind: 'table',
        head: ['Name', 'Role', 'Signed', 'Signature'],
        rows: signatures.map(({ name, role, at, holds }) => [
          name,
          role,
          formatUtcDateTime(at),
          // The report does not include the signed note, so its reader cannot check it.
          holds ? 'stored in the audit log' : statusMark('bad', 'invalid'),
        ]),
        none: 'No signatures.',
      },
    ],
  };
}

function shareCells(share: VerifiedShare, current: number, hasBags: boolean): ReportCell[] {
  const { slot, result, detail, commitment, generation } = share;
  return [
    `${slot ?? 'unknown'}${generation === null || generation === current ? '' : ', from before a re-split'}`,
    result === 'match'
      ? statusMark('good', 'match')
      : isWrongShare(share)
        ? statusMark('bad', `${result.replaceAll('-', ' ')}`)
        : statusMark('quiet', result.replaceAll('-', ' ')),
    detail,
    custodianOf(share),
    ...(hasBags ? bagCells(share) : []),
    commitment === null ? '–' : `${commitment.slice(0, 20)}…`,
  ];
}

function bagCells({ bag_found, seal, photo, new_bag, new_seal, out_at, in_at }: VerifiedShare): ReportCell[] {
  return [
    `${bag_found ?? '–'}, ${seal === 'not-looked' ? 'seal not checked' : `seal ${seal === 'whole' ? 'intact' : seal}`}${photo === null ? '' : `, photo ${photo.sha256.slice(0, 16)}…`}`,
    new_bag === null ? '–' : `${new_bag}${new_seal === null ? '' : `, ${new_seal}`}`,
    [out_at, in_at].flatMap((at) => (at === null ? [] : formatUtcDateTime(at))).join(' to ') || '–',
  ];
}

function custodianOf({ custody, label, slot }: VerifiedShare): string {
  if (custody === null) return label === slot ? 'not assigned' : label;
  const { custodian, role, deputy, place, acknowledged_on } = custody;
  return [
    `${custodian}${role === null ? '' : `, ${role}`}`,
    ...(deputy === null ? [] : [`deputy ${deputy}`]),
    ...(place === null ? [] : [place]),
    ...(acknowledged_on === null ? [] : [`acknowledged ${acknowledged_on}`]),
  ].join('; ');
}

const COLUMNS = [
  'verification',
  'key',
  'version',
  'began_at',
  'what',
  'name',
  'result',
  'detail',
  'strength',
  'custodian',
  'bag',
  'seal',
  'new_bag',
  'out_at',
  'in_at',
  'sha256',
  'made_at',
  'size',
];

function csvRows(record: VerificationRecord): (string | number | null)[][] {
  const about = [record.id, record.key, record.version, record.began_at];
  return [
    COLUMNS,
    ...record.shares.map((share) => [
      ...about,
      'share',
      share.slot ?? share.label,
      share.result,
      share.detail,
      null,
      share.custody?.custodian ?? null,
      share.bag_found,
      share.seal,
      share.new_bag,
      share.out_at,
      share.in_at,
      share.commitment,
      null,
      null,
    ]),
    ...record.proofs.map((proof) => [
      ...about,
      'backup',
      `${proof.set ?? '–'} ${POSITION_NAMES[proof.which]}: ${proof.name}`,
      proof.verdict,
      proof.detail,
      proof.strength,
      null,
      null,
      null,
      null,
      null,
      null,
      proof.sample_sha256,
      proof.made_at ?? null,
      proof.size ?? null,
    ]),
  ];
}
