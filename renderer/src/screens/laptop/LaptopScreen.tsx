/** The settings of this laptop. */
import { useState } from 'react';
import { Page, PageHead } from '../../app/Page.tsx';
import { ENTRY_TITLES } from '../../app/texts.ts';
import { PrimaryButton, Button } from '../../components/Buttons.tsx';
import { findOwner } from '../../components/use-laptop-passphrase.tsx';
import { useQuery, useReloadOnHomeChange, useAction, useCall, useEngine, type Query } from '../../engine-context.ts';
import { ContactBooks } from '../people/ContactBooks.tsx';
import { EnrolDialog } from '../people/EnrolDialog.tsx';
import { PeopleCard } from '../people/PeopleCard.tsx';
import { PEOPLE } from '../people/texts.ts';
import { NightlyNotice } from '../restore-test/NightlyNotice.tsx';
import { Replications } from '../audit-log/Replications.tsx';
import type { Person, AuditLogVerification } from '../../../../electron/contract/audit-log.ts';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord, Notice } from '../../components/StatusLabels.tsx';
import { ProtectDialog, UnlockDialog } from '../audit-log/DeviceKeyDialogs.tsx';
import {
  KEYS,
  keyState,
  VERIFICATION,
  RECORD,
  CREDENTIALS,
  FILE_STATES,
  STORED,
  STORE_LABELS,
  UNKNOWN,
} from '../audit-log/texts.ts';
import { isDemoId } from '../../../../electron/contract/demo.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { CheckpointDialog } from '../audit-log/CheckpointDialog.tsx';
import { CompareAuditLogDialog } from '../audit-log/CompareAuditLogDialog.tsx';
import '../audit-log/audit-log.css';
import type { Credential, CredentialsView } from '../../../../electron/contract/credentials.ts';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { DialogButton } from '../../components/DialogButton.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { AddCredentialDialog } from './AddCredentialDialog.tsx';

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

function VerificationResult({ result }: { result: AuditLogVerification }) {
  if (result.ok) {
    return (
      <Notice tone="green">
        <b className="med">{VERIFICATION.recordIsIntact}</b> {VERIFICATION.verified(result.entries, result.checkpoints)}
        <div className="s12 t2 gap-top">
          {VERIFICATION.rootHash(result.head.size, <span className="mono">{result.head.hash}</span>)}
        </div>
      </Notice>
    );
  }
  return (
    <Notice tone="red">
      <b className="med">{VERIFICATION.damaged(result.problems.length, result.entries)}</b>
      <ul className="problems">
        {result.problems.slice(0, 20).map((problem, index) => (
          <li key={index}>
            <Glyph tone="red" size={12} />
            <span>{VERIFICATION.problem(problem.seq, problem.message)}</span>
          </li>
        ))}
      </ul>
    </Notice>
  );
}

/** Verifies the audit log, and creates and compares its checkpoints. */
function AuditLogCard() {
  const { client, dialogs } = useEngine();
  const [record, setRecord] = useState<AuditLogVerification | null>(null);
  const verify = useAction(async (isAnchored: boolean) => {
    const anchor = isAnchored ? await dialogs.chooseOpen({ title: RECORD.checkpointKeptElsewhere, kinds: [] }) : null;
    if (isAnchored && anchor === null) return;
    setRecord(await client.call('record.verify', anchor === null ? {} : { anchors: [anchor] }));
  });
  const runs = useQuery('run.list', record === null ? null : {}).result?.runs ?? [];
  const [dialog, setDialog] = useState<'checkpoint' | 'match' | null>(null);
  const close = (): void => setDialog(null);
  return (
    <Card title={RECORD.title}>
      <div className="body stack">
        <p className="t2">{RECORD.introduction}</p>
        <div className="row wrap">
          <Button disabled={verify.busy} onPress={() => verify.run(false)}>
            {RECORD.verify(verify.busy)}
          </Button>
          <Button onPress={() => verify.run(true)}>{RECORD.verifyWithFile}</Button>
          <Button onPress={() => setDialog('checkpoint')}>{RECORD.createCheckpoint}</Button>
          <Button onPress={() => setDialog('match')}>{RECORD.compareWithCheckpoint}</Button>
        </div>
        <ErrorMessage error={verify.error} />
        {record !== null && (
          <div role="status">
            <VerificationResult result={record} />
          </div>
        )}
        {runs.some(({ runbook }) => isDemoId(runbook.id)) && <p className="s13 t2">{VERIFICATION.withoutDemo}</p>}
      </div>
      {dialog === 'checkpoint' && <CheckpointDialog onClose={close} />}
      {dialog === 'match' && <CompareAuditLogDialog onClose={close} />}
    </Card>
  );
}

/** Manages stored credentials. Names are listed, but values are write-only. */
function CredentialsCard({ store: { result: view, error, reload } }: { store: Query<CredentialsView> }) {
  const { client } = useEngine();
  const now = useNow();
  const [leaving, setLeaving] = useState<Credential | null>(null);
  const unlock = useCall('credentials.unlock', {}, reload);
  if (view === null) return <ErrorMessage error={error} />;
  const { vault, credentials } = view;
  return (
    <Card
      title={CREDENTIALS.title}
      action={
        <div className="row">
          {vault.state === 'locked' && <Button onPress={unlock.run}>{CREDENTIALS.unlock}</Button>}
          <DialogButton text={CREDENTIALS.add}>{(close) => <AddCredentialDialog onClose={close} />}</DialogButton>
        </div>
      }
    >
      <div className="body stack">
        <p className="t2">{CREDENTIALS.about(view)}</p>
        {vault.state !== 'none' && (
          <p className="t2 anywhere">
            <span className="mono s12">{vault.path}</span>: {FILE_STATES[vault.state]} {vault.detail}
          </p>
        )}
        <ErrorMessage error={unlock.error} />
      </div>
      {credentials.length > 0 && (
        <Table columns={CREDENTIALS.columns}>
          {credentials.map((one) => (
            <tr key={`${one.place} ${one.name}`}>
              <td className="mono anywhere">{one.name}</td>
              <td>{STORE_LABELS[one.place]}</td>
              <td>
                <StatusWord state={one.state === 'kept' ? STORED : UNKNOWN} />
              </td>
              <td>
                {formatShortDay(one.at, now)}
                {one.by === null ? '' : `, ${one.by}`}
              </td>
              <td className="num">
                <Button look="danger" label={CREDENTIALS.removeNamed(one.name)} onPress={() => setLeaving(one)}>
                  {CREDENTIALS.remove}
                </Button>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {leaving !== null && (
        <ConfirmDialog
          id={`remove ${leaving.name}`}
          role="alertdialog"
          title={CREDENTIALS.removeNamed(leaving.name)}
          label={CREDENTIALS.remove}
          onConfirm={() => client.call('credentials.remove', { name: leaving.name })}
          onClose={() => setLeaving(null)}
        >
          <p>{CREDENTIALS.consequence}</p>
        </ConfirmDialog>
      )}
    </Card>
  );
}
