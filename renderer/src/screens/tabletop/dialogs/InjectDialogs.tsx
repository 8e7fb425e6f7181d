import { useState } from 'react';
import { parseTypedExerciseTime, formatExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { RadioField, TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { FORM } from '../../../components/texts.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { MOVE_INJECT, WITHDRAW, PLACEHOLDERS } from './texts.ts';

/** Reschedules an inject or makes it manual. */
export function MoveInjectDialog({ table, inject: id, onClose }: TabletopDialogProps & { inject: string }) {
  const inject = table.exercise.injects.find((one) => one.id === id);
  const [way, setWay] = useState('at');
  const [at, setAt] = useState(inject?.due_ms == null ? '' : formatExerciseTime(inject.due_ms));
  const [reason, setReason] = useState('');
  const to_ms = parseTypedExerciseTime(at);
  const missing = way === 'at' && to_ms === null ? MOVE_INJECT.timeFormat : undefined;
  return (
    <FormDialog
      title={MOVE_INJECT.title(inject?.title ?? id)}
      onClose={onClose}
      id={`move ${id}`}
      label={MOVE_INJECT.submit}
      missing={missing}
      submit={submission(table, onClose, {
        act: 'move',
        inject: id,
        to_ms: way === 'at' ? to_ms : null,
        ...(reason === '' ? {} : { reason }),
      })}
    >
      <RadioField {...MOVE_INJECT.fireIt} value={way} onChange={setWay} inline autoFocus />
      {way === 'at' && (
        <TextField label={MOVE_INJECT.exerciseTime} value={at} onChange={setAt} placeholder={PLACEHOLDERS.time} />
      )}
      <TextField label={MOVE_INJECT.reasonOptional} value={reason} onChange={setReason} />
    </FormDialog>
  );
}

export function WithdrawInjectDialog({ table, inject: id, onClose }: TabletopDialogProps & { inject: string }) {
  const inject = table.exercise.injects.find((one) => one.id === id);
  const [reason, setReason] = useState('');
  return (
    <FormDialog
      title={WITHDRAW.title(inject?.title ?? id)}
      onClose={onClose}
      id={`withdraw ${id}`}
      label={WITHDRAW.submit}
      missing={reason.trim() === '' ? FORM.needReason : undefined}
      submit={submission(table, onClose, { act: 'withdraw', inject: id, reason })}
    >
      <p>{inject?.state === 'fired' ? WITHDRAW.afterFiring : WITHDRAW.beforeFiring}</p>
      <TextField label={WITHDRAW.reason} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}
