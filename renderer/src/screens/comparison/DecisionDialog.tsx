/** Accepts a difference with a reason, or withdraws its acceptance. */
import { describeAcceptance } from '../../../../electron/contract/comparison-view.ts';
import { describeDifference, type DifferentRow } from '../../../../electron/contract/production-comparison.ts';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { useEngine } from '../../engine-context.ts';
import { DECISION } from './texts.ts';

interface DecisionProps {
  system: string;
  row: DifferentRow;
  onSaved(): void;
  onClose(): void;
}

export function DecisionDialog({ system, row, onSaved, onClose }: DecisionProps) {
  const { id, accepted } = row.difference;
  const isAccepting = accepted === undefined;
  const { client } = useEngine();
  const { title, label, effect } = isAccepting ? DECISION.accept : DECISION.withdraw;
  return (
    <ConfirmDialog
      id={`decide ${id}`}
      title={title}
      label={label}
      reason={isAccepting ? DECISION.reason : undefined}
      name="remembered"
      afterFields={<p className="s13 t2">{effect}</p>}
      onConfirm={({ by, reason }) =>
        client
          .call('findings.decide', { owner: system, ids: [id], by, reason: isAccepting ? reason : null })
          .then(onSaved)
      }
      onClose={onClose}
    >
      <p className="med anywhere">{describeDifference(row)}</p>
      {!isAccepting && <p className="anywhere">{describeAcceptance(accepted)}</p>}
    </ConfirmDialog>
  );
}
