import { useState } from 'react';
import { parseTypedExerciseTime, formatExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import { SelectField, TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { nextInject, useExerciseClock, submission, type TabletopDialogProps } from '../use-exercise.ts';
import { CLOCK, PLACEHOLDERS } from './texts.ts';

const SPEEDS = [500, 1000, 2000, 4000, 10_000, 60_000];

/** Changes the clock speed or jumps forward. Timed injects that are passed still fire at their scheduled time. */
export function ClockDialog({ table, onClose }: TabletopDialogProps) {
  const now = useExerciseClock(table);
  const next = nextInject(table.exercise);
  const { speed } = table.exercise.clock;
  const [to, setTo] = useState('');
  const [pace, setPace] = useState('');
  const target = parseTypedExerciseTime(to);
  const problem =
    to === '' || (target !== null && target > now)
      ? null
      : target === null
        ? CLOCK.timeFormat
        : CLOCK.inPast(formatExerciseTime(now));
  const missing = to === '' && pace === '' ? CLOCK.needChange : (problem ?? undefined);
  return (
    <FormDialog
      title={CLOCK.title}
      onClose={onClose}
      id="clock"
      label={CLOCK.submit(target === null, to)}
      missing={missing}
      submit={submission(
        table,
        onClose,
        ...(target === null ? [] : [{ act: 'jump', to_ms: target } as const]),
        ...(pace === '' ? [] : [{ act: 'speed', speed: Number(pace) } as const]),
      )}
    >
      <TextField
        label={CLOCK.jumpTo}
        value={to}
        onChange={setTo}
        autoFocus
        problem={problem}
        placeholder={PLACEHOLDERS.time}
        hint={CLOCK.hint(formatExerciseTime(now, 'always'), next?.due_ms ?? null)}
        suggestions={next?.due_ms == null ? [] : [formatExerciseTime(next.due_ms)]}
      />
      <SelectField
        label={CLOCK.speed}
        value={pace}
        onChange={setPace}
        options={[
          { value: '', label: CLOCK.keepSpeed(speed) },
          ...SPEEDS.map((each) => ({
            value: String(each),
            label: CLOCK.speedOption(each),
          })),
        ]}
      />
    </FormDialog>
  );
}
