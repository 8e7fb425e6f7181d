/** Accepts a difference with a reason, or withdraws its acceptance. */
import { useState } from 'react';
import { describeAcceptance } from '../../../../electron/contract/comparison-view.ts';
import { describeDifference, type DifferentRow } from '../../../../electron/contract/production-comparison.ts';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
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
  const [reason, setReason] = useState('');
  const [by, setName] = useYourName();
  const save = useCall(
    'system.decide-differences',
    { system, ids: [id], by, reason: isAccepting ? reason : null },
    onSaved,
  );
  const { title, label, effect } = isAccepting ? DECISION.accept : DECISION.withdraw;
  const missing = firstMissing([!isAccepting || reason, DECISION.needReason], [by, FORM.needName]);
  return (
    <FormDialog id={`decide ${id}`} title={title} label={label} missing={missing} submit={save} onClose={onClose}>
      <p className="med anywhere">{describeDifference(row)}</p>
      {isAccepting ? (
        <TextField {...DECISION.reason} required autoFocus value={reason} onChange={setReason} />
      ) : (
        <p className="anywhere">{describeAcceptance(accepted)}</p>
      )}
      <NameField autoFocus={!isAccepting} value={by} onChange={setName} />
      <p className="s13 t2">{effect}</p>
    </FormDialog>
  );
}
