/** Manages stored credentials. Names are listed, but values are write-only. */
import { useState } from 'react';
import type { Credential, CredentialsView } from '../../../../electron/contract/credentials.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { DialogButton } from '../../components/DialogButton.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { type Query, useAction, useEngine } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { CREDENTIALS, FILE_STATES, STORED, STORE_LABELS, UNKNOWN } from '../audit-log/texts.ts';
import { AddCredentialDialog } from './AddCredentialDialog.tsx';

export function CredentialsCard({ store: { result: view, error } }: { store: Query<CredentialsView> }) {
  const { client } = useEngine();
  const now = useNow();
  const [leaving, setLeaving] = useState<Credential | null>(null);
  const file = useCredentialFile();
  const unlock = useAction(async (toRemove: Credential | null) => {
    if (await file.open(toRemove?.place ?? 'vault')) setLeaving(toRemove);
  });
  if (view === null) return <ErrorMessage error={error} />;
  const { vault, credentials } = view;
  return (
    <Card
      title={CREDENTIALS.title}
      action={
        <div className="row">
          {vault.state === 'locked' && <Button onPress={() => unlock.run(null)}>{CREDENTIALS.unlock}</Button>}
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
                <Button look="danger" label={CREDENTIALS.removeNamed(one.name)} onPress={() => unlock.run(one)}>
                  {CREDENTIALS.remove}
                </Button>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {file.dialog}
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
