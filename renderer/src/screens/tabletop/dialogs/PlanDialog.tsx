/** Edits the exercise plan (objectives, scope, rules and end condition). */
import { useState } from 'react';
import {
  type ExercisePlan,
  toStoredExerciseTime,
  type Objective,
  parseTypedExerciseTime,
} from '../../../../../electron/contract/tabletop/plan.ts';
import { formatDuration } from '../../../../../electron/contract/wording.ts';
import { TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, filledLines } from '../../../components/FormDialog.tsx';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { PLAN, PLACEHOLDERS } from './texts.ts';

/** An objective keeps its ID, and therefore its rating, only if its text is unchanged. */
function toObjectives(typed: string, before: readonly Objective[]): Objective[] {
  let number = Math.max(0, ...before.map(({ id }) => Number(/^objective-(\d+)$/u.exec(id)?.[1] ?? 0)));
  return [...new Set(filledLines(typed))].map(
    (text) => before.find((one) => one.text === text) ?? { id: `objective-${(number += 1)}`, text },
  );
}

export function ExercisePlanDialog({ table, onClose }: TabletopDialogProps) {
  const { plan, scenario, end_ms } = table.exercise;
  const [title, setTitle] = useState(plan.title);
  const [scope, setScope] = useState(plan.scope);
  const [objectives, setObjectives] = useState(plan.objectives.map(({ text }) => text).join('\n'));
  const [rules, setRules] = useState(plan.rules.join('\n'));
  const [until, setUntil] = useState(end_ms === null ? '' : formatDuration(end_ms / 1000));
  const [story, setStory] = useState(plan.story ?? scenario);
  const [note, setNote] = useState(plan.note ?? '');
  const [when, setWhen] = useState(plan.end.when);
  const [facilitator, setFacilitator] = useState(plan.facilitator ?? table.view.operator?.name ?? '');
  const length = parseTypedExerciseTime(until);
  const badEnd = until.trim() !== '' && (length ?? 0) === 0;
  const missing = title.trim() === '' ? PLAN.enterTitle : badEnd ? PLAN.endFormat : undefined;
  const { note: _note, ...kept } = plan;
  const next: ExercisePlan = {
    ...kept,
    ...(story !== (plan.story ?? scenario) && { story }),
    ...(note.trim() !== '' && { note }),
    title,
    scope,
    objectives: toObjectives(objectives, plan.objectives),
    rules: filledLines(rules),
    end: { ...(length === null ? {} : { at: toStoredExerciseTime(length) }), when },
    ...(facilitator === '' ? {} : { facilitator }),
  };
  return (
    <FormDialog
      title={PLAN.title}
      wide
      onClose={onClose}
      id="plan"
      label={PLAN.submit}
      missing={missing}
      submit={submission(table, onClose, { act: 'plan', plan: next })}
    >
      <div className="pair2">
        <TextField label={PLAN.planTitle} value={title} onChange={setTitle} autoFocus />
        <TextField label={PLAN.facilitator} value={facilitator} onChange={setFacilitator} />
      </div>
      <TextArea label={PLAN.story} value={story} onChange={setStory} rows={3} />
      <TextArea label={PLAN.objectives} value={objectives} onChange={setObjectives} rows={3} />
      <TextArea label={PLAN.scope} value={scope} onChange={setScope} rows={2} />
      <TextArea label={PLAN.rules} value={rules} onChange={setRules} rows={3} />
      <div className="pair2">
        <TextField label={PLAN.lengthOptional} value={until} onChange={setUntil} placeholder={PLACEHOLDERS.end} />
        <TextField label={PLAN.endsWhen} value={when} onChange={setWhen} />
      </div>
      <TextArea label={PLAN.note} value={note} onChange={setNote} rows={2} />
    </FormDialog>
  );
}
