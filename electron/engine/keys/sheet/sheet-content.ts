/**
 * Builds the content of a share sheet for both the HTML and the PDF renderer. `readSheet` parses the "Sheet N" and
 * "Share number N" labels, so keep them stable.
 */
import {
  checkGroupOf,
  CODE_LABELS,
  KEY_LINE_DIGITS,
  type LinePrefix,
  SHARE_LINE_DIGITS,
} from '../../../contract/sheet-lines.ts';
import { keyFingerprint, keyFingerprintDigits } from '../../audit-log/journal/hash-to-words.ts';
import { inPieces, SIGNER_LABEL } from './read-sheet.ts';

export const KEY_FILE = 'key.txt';
/** With more lines per QR code, the modules would be too small to scan from a full-page photo. */
const LINES_PER_QR_CODE = 12;
const MAX_SMALL_CODE_LENGTH = 180;
const COMMAND_COLUMNS = 88;

/** Instructions for restoring the backups with standard tools and the key in `KEY_FILE`. */
export interface RestoreInstructions {
  /** Names other instructions that take precedence over the sheet's own. */
  preferred?: string;
  /** The backup location, or null if unknown. */
  place: string | null;
  /** Debian package names. */
  packages: string[];
  /** Introductory text printed before the commands. */
  advice: string;
  commands: string[];
}

export interface SheetFacts {
  id: string;
  title: string;
  organisation: string | null;
  printedAt: number;
  threshold: number;
  people: readonly string[];
  /** True if these sheets replace earlier ones. */
  isReplacement: boolean;
  restore: RestoreInstructions;
  /** The verifier key that signs the kit, if these sheets open it. */
  kitSigner?: string | undefined;
}

/** `text` is the key itself, or null if it is not printable as plain text. */
export type SheetSecret = { share: string; wrapped: Buffer | null } | { key: Buffer; text: string | null };

export type Run = string | { strong: string } | { code: string };

export interface Paragraph {
  step?: number;
  runs: Run[];
  /** Shell commands, one per line. */
  commands?: string[];
}

export interface LineTable {
  heading: string;
  rows: { label: string; groups: string; check: string }[];
  code: string;
  isWide: boolean;
}

export interface SheetContent {
  top: string;
  number: string;
  title: string;
  lead: Paragraph[];
  tables: LineTable[];
  sections: { heading: string; paragraphs: Paragraph[] }[];
  /** Labels of the lines to sign. They identify the sheet, because they may be alone on its last page. */
  toSign: string[];
}

export const CODE_CAPTION = 'Same data as QR code';

/** A dense QR code is printed larger, so that a photo of the whole page still resolves its modules. */
export const hasLargeCode = ({ code, isWide }: Pick<LineTable, 'code' | 'isWide'>): boolean =>
  isWide || code.length > MAX_SMALL_CODE_LENGTH;

export function sheetContent(facts: SheetFacts, number: number, secret: SheetSecret): SheetContent {
  const { organisation, people, printedAt, restore } = facts;
  // The time tells the sheets of one day's splits apart.
  const time = new Date(printedAt).toLocaleString('en-GB', {
    dateStyle: 'medium',
    timeStyle: 'short',
    timeZone: 'UTC',
  });
  const isShare = 'share' in secret;
  const tables = isShare ? shareTables(number, secret) : keyTables('K', secret.key);
  const steps = [...(isShare ? shareSteps(facts, number, secret) : sealedSteps(facts, secret)), ...restoreSteps(facts)];
  const which = isShare ? `${facts.threshold} sheets` : 'this sheet';
  const label = isShare ? `Sheet ${number} of ${people.length}` : 'Sealed copy';
  const custodian = people[number - 1] ?? '';
  return {
    toSign: [`${label} (${facts.id}) read back on (date)`, `Received by ${custodian} (signature)`],
    top: organisation === null ? `Printed on ${time} UTC` : `${organisation} · printed on ${time} UTC`,
    number: label,
    title: `Recovery key sheet for ${custodian}`,
    lead: [...leadOf(facts, secret), ...(restore.preferred === undefined ? [] : [{ runs: [restore.preferred] }])],
    tables: withSigner(tables, facts),
    sections: [
      {
        heading: 'With Blackstart, which printed this sheet',
        paragraphs: blackstartSteps(facts, which),
      },
      {
        heading: 'Without Blackstart',
        paragraphs: [...steps.map((step, at) => ({ ...step, step: at + 1 })), typoAdvice(tables)],
      },
      ...(isShare ? [{ heading: 'Other custodians', paragraphs: othersOf(people, number) }] : []),
    ],
  };
}

/** The fingerprint is in the share's own QR code, so that a photo never yields one without the other. */
function withSigner(tables: LineTable[], { kitSigner }: SheetFacts): LineTable[] {
  const [first, ...rest] = tables;
  if (kitSigner === undefined || first === undefined) return tables;
  return [{ ...first, code: `${first.code}\n${SIGNER_LABEL}${keyFingerprintDigits(kitSigner)}` }, ...rest];
}

function blackstartSteps({ id, title, kitSigner }: SheetFacts, which: string): Paragraph[] {
  if (kitSigner === undefined)
    return [{ runs: ['Open Keys, select ', { strong: title }, ` (${id}), and type or scan ${which}.`] }];
  return [
    {
      runs: [
        'Select ',
        { strong: 'Recover from a kit' },
        `, and type or scan ${which}. The kit must have this device key fingerprint.`,
      ],
    },
    { runs: ['Device key fingerprint: ', { strong: keyFingerprint(kitSigner) }] },
  ];
}

function leadOf({ title, threshold, people, isReplacement }: SheetFacts, secret: SheetSecret): Paragraph[] {
  const replaces = isReplacement ? ' It cannot be combined with earlier sheets.' : '';
  if ('share' in secret) {
    const rule = `. Any ${threshold} of the ${people.length} sheets reconstruct the key. Lock it away, separately from the others. Do not copy it.`;
    return [{ runs: ['This is one share of the key for ', { strong: title }, rule + replaces] }];
  }
  const rule =
    '. Anyone who reads it has the key. Lock it away in a sealed envelope. If it is exposed, rotate the key.';
  return [
    { runs: ['This sheet contains the full key for ', { strong: title }, rule] },
    ...(secret.text === null ? [] : [{ runs: ['Key (single line):'], commands: [secret.text] }]),
  ];
}

function rowsOf(prefix: LinePrefix, lines: readonly string[], first: number): LineTable['rows'] {
  return lines.map((digits, at) => ({
    label: `${prefix}${first + at}`,
    groups: inPieces(digits, 4).join(' '),
    check: checkGroupOf(digits),
  }));
}

function shareTables(number: number, { share, wrapped }: { share: string; wrapped: Buffer | null }): LineTable[] {
  const rows = rowsOf('', inPieces(share, SHARE_LINE_DIGITS), 1);
  return [
    { heading: `Share number ${number}`, rows, code: `${number}-${share}`, isWide: false },
    ...(wrapped === null ? [] : keyTables('W', wrapped)),
  ];
}

/** Uses upper case, which QR codes encode more compactly. */
function keyTables(prefix: 'W' | 'K', bytes: Buffer): LineTable[] {
  return inPieces(bytes.toString('hex'), LINES_PER_QR_CODE * KEY_LINE_DIGITS).map((digits, at) => {
    const first = at * LINES_PER_QR_CODE + 1;
    return {
      heading: prefix === 'W' ? 'Wrapped key (identical on every sheet)' : 'Key (hexadecimal)',
      rows: rowsOf(prefix, inPieces(digits, KEY_LINE_DIGITS), first),
      code: `${CODE_LABELS[prefix]}${first}:${digits.toUpperCase()}`,
      isWide: true,
    };
  });
}

function install(packages: readonly string[]): string[] {
  return [`sudo apt update && sudo apt install ${[...new Set([...packages, 'zbar-tools'])].join(' ')}`];
}

const saveAs = (file: string, what: string): Run[] => [
  'Run ',
  { code: `cat > ${file}` },
  `, ${what}, press Enter, then Ctrl+D.`,
];
const SCAN: Run = { code: 'zbarimg -q --raw --nodbus PHOTO' };

function shareSteps(
  { threshold, restore, kitSigner }: SheetFacts,
  number: number,
  { share, wrapped }: { share: string; wrapped: Buffer | null },
): Paragraph[] {
  const lines = Math.ceil(share.length / SHARE_LINE_DIGITS);
  const shows = 'The key appears after “Resulting secret:”. ';
  return [
    {
      runs: [
        `Bring ${threshold} sheets to a computer with the open-source tool `,
        { strong: 'ssss' },
        '. On Debian or Ubuntu (omit sudo as root):',
      ],
      commands: install(['ssss', ...(wrapped === null ? [] : ['age', 'xxd']), ...restore.packages]),
    },
    {
      runs: [
        'Run ',
        { code: `ssss-combine -t ${threshold}` },
        ` and type each share on one line: its number, a hyphen, then lines 1 to ${lines}. Omit the spaces and the Check column. This share is `,
        { code: `${number}-${share.slice(0, 8)}…${share.slice(-4)}` },
        `. To read it from a photo of the sheet instead${kitSigner === undefined ? '' : ', use the first line of'}: `,
        SCAN,
      ],
    },
    ...(wrapped === null
      ? [{ runs: [shows, ...saveAs(KEY_FILE, 'paste or type the key')] }]
      : [
          {
            runs: [
              'The output includes an identity that starts with AGE-SECRET-KEY. ',
              ...saveAs('unwrap.txt', 'paste or type it'),
            ],
          },
          {
            runs: [...hexLines('wrapped.txt', 'W'), ' Then unwrap the key:'],
            commands: [`xxd -r -p wrapped.txt | age --decrypt -i unwrap.txt > ${KEY_FILE} && shred -u unwrap.txt`],
          },
        ]),
  ];
}

function hexLines(file: string, prefix: 'W' | 'K'): Run[] {
  return [
    ...saveAs(file, `type the lines that start with ${prefix}, omitting the Line and Check columns`),
    ' The QR codes contain the same digits after the colon.',
  ];
}

function sealedSteps({ restore }: SheetFacts, { text }: { text: string | null }): Paragraph[] {
  const fromDigits = {
    runs: [...hexLines('digits.txt', 'K'), ' Then:'],
    commands: [`xxd -r -p digits.txt > ${KEY_FILE} && shred -u digits.txt`],
  };
  return [
    {
      runs: ['On Debian or Ubuntu, install these open-source tools (omit sudo as root):'],
      commands: install(['xxd', ...restore.packages]),
    },
    text === null
      ? fromDigits
      : { ...fromDigits, runs: [...saveAs(KEY_FILE, 'type the key'), ' If it is illegible: ', ...fromDigits.runs] },
  ];
}

function restoreSteps({ restore: { place, advice, commands } }: SheetFacts): Paragraph[] {
  const where: Run[] =
    place === null ? [] : ['The backups are at ', { code: place }, '. If they have moved, adjust the location. '];
  return [
    { runs: [...where, advice], commands: commands.flatMap(continueLines) },
    {
      runs: ['When you are done, delete all photos of the sheets and the key file: ', { code: `shred -u ${KEY_FILE}` }],
    },
  ];
}

/**
 * Wraps long commands with backslash continuations, so it is clear where each ends. Quoted arguments are never split.
 */
function continueLines(command: string): string[] {
  if (command.startsWith('#')) return [command];
  const lines: string[] = [];
  for (const word of command.match(/(?:\\.|'[^']*'|\S)+/gu) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < COMMAND_COLUMNS - 3)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(last === undefined ? word : `  ${word}`);
  }
  return lines.map((line, at) => (at < lines.length - 1 ? `${line} \\` : line));
}

function typoAdvice([first]: readonly LineTable[]): Paragraph {
  const [row] = first?.rows ?? [];
  return {
    runs: [
      `If the key is rejected, check for typos. The SHA-256 of each line must start with its Check value. Line ${row?.label ?? ''}: `,
      { code: `printf ${row?.groups.replaceAll(' ', '') ?? ''} | sha256sum` },
    ],
  };
}

function othersOf(people: readonly string[], number: number): Paragraph[] {
  const others = people.flatMap((name, at) => (at + 1 === number ? [] : [`${name} (${at + 1})`]));
  const contact = people[number === 1 ? 1 : 0] ?? '';
  return [{ runs: [`${others.join(', ')}. If this sheet is lost or exposed, notify ${contact} immediately.`] }];
}
