/** The settings of this laptop. */
import { useState } from 'react';
import { Page, PageHead } from '../../app/Page.tsx';
import { ENTRY_TITLES } from '../../app/texts.ts';
import { PrimaryButton, Button } from '../../components/Buttons.tsx';
import { findOwner } from '../../components/use-laptop-passphrase.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { ContactBooks } from '../people/ContactBooks.tsx';
import { EnrolDialog } from '../people/EnrolDialog.tsx';
import { PeopleCard } from '../people/PeopleCard.tsx';
import { PEOPLE } from '../people/texts.ts';
import { NightlyNotice } from '../restore-test/NightlyNotice.tsx';
import { Replications } from '../audit-log/Replications.tsx';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { ProtectDialog, UnlockDialog } from '../audit-log/DeviceKeyDialogs.tsx';
import { KEYS, keyState, VERIFICATION } from '../audit-log/texts.ts';
import { AuditLogCard } from './AuditLogCard.tsx';
import { CredentialsCard } from './CredentialsCard.tsx';

export function LaptopScreen() {
  const people = useQuery('people.list', {});
  const store = useQuery('credentials.view', {});
  const [isEnrolling, setEnrolling] = useState(false);
  useReloadOnHomeChange(people);
  useReloadOnHomeChange(store);
  const laptop = store.result && people.result && { store: store.result, people: people.result.people };
  return (
    <Page>
      <PageHead title={ENTRY_TITLES.laptop}>
        <PrimaryButton id="enrol" label={PEOPLE.enrolPerson} onPress={() => setEnrolling(true)} />
      </PageHead>
      <div className="stack loose">
        <NightlyNotice />
        <PeopleCard people={people} />
        <CredentialsCard store={store} />
        <DeviceKeyCard owner={laptop === null ? undefined : findOwner(laptop)} />
        <AuditLogCard />
        <Replications />
      </div>
      <ContactBooks />
      {isEnrolling && <EnrolDialog people={people} onClose={() => setEnrolling(false)} />}
    </Page>
  );
}

/** The device key, which signs the audit log. */
function DeviceKeyCard({ owner }: { owner: Person | undefined }) {
  const key = useQuery('device.view', {});
  const [open, setOpen] = useState<'protect' | 'unlock' | null>(null);
  useReloadOnHomeChange(key);
  const close = (): void => setOpen(null);
  const view = key.result;
  if (view === null) return <ErrorMessage error={key.error} />;
  return (
    <Card
      title={KEYS.signingKey}
      action={
        <div className="row">
          <StatusWord state={keyState(view)} />
          {view.locked !== null && <Button onPress={() => setOpen('unlock')}>{KEYS.unlock}</Button>}
          <Button onPress={() => setOpen('protect')}>{KEYS.protect(view.guards.length)}</Button>
        </div>
      }
    >
      <div className="body stack t2">
        <p>{view.words}</p>
        <p>{VERIFICATION.fingerprint(view.fingerprint)}</p>
      </div>
      {open === 'protect' && <ProtectDialog view={view} owner={owner} onClose={close} />}
      {open === 'unlock' && <UnlockDialog view={view} onClose={close} />}
    </Card>
  );
}
