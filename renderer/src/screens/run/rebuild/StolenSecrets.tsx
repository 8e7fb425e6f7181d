/** The secrets that an attacker may have copied, with one row for each value. */
import { useState } from 'react';
import {
  countStolen,
  listCaveats,
  ROTATION_TEXTS,
  SECRET_KINDS,
  type SecretRotation,
} from '../../../../../electron/contract/secret-rotation.ts';
import { joinWithAnd, systemName } from '../../../../../electron/contract/wording.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { Card } from '../../../components/Card.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { Table } from '../../../components/Table.tsx';
import { useQuery, useReloadOnHomeChange } from '../../../engine-context.ts';
import { STOLEN } from './texts.ts';
import './rebuild.css';

export function SecretTables({ rotation }: { rotation: SecretRotation }) {
  return (
    <div className="stack secret-tables" role="group" aria-label={ROTATION_TEXTS.title} tabIndex={0}>
      {[...Map.groupBy(rotation.secrets, ({ kind }) => kind)].map(([kind, same]) => (
        <Card key={kind} title={SECRET_KINDS[kind].label}>
          <p className="body t2">{SECRET_KINDS[kind].advice}</p>
          <Table columns={STOLEN.columns}>
            {same.map(({ name, systems, where }) => (
              <tr key={[name, where, ...systems].join()}>
                <td className="mono" translate="no">
                  {name}
                </td>
                <td>{joinWithAnd(systems.map(systemName))}</td>
                <td className="t2">{where}</td>
              </tr>
            ))}
          </Table>
        </Card>
      ))}
      <p className="t2">{listCaveats(rotation).join(' ')}</p>
    </div>
  );
}

/** Renders nothing unless the incident is an attack. */
export function StolenSecrets({ incident, systems }: { incident: string; systems: string[] }) {
  const [isOpen, setOpen] = useState(false);
  const query = useQuery('normal.secrets', { incident, systems });
  useReloadOnHomeChange(query);
  const rotation = query.result;
  if (rotation === null) return <ErrorMessage error={query.error} />;
  if (rotation.secrets.length + rotation.incomplete.length === 0) return null;
  const labels = new Set(rotation.secrets.map(({ kind }) => SECRET_KINDS[kind].label));
  const close = (): void => setOpen(false);
  const button = <PrimaryButton id="close secrets" label={STOLEN.close} onPress={close} />;
  return (
    <div className="row">
      <Flag tone="amber">{countStolen(rotation)}</Flag>
      <span className="grow t2">{[...labels].join(' · ')}</span>
      <Button onPress={() => setOpen(true)}>{STOLEN.open}</Button>
      {isOpen && (
        <DialogBox wide title={ROTATION_TEXTS.title} actions={button} onClose={close}>
          <SecretTables rotation={rotation} />
        </DialogBox>
      )}
    </div>
  );
}
