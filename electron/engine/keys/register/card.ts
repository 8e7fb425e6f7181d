/**
 * Renders printable custodian cards with share details, verification steps and the next due date. A card contains no
 * secret, only boxes for writing one in. The HTML is built as a tree to prevent markup injection through names.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { type RecoveryKeyView, type KeyVersionView, type ShareRow, usesBags } from '../../../contract/key-register.ts';
import { SHARE_FORMAT_LABELS, isWholeKeyFormat } from '../../../contract/recovery-keys.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { Paper } from '../../base/document/paper.ts';
import { sheetHeader } from '../../base/document/sheet.ts';

/** A blank to fill in on paper. */
const TO_FILL_IN = '_'.repeat(20);

const CSS = `
.card+.card{break-before:page} @media screen{.card+.card{margin-top:3rem}}
.card dl{grid-template-columns:7rem 1fr 7rem 1fr;gap:.5rem 1rem;margin-top:1rem} dd{font-weight:550} ol{margin:.25rem 0;padding-left:1.3rem}
.boxes{display:grid;grid-template-columns:repeat(9,1fr);gap:1.5mm} .boxes div{height:10mm;padding:0 1mm;border:1px solid var(--t3);font-size:9px;color:var(--t3)}
.card .signatures{margin-top:2.5rem}
`;

/** Returns a single document with one page per share. */
export function custodianCards(
  key: RecoveryKeyView,
  version: KeyVersionView,
  shares: readonly ShareRow[],
  boxes: number | null,
): Paper {
  const title = `Custodian card, ${key.title} version ${version.version}`;
  return { title, css: CSS, body: shares.map((share) => card(key, version, share, boxes)) };
}

function card(key: RecoveryKeyView, version: KeyVersionView, share: ShareRow, boxes: number | null): Element {
  const { custody } = share;
  const hasBags = usesBags(version.shares);
  const bag: [string, string][] = [
    ['Bag number', custody?.bag ?? ''],
    ['Seal number', custody?.seal ?? ''],
  ];
  const rules = [
    'Call back on a number you already know, never one the caller gives you.',
    ...(hasBags ? ['Bring the bag sealed. Have its number, its seal and the time recorded before you open it.'] : []),
    ...(key.witnesses > 0 ? ['Show the share only with a witness present.'] : []),
  ];
  return h('section.card', [
    sheetHeader(`Custodian card: ${share.slot}`, `${key.title}, version ${version.version}`),
    facts([
      ['Custodian', custody?.custodian ?? ''],
      ['Role', custody?.role ?? ''],
      ['Deputy', custody?.deputy ?? ''],
      ['Location', custody?.place ?? ''],
      ...(hasBags ? bag : []),
      ['Role accepted', custody?.acknowledged_on ?? ''],
      ['Key re-split', share.generation === 1 ? 'never' : pluralize(share.generation - 1, 'time', 'times')],
      ['Format', SHARE_FORMAT_LABELS[version.scheme]],
      ['Next check due', share.next_due?.slice(0, 10) ?? 'not set'],
    ]),
    h('h2', 'Your key material'),
    h(
      'p',
      version.threshold === 1
        ? 'The full key. Anyone who reads it can decrypt everything it protects.'
        : `One of ${version.total} key shares${share.x > version.total ? ` (${share.x} is its randomly assigned number)` : ''}. It is useless alone; any ${version.threshold} shares reconstruct the key. Keep it ${hasBags ? 'in a sealed bag' : 'locked away'}.`,
    ),
    ...(boxes === null
      ? []
      : [
          h('h2', 'Write the share here, four characters per box. Keep no other copy'),
          h(
            'div',
            { class: 'boxes' },
            Array.from({ length: boxes }, (_, index) => h('div', [h('span', String(index + 1))])),
          ),
        ]),
    ...check(key, version, share),
    h('h2', 'If someone requests your share'),
    h('p', rules.join(' ')),
    h(
      'div',
      { class: 'signatures' },
      ['Custodian, date', 'Witness, date', 'Next check completed, date'].map((label) =>
        h('div', [h('div.sig'), label]),
      ),
    ),
  ]);
}

function check(key: RecoveryKeyView, version: KeyVersionView, share: ShareRow): Element[] {
  if (isWholeKeyFormat(version.scheme)) {
    return [
      h('h2', 'Verify the key'),
      h('ol', [
        h('li', [
          'On the laptop where the key is enrolled, hold a key ceremony or run: ',
          h('code', `blackstart keys verify --key ${key.key} --secret-file FILE`),
        ]),
        h('li', [
          'Blackstart reports whether the key matches. Fingerprint of this key, as words: ',
          h('span', { class: 'words' }, version.words ?? 'not enrolled'),
        ]),
      ]),
    ];
  }
  return [
    h('h2', 'Verify this share (no other shares required)'),
    h('ol', [
      h('li', [
        'Ask the issuer of this card for the FILE with the fingerprints of the shares. On any laptop with Blackstart, run this command and type the share: ',
        h('code', 'blackstart keys verify-share --public-hashes FILE --share -'),
      ]),
      h('li', [
        'Blackstart reports whether the share matches. Fingerprint of this share, as words: ',
        h('span', { class: 'words' }, share.words ?? 'not enrolled'),
      ]),
    ]),
  ];
}

function facts(rows: readonly (readonly [string, string])[]): Element {
  return h(
    'dl',
    rows.flatMap(([label, value]) => [h('dt', label), h('dd', value === '' ? TO_FILL_IN : value)]),
  );
}
