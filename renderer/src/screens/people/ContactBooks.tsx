/** Shows the contacts from the runbooks' contacts files, with the date each was last verified. */
import { Printer } from 'lucide-react';
import type { ContactBook, ContactCard } from '../../../../electron/contract/comms.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Pairs } from '../../components/SideSection.tsx';
import { Notice, SavedNotice } from '../../components/StatusLabels.tsx';
import { useEngine, useQuery } from '../../engine-context.ts';
import { useSavePage } from '../../use-save-page.ts';
import { systemName } from '../../wording.ts';
import { ContactVerifiedDate } from '../run/comms/NotifyForm.tsx';
import './contacts.css';
import { CONTACTS } from './texts.ts';

function staleOf(books: readonly ContactBook[]): ContactCard[] {
  return books.flatMap(({ groups }) =>
    groups.flatMap(({ people }) => people.filter(({ stale, problem }) => stale || problem !== null)),
  );
}

export function ContactBooks() {
  const { client } = useEngine();
  const view = useQuery('contacts.view', {});
  const print = useSavePage(async () => ({ ...(await client.call('contacts.tree', {})), name: 'call-tree.pdf' }));
  const books = view.result?.books ?? [];
  const old = staleOf(books).length;
  if (view.result !== null && books.length === 0) return null;
  return (
    <section className="contacts" aria-label={CONTACTS.contacts}>
      <div className="row wrap head">
        <h2>{CONTACTS.contactsOfRunbooks}</h2>
        <span className="t2">{CONTACTS.status(old)}</span>
        <span className="grow" />
        <Button onPress={print.run}>
          <Printer size={16} strokeWidth={1.75} aria-hidden="true" />
          {CONTACTS.printCallTree}
        </Button>
      </div>
      <ErrorMessage error={view.error} />
      <ErrorMessage error={print.error} />
      <SavedNotice path={print.path} />
      {books.map((book) => (
        <Book key={book.path} book={book} />
      ))}
    </section>
  );
}

function Book({ book }: { book: ContactBook }) {
  return (
    <section className="card book">
      <h3>
        {systemName(book.system)}{' '}
        <span className="s12 t3 anywhere">{CONTACTS.file(book.path, book.runbooks.length, book.max_age_days)}</span>
      </h3>
      {book.problem !== null && <Notice tone="red">{book.problem}</Notice>}
      {book.groups.map((group) => (
        <div key={group.id} className="group">
          <h4>
            {[...new Set(group.audiences.map(({ title }) => title))].join(', ') || group.id}{' '}
            <span className="s12 t3">
              {CONTACTS.rules([...new Set(group.audiences.map(CONTACTS.audience))]) || CONTACTS.unused}
            </span>
          </h4>
          <ul className="cards">
            {group.people.map((card) => (
              <Contact key={card.name} card={card} />
            ))}
            {group.people.length === 0 && <li className="t2">{CONTACTS.empty}</li>}
          </ul>
        </div>
      ))}
    </section>
  );
}

function Contact({ card }: { card: ContactCard }) {
  const bad = card.stale || card.problem !== null;
  const ways = [
    [CONTACTS.phone(card.sms === card.phone), card.phone],
    [CONTACTS.sms, card.sms === card.phone ? null : card.sms],
    [CONTACTS.mail, card.email],
  ] as const;
  return (
    <li className="person">
      <div className="row">
        <b className="semi">{card.name}</b>
        {bad && (
          <Glyph shape={card.problem === null ? 'stale' : 'failed'} tone={card.problem === null ? 'amber' : 'red'} />
        )}
      </div>
      <div className="s12 t2">{[card.role, card.organisation].filter((part) => part !== null).join(', ')}</div>
      <Pairs
        className="anywhere"
        rows={ways.flatMap(([label, way]) => (way === null ? [] : [[label, way] as const]))}
      />
      {card.problem !== null && <div className="s12 tx c-red">{card.problem}</div>}
      <ContactVerifiedDate card={card} />
    </li>
  );
}
