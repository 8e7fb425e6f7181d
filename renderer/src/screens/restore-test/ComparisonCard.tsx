import {
  type Comparison,
  describeChange,
  describeLeftOut,
  formatCompared,
  hasRansomware,
  needsAccepting,
} from '../../../../electron/contract/comparison.ts';
import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';
import { Card } from '../../components/Card.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { COMPARED } from './texts.ts';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { DialogButton } from '../../components/DialogButton.tsx';
import { FINDINGS } from '../../components/texts.ts';
import { useEngine } from '../../engine-context.ts';

interface Props {
  view: RestoreTestView;
  comparison: Comparison;
  onAccepted(): void;
}

/** Compares this backup with the previous one, showing the changes and the counts of both. */
export function ComparisonCard({ view, comparison, onAccepted }: Props) {
  const { id, changes, counts } = comparison;
  const leftOut = describeLeftOut(comparison.left_out);
  const { accepted_by: acceptedBy } = view;
  return (
    <Card title={COMPARED.title(comparison)}>
      {changes.length > 0 && (
        <ul className="prove-list">
          {changes.map((change, index) => (
            <li key={index}>
              <StatusIcon state={acceptedBy === null ? COMPARED.changed(change) : COMPARED.accepted} />
              <span className="anywhere">{describeChange(change)}</span>
            </li>
          ))}
        </ul>
      )}
      {counts.length > 0 && (
        <Table columns={COMPARED.columns} className="counted">
          {counts.map((count, index) => (
            <tr key={index}>
              <td className={count.is_warning ? 'med anywhere' : 'anywhere'}>{count.title}</td>
              {formatCompared(count).map((cell, column) => (
                <td key={column} className={count.is_warning && column > 0 ? 'num nw med' : 'num nw t2'}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
      {leftOut !== null && <p className="card-foot">{leftOut}</p>}
      {acceptedBy !== null && <p className="card-foot">{COMPARED.acceptedBy(acceptedBy)}</p>}
      {acceptedBy === null && needsAccepting(comparison) && (
        <div className="card-foot">
          <AcceptChanges
            id={id ?? ''}
            name={view.proof.by}
            isRansomware={hasRansomware(comparison)}
            onAccepted={onAccepted}
          />
        </div>
      )}
    </Card>
  );
}

interface AcceptProps {
  /** ID of the comparison. */
  id: string;
  name: string;
  isRansomware: boolean;
  onAccepted(): void;
}

/** A tested backup need not belong to a system, so its changes may have no finding to accept. */
function AcceptChanges({ id, name, isRansomware, onAccepted }: AcceptProps) {
  const { client } = useEngine();
  return (
    <DialogButton text={COMPARED.intended} onClosed={onAccepted}>
      {(close) => (
        <ConfirmDialog
          id="accept changes"
          title={COMPARED.question}
          label={COMPARED.accept}
          name="remembered"
          nameLabel={COMPARED.by}
          initialName={name}
          onConfirm={({ by }) => client.call('prove.accept', { id, by })}
          onClose={close}
        >
          {isRansomware && <p>{FINDINGS.ransomware}</p>}
          <p className="t2">{FINDINGS.newReference}</p>
        </ConfirmDialog>
      )}
    </DialogButton>
  );
}
