import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { callTreePaper } from '../../../../electron/engine/recovery/comms/call-tree.ts';
import {
  maxVerificationDays,
  redactContacts,
  createContactBooks,
  readAudienceContacts,
} from '../../../../electron/engine/recovery/comms/contact-cards.ts';
import { AudienceBlock } from '../../../../electron/contract/runbook.ts';
import { smallRunbook } from '../../../support/run-view.ts';
import { htmlOf } from '../../../support/paper.ts';

const NOW = Date.parse('2026-11-21T10:00:00Z');
const FILE = `
executives:
  - { name: Nkechi Adeyemi, role: VP, organisation: Kredete, phone: '+44 1632 960303', sms: '+44 1632 960303', email: vp@kredete.example, verified: 2026-11-20 }
  - { name: Marta Silva, phone: '+44 1632 960304', verified: 2026-05-01 }
  - { name: Never Asked, email: never@kredete.example }
  - { name: Blotted Out, phone: '+44 **** 303', verified: 2026-11-20 }
  - { name: '<b>No & one</b>', email: no@kredete.example, verified: 2027-01-01 }
empty: []
`;

function folder(text: string | Buffer | null = FILE): string {
  const made = mkdtempSync(join(tmpdir(), 'bs-contacts-'));
  onTestFinished(() => {
    rmSync(made, { recursive: true, force: true });
  });
  if (text !== null) writeFileSync(join(made, 'contacts.yaml'), text);
  return made;
}

const BOARD = AudienceBlock.parse({
  id: 'board',
  title: 'The board',
  channels: ['phone', { kind: 'chat', address: 'Slack #board' }],
  every: '30m',
  people: 'contacts.yaml#executives',
});
const book = smallRunbook();

describe('contact cards', () => {
  it('show the verification date, and flag a stale, missing or future one', () => {
    const { people, problem, max_age_days } = readAudienceContacts(book, folder(), BOARD, NOW);
    expect([problem, max_age_days]).toEqual([null, 90]);
    expect(people.map(({ name, verified, age_days, stale }) => [name, verified, age_days, stale])).toEqual([
      ['Nkechi Adeyemi', '2026-11-20', 1, false],
      ['Marta Silva', '2026-05-01', 204, true],
      ['Never Asked', null, null, true],
      ['Blotted Out', '2026-11-20', 1, false],
      ['<b>No & one</b>', '2027-01-01', -41, true],
    ]);
    expect(people[3]?.problem).toBe(
      'Blotted Out cannot be reached: the phone number "+44 **** 303" is invalid because it is incomplete',
    );
  });

  it("use the runbook's max age", () => {
    const checked = smallRunbook();
    const check = {
      id: 'list',
      title: 'List',
      kind: 'contacts',
      path: 'contacts.yaml',
      max_age: '30d',
      severity: 'warning',
      expires: '1d',
    } as const;
    expect(maxVerificationDays({ ...checked, checks: [{ id: 'list', line: 1, block: check }] })).toBe(30);
  });

  it('give a reason if there are none', () => {
    const of = (dir: string, people?: string): string | null =>
      readAudienceContacts(book, dir, { ...BOARD, people }, NOW).problem;
    expect(of(folder())).toBe('The runbook has no contact list for this audience. Use your own list if needed.');
    expect(of(folder(null), 'contacts.yaml#executives')).toMatch(/File not found: contacts\.yaml/u);
    expect(of(folder('a: [oops'), 'contacts.yaml')).toMatch(/^contacts\.yaml:1: .* a \[ is never closed/u);
    expect(of(folder('a: [{ name: A, fone: 1 }]'), 'contacts.yaml')).toMatch(/^contacts\.yaml:1: Unknown field fone/u);
    expect(of(folder(), 'contacts.yaml#crowd')).toMatch(/has no group "crowd"/u);
    expect(of(folder(), 'contacts.yaml#empty')).toMatch(/This group has no contacts/u);
  });

  it.each([
    ['  - { name: Ada, phone: +441632960202 }', ['Ada +441632960202'], null],
    ['  - name: Ada\n    phone: 01632960201\n    verified:', ['Ada 01632960201'], null],
    ['  - { name: Ada, phone: 2, verified: 04/05/2026 }', ['Ada 2'], ':4: executives.1.verified'],
    ['  - { name: Ada, fone: 2 }', ['Ada null'], ':4: Unknown field fone'],
    ['  - name: Ada\n\tphone: 02', ['Ada 02'], 'indented with a tab'],
    ['    name: Ada\n    phone: 2', ['Ada 2'], ':4: Duplicate field'],
    ['  - { name: Jörg, phone: 2 }', ['Jörg 2'], ':4: The file is encoded as Windows-1252'],
    ["  - { name: Ada, phone: '2 }", [], 'contacts.yaml:'],
    ['  - Ada', [], ':4: '],
  ])('keep the people around the entry %j', (entry, kept, fault) => {
    const text = `executives:\n  - name: Kim\n    phone: 1\n${entry}\n  - { name: Zoe, phone: 3 }\nothers: [{ name: Ben }]\n`;
    const { people, problem } = readAudienceContacts(book, folder(Buffer.from(text, 'latin1')), BOARD, NOW);
    expect(people.map(({ name, phone }) => `${name} ${String(phone)}`)).toEqual(['Kim 1', ...kept, 'Zoe 3']);
    expect(problem ?? 'no problem').toContain(fault ?? 'no problem');
  });

  it('hide all contact details in an exercise', () => {
    const shown = JSON.stringify(redactContacts(readAudienceContacts(book, folder(), BOARD, NOW)));
    expect(shown).not.toMatch(/1632|kredete\.example/u);
    expect(shown).toContain('Nkechi Adeyemi');
  });
});

describe('contact books', () => {
  it('list each file once, with the audiences that use each group', () => {
    const dir = folder();
    const one = { runbook: { ...smallRunbook({ id: 'one' }), audiences: [BOARD] }, folder: dir };
    const two = { runbook: { ...smallRunbook({ id: 'two' }), audiences: [BOARD] }, folder: dir };
    const [only, ...more] = createContactBooks(
      [one, two, { runbook: smallRunbook({ id: 'three' }), folder: dir }],
      NOW,
    );
    expect(more).toEqual([]);
    expect(only?.runbooks.map(({ id }) => id)).toEqual(['one', 'two']);
    expect(
      only?.groups.map(({ id, audiences }) => [id, audiences.map(({ title, cadence }) => `${title} ${cadence}`)]),
    ).toEqual([
      ['executives', ['The board every 30 min']],
      ['empty', []],
    ]);
  });

  it('name a file that cannot be used', () => {
    expect(
      createContactBooks([{ runbook: { ...book, audiences: [BOARD] }, folder: folder(null) }], NOW)[0],
    ).toMatchObject({
      problem: 'File not found: contacts.yaml.',
      groups: [],
    });
  });
});

describe('the printed call tree', () => {
  it('has every number, stale markers, the channel order and a checkbox', () => {
    const html = htmlOf(
      callTreePaper(
        createContactBooks([{ runbook: { ...book, audiences: [BOARD] }, folder: folder() }], NOW),
        new Date(NOW),
      ),
    );
    for (const words of [
      'Call tree',
      'The board',
      'Notify every 30 min; by phone, otherwise chat (Slack #board)',
      '+44 1632 960303',
      'vp@kredete.example',
      '! 2026-05-01, expired',
      '! never',
      '2027-01-01, in the future',
      'is invalid because',
      'class="box"',
      'This group is empty',
    ])
      expect(html).toContain(words);
  });

  it('escapes markup in names, and loads no external resources', () => {
    const html = htmlOf(
      callTreePaper(
        createContactBooks([{ runbook: { ...book, audiences: [BOARD] }, folder: folder() }], NOW),
        new Date(NOW),
      ),
    );
    expect(html).toContain('&#x3C;b>No &#x26; one&#x3C;/b>');
    expect(html).not.toMatch(/<b>No|<script|https?:\/\//u);
  });
});
