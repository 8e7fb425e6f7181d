/**
 * Renders the printable call tree, for use when the app cannot start. It is built as an element tree to prevent HTML
 * injection through names.
 */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { ContactBook, ContactCard } from '../../../contract/comms.ts';
import { formatUtcDateTime, capitalize } from '../../../contract/wording.ts';
import { statusMark, type ReportCell } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { renderStatus, renderTable, type TableCell } from '../../base/document/render-part.ts';

const OWN = `
h2{margin-top:1.1rem} .from{margin:0 0 .2rem} .group{break-inside:avoid} .group h3{margin:.8rem 0 .1rem;font-size:13px}
.tell{margin:0;padding-left:1.1rem} .tell li{margin:1px 0}
.box{display:inline-block;width:11px;height:11px;border:1.5px solid var(--t1);border-radius:2px;vertical-align:-1px} td:nth-child(3),td:nth-child(4){white-space:nowrap;font-weight:550} td:nth-child(5){overflow-wrap:anywhere} td:last-child{min-width:5rem} td .bad{white-space:normal}
`;

export function callTreePaper(books: readonly ContactBook[], at: Date): Paper {
  const title = 'Call tree';
  const sub = `Generated from the contacts files at ${formatUtcDateTime(at.toISOString())}. Try the channels in the order listed. If there is no answer, use the next channel. Tick off each person you reach and note the time.`;
  return { title, css: OWN, body: [sheetHeader(title, sub), ...books.flatMap(bookOf)] };
}

function bookOf({ system, path, runbooks, groups, problem, max_age_days: days }: ContactBook): Element[] {
  return [
    h('h2', systemWords(system)),
    h(
      'p',
      { class: 'quiet from' },
      `Runbooks: ${runbooks.map(({ title }) => title).join('; ')}. Source: ${path}. Entries must be verified every ${days} days.`,
    ),
    ...(problem === null ? [] : [h('p', renderStatus(statusMark('bad', problem)))]),
    ...groups.map((group) =>
      h('section', { class: 'group' }, [
        h('h3', groupTitle(group)),
        ...renderNotificationRules(group),
        peopleTable(group.people),
      ]),
    ),
  ];
}

function systemWords(system: string): string {
  return system
    .split('-')
    .map((word) => capitalize(word))
    .join(' ');
}

type Group = ContactBook['groups'][number];

function groupTitle({ id, audiences }: Group): string {
  const titles = [...new Set(audiences.map(({ title }) => title))];
  return titles.length === 0 ? id : titles.join(', ');
}

function renderNotificationRules({ audiences }: Group): Element[] {
  if (audiences.length === 0) return [h('p', { class: 'quiet' }, 'No runbook notifies this group.')];
  const lines = audiences.map(
    ({ cadence, channels }) =>
      `${cadence}; by ${channels.map(({ kind, address }) => (address === null ? kind : `${kind} (${address})`)).join(', otherwise ')}`,
  );
  return [
    h(
      'ul',
      { class: 'tell' },
      [...new Set(lines)].map((line) => h('li', `Notify ${line}`)),
    ),
  ];
}

function peopleTable(people: readonly ContactCard[]): Element {
  if (people.length === 0) return h('p', renderStatus(statusMark('bad', 'This group is empty.')));
  const head = ['', 'Name', 'Phone', 'SMS', 'Email', 'Verified', 'Reached at'];
  return renderTable(head, people.map(rowOf));
}

function rowOf(card: ContactCard): TableCell[] {
  const what = [card.role, card.organisation].filter((part) => part !== null).join(', ');
  return [
    h('span', { class: 'box' }),
    h('span', [
      h('b', card.name),
      ...(what === '' ? [] : [h('br'), what]),
      ...(card.problem === null ? [] : [h('br'), renderStatus(statusMark('bad', card.problem))]),
    ]),
    card.phone ?? '–',
    card.sms === card.phone && card.sms !== null ? 'same' : (card.sms ?? '–'),
    card.email ?? '–',
    verifiedWords(card),
    '',
  ];
}

function verifiedWords({ verified, stale, age_days: age }: ContactCard): ReportCell {
  if (verified === null) return statusMark('care', 'never');
  if (!stale) return verified;
  return statusMark('care', age !== null && age < 0 ? `${verified}, in the future` : `${verified}, expired`);
}
