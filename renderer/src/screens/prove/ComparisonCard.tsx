import { useState } from 'react';
import {
  type Comparison,
  describeChange,
  formatCompared,
  needsAccepting,
} from '../../../../electron/contract/comparison.ts';
import type { ProofView } from '../../../../electron/contract/prove-methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useCall } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { COMPARED } from './texts.ts';

interface Props {
  view: ProofView;
  comparison: Comparison;
  onAccepted(): void;
}

function AcceptDialog({ view, comparison, onClose }: Omit<Props, 'onAccepted'> & { onClose(): void }) {
  const [by, setBy] = useYourName(view.proof.by);
  const accept = useCall('prove.accept', { id: comparison.id ?? '', by }, onClose);
  return (
    <FormDialog id="accept changes" title={COMPARED.question} label={COMPARED.accept} submit={accept} onClose={onClose}>
      <p className="t2">{COMPARED.meaning}</p>
      <NameField autoFocus required label={COMPARED.by} value={by} onChange={setBy} />
    </FormDialog>
  );
}

/** This copy against the one before: what changed, and the counts of both. */
export function ComparisonCard({ view, comparison, onAccepted }: Props) {
  const [isAsking, setIsAsking] = useState(false);
  const { changes, counts } = comparison;
  const { accepted_by: acceptedBy } = view;
  const close = (): void => {
    setIsAsking(false);
    onAccepted();
  };
  return (
    <Card title={COMPARED.title(comparison)}>
      {changes.length > 0 && (
        <ul className="prove-list">
          {changes.map((change, index) => (
            <li key={index}>
              <StatusIcon state={acceptedBy === null ? COMPARED.changed : COMPARED.accepted} />
              <span className="anywhere">{escapeInvisible(describeChange(change))}</span>
            </li>
          ))}
        </ul>
      )}
      <Table columns={COMPARED.columns} className="counted">
        {counts.map((count, index) => (
          <tr key={index}>
            <td className={count.is_warning ? 'med anywhere' : 'anywhere'}>{escapeInvisible(count.title)}</td>
            {formatCompared(count).map((cell, column) => (
              <td key={column} className={count.is_warning && column > 0 ? 'num nw med' : 'num nw t2'}>
                {cell}
              </td>
            ))}
          </tr>
        ))}
      </Table>
      {acceptedBy !== null && <p className="card-foot">{COMPARED.acceptedBy(acceptedBy)}</p>}
      {acceptedBy === null && needsAccepting(comparison) && (
        <p className="card-foot">
          <Button onPress={() => setIsAsking(true)}>{COMPARED.intended}</Button>
        </p>
      )}
      {isAsking && <AcceptDialog view={view} comparison={comparison} onClose={close} />}
    </Card>
  );
}
