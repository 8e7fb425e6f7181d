/**
 * Renders printable custodian cards with share details, verification steps and the next due date. A card contains no
 * secret, only boxes for writing one in. The HTML is built as a tree to prevent markup injection through names.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { EscrowKeyView, KeyVersionView, ShareRow } from '../../../contract/escrow-register.ts';
import { ESCROW_FORMAT_LABELS, isWholeKeyFormat } from '../../../contract/escrow.ts';
import { capitalize, pluralize } from '../../../contract/wording.ts';
import { htmlPage } from '../../base/document/html-page.ts';

/** A blank to fill in on paper. */
const TO_FILL_IN = '_'.repeat(20);

const STYLE = `
@page { size: A5 landscape; margin: 7mm 8mm }
@media screen { main { padding-block: 5mm !important; border-bottom: .2mm dashed #888 } }
* { box-sizing: border-box } body { margin: 0; font: 8.5pt/1.35 'Inter Variable', Inter, sans-serif; color: #111; background: #fff }
main { width: 190mm; margin: 0 auto; padding: 0 2mm; break-after: page } main:last-child { break-after: auto } h1 { font-size: 13pt; margin: 0 } h2 { font-size: 9.5pt; margin: 2mm 0 .6mm }
.top { display: flex; justify-content: space-between; border-bottom: .6mm solid #111; padding-bottom: 2mm } .slot { font-size: 13pt; font-weight: 650; text-align: right }
dl { display: grid; grid-template-columns: 32mm 1fr 32mm 1fr; gap: .3mm 4mm; margin: 1.5mm 0 } dt { color: #555 } dd { margin: 0; font-weight: 550 }
.boxes { display: grid; grid-template-columns: repeat(9, 1fr); gap: 1.5mm; margin: 1.5mm 0 } .boxes div { height: 8mm; border: .2mm solid #888; position: relative } .boxes span { position: absolute; left: 1mm; top: 0; font-size: 7pt; color: #777 }
code, .words { font-family: 'JetBrains Mono Variable', 'JetBrains Mono', monospace; font-size: 8pt } ol { margin: 1mm 0; padding-left: 5mm } .sign { display: flex; gap: 8mm; margin-top: 6mm } .sign div { flex: 1; border-top: .2mm solid #111; padding-top: 1mm; color: #555; font-size: 8.5pt }
`;

/** Returns a single document with one page per share. */
export function custodianCards(
  key: EscrowKeyView,
  version: KeyVersionView,
  shares: readonly ShareRow[],
  boxes: number | null,
): string {
  const title = `Custodian card, ${key.title} version ${version.version}`;
  return htmlPage(
    { title, css: STYLE },
    shares.map((share) => card(key, version, share, boxes)),
  );
}

function card(key: EscrowKeyView, version: KeyVersionView, share: ShareRow, boxes: number | null): Element {
  const { custody } = share;
  return h('main', [
    h('div', { class: 'top' }, [
      h('div', [
        h('p', { style: 'margin:0;color:#555' }, 'Custodian card'),
        h('h1', `${key.title}, version ${version.version}`),
      ]),
      h('p', { class: 'slot' }, capitalize(share.slot)),
    ]),
    facts([
      ['Custodian', custody?.custodian ?? ''],
      ['Role', custody?.role ?? ''],
      ['Deputy', custody?.deputy ?? ''],
      ['Location', custody?.place ?? ''],
      ['Bag number', custody?.bag ?? ''],
      ['Seal number', custody?.seal ?? ''],
      ['Role accepted', custody?.acknowledged_on ?? ''],
      ['Key re-split', share.generation === 1 ? 'never' : pluralize(share.generation - 1, 'time', 'times')],
      ['Format', ESCROW_FORMAT_LABELS[version.scheme]],
      ['Next check due', share.next_due?.slice(0, 10) ?? 'not set'],
    ]),
    h('h2', 'Your key material'),
    h(
      'p',
      { style: 'margin:0' },
      version.threshold === 1
        ? 'The full key. Anyone who reads it can decrypt everything it protects.'
        : `One of ${version.total} key shares${share.x > version.total ? ` (${share.x} is its randomly assigned number)` : ''}. It is useless alone; any ${version.threshold} shares reconstruct the key. Keep it in a sealed bag, and open the bag only with a witness present.`,
    ),
    ...(boxes === null
      ? []
      : [
          h('h2', 'Write the share here, four characters per box. Seal this card in the bag and keep no other copy'),
          h(
            'div',
            { class: 'boxes' },
            Array.from({ length: boxes }, (_, index) => h('div', [h('span', String(index + 1))])),
          ),
        ]),
    ...check(key, version, share),
    h('h2', 'If someone requests your share'),
    h(
      'p',
      { style: 'margin:0' },
      'Call back on a number you already know, never one the caller gives you. Bring the bag sealed. Open it only with a witness, who records the bag number, seal and time.',
    ),
    h(
      'div',
      { class: 'sign' },
      ['Custodian, date', 'Witness, date', 'Next check completed, date'].map((label) => h('div', label)),
    ),
  ]);
}

function check(key: EscrowKeyView, version: KeyVersionView, share: ShareRow): Element[] {
  if (isWholeKeyFormat(version.scheme)) {
    return [
      h('h2', 'Verify the key'),
      h('ol', [
        h('li', [
          'On the laptop where the key is enrolled, hold a key ceremony or run: ',
          h('code', `blackstart keys verify --key ${key.key} --secret-file FILE`),
        ]),
        h('li', [
          'Blackstart reports whether the key matches. Public hash of this key, as words: ',
          h('span', { class: 'words' }, version.words ?? 'not enrolled'),
        ]),
      ]),
    ];
  }
  return [
    h('h2', 'Verify this share (no other shares required)'),
    h('ol', [
      h('li', [
        'Ask the issuer of this card for the FILE with the public hashes of the shares. On any laptop with Blackstart, run this command and type the share: ',
        h('code', 'blackstart keys verify-share --public-hashes FILE --share -'),
      ]),
      h('li', [
        'Blackstart reports whether the share matches. Public hash of this share, as words: ',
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
