/** The findings of all systems, and what remains to be set up. */
import { type ReactNode, useState } from 'react';
import type { HomeView } from '../../../../electron/contract/home.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { FindingList } from '../../components/FindingList.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { NightlyDialog } from '../laptop/NightlyDialog.tsx';
import { ContactsDialog } from '../system/settings/ContactsDialog.tsx';
import { findKitGap, findNightlyGap, listUnsigned, listWithoutContacts, splitFindings } from './open-items.ts';
import { CHECKLIST, TO_DO } from './texts.ts';

export function ToDo({ view, showsSetup }: { view: HomeView; showsSetup: boolean }) {
  const findings = splitFindings(view).toDo;
  const setup = useSetup(view, showsSetup);
  const count = findings.length + setup.items.length;
  return (
    <>
      <ErrorMessage error={setup.error} />
      {count > 0 && (
        <Card className="to-do" title={TO_DO.title} action={<span className="s12 t3">{TO_DO.count(count)}</span>}>
          {findings.length > 0 && (
            <div className="to-do-findings">
              <FindingList findings={findings} isOverview />
            </div>
          )}
          {setup.items.length > 0 && (
            <ul className="finding-list" aria-label={CHECKLIST.title}>
              {setup.items}
            </ul>
          )}
        </Card>
      )}
      {setup.dialog}
    </>
  );
}

/** A server has no page of its own on which an acceptance could be withdrawn. */
export function SettledFindings({ view }: { view: HomeView }) {
  const findings = splitFindings(view).settled;
  if (findings.length === 0) return null;
  return (
    <details className="folded">
      <summary>{TO_DO.settled(findings.length)}</summary>
      <div className="card">
        <FindingList findings={findings} />
      </div>
    </details>
  );
}

function useSetup(view: HomeView, isWanted: boolean) {
  const params = isWanted ? {} : null;
  const timer = useQuery('timer.view', params);
  const books = useQuery('contacts.view', params);
  const rows = useQuery('runbook.list', params);
  const [open, setOpen] = useState<'nightly' | 'contacts' | null>(null);
  useReloadOnHomeChange(timer);
  useReloadOnHomeChange(books);
  useReloadOnHomeChange(rows);
  const items: ReactNode[] = [];
  const error = timer.error ?? books.error ?? rows.error;
  if (timer.result === null || books.result === null || rows.result === null) return { items, error, dialog: null };

  const { signing, nightly, kit, contacts } = CHECKLIST;
  const add = (key: string, text: string, button: ReactNode): void => {
    items.push(
      <li key={key}>
        <Flag tone="grey">{CHECKLIST.title}</Flag>
        <p>{text}</p>
        {button}
      </li>,
    );
  };
  const unsigned = listUnsigned(view.systems, rows.result.runbooks);
  const runbook = unsigned[0]?.main_runbook;
  if (runbook !== undefined)
    add(
      'signing',
      signing.missing(unsigned),
      <Button to={{ screen: 'system', runbook, tab: 'runbooks' }}>{signing.action}</Button>,
    );

  const warning = view.nightly_server === undefined ? findNightlyGap(timer.result) : null;
  if (warning !== null) add('nightly', warning, <Button onPress={() => setOpen('nightly')}>{nightly.action}</Button>);

  const unreachable = listWithoutContacts(view.systems, books.result.books);
  if (unreachable.length > 0)
    add(
      'contacts',
      contacts.missing(unreachable),
      <Button onPress={() => setOpen('contacts')}>{contacts.action}</Button>,
    );

  // The kit comes last, because each of the other items changes what it contains.
  const gap = findKitGap(view);
  if (gap !== null) add('kit', gap, <Button to={{ screen: 'kit' }}>{kit.action}</Button>);

  const close = (): void => setOpen(null);
  const dialogs = {
    nightly: <NightlyDialog onClose={close} />,
    contacts: <ContactsDialog systems={unreachable.map(({ system }) => system)} onClose={close} />,
  };
  return { items, error, dialog: open === null ? null : dialogs[open] };
}
