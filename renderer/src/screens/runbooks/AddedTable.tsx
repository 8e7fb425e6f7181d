/** Lists the files and folders that the user added, with update and remove actions. */
import { useState } from 'react';
import type { AddedRunbooks } from '../../../../electron/contract/added-runbooks.ts';
import { Button } from '../../components/Buttons.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { FORM, SIGNATURE_LABELS } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { fileNameOf } from './LintDialog.tsx';
import { ADDED, REMOVE } from './texts.ts';

function RemoveDialog({ added, onClose }: { added: AddedRunbooks; onClose(): void }) {
  const [by, setBy] = useState('');
  const remove = useCall('runbook.remove', { from: added.from, by }, onClose);
  return (
    <FormDialog
      role="alertdialog"
      title={REMOVE.title(fileNameOf(added.from))}
      id={`remove ${added.from}`}
      label={REMOVE.submit}
      missing={firstMissing([by, FORM.needName])}
      submit={remove}
      onClose={onClose}
    >
      <p>{REMOVE.consequence(added)}</p>
      <NameField value={by} onChange={setBy} autoFocus />
    </FormDialog>
  );
}

export function AddedTable({ added, onUpdate }: { added: readonly AddedRunbooks[]; onUpdate(from: string): void }) {
  const now = useNow();
  const [removing, setRemoving] = useState<AddedRunbooks | null>(null);
  return (
    <section className="card scroll-x runbook-table" aria-label={ADDED.title}>
      <Table columns={ADDED.columns}>
        {added.map((one) => {
          const name = fileNameOf(one.from);
          return (
            <tr key={one.from}>
              <td className="mono s12 anywhere">{one.from}</td>
              <td>{ADDED.how(one, formatShortDay(one.at, now))}</td>
              <td>
                <StatusWord state={SIGNATURE_LABELS[one.signature.state]} />
              </td>
              <td className="num nw">
                <span className="row end">
                  <Button label={ADDED.named(ADDED.update, name)} onPress={() => onUpdate(one.from)}>
                    {ADDED.update}
                  </Button>
                  <Button look="danger" label={ADDED.named(ADDED.remove, name)} onPress={() => setRemoving(one)}>
                    {ADDED.remove}
                  </Button>
                </span>
              </td>
            </tr>
          );
        })}
      </Table>
      {removing !== null && <RemoveDialog added={removing} onClose={() => setRemoving(null)} />}
    </section>
  );
}
