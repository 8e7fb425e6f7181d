/** The plan of an exercise: what it is for, what it covers, its rules and its end; or that of an earlier one. */
import { useState } from 'react';
import { ExerciseTime, type ExercisePlan } from '../../../../../electron/contract/tabletop/plan.ts';
import { SelectField, TextArea, TextField } from '../../../components/Fields.tsx';
import { FormDialog, filledLines } from '../../../components/FormDialog.tsx';
import { useQuery } from '../../../engine-context.ts';
import { escapeInvisible } from '../../../escape-invisible.ts';
import { submission, type TabletopDialogProps } from '../use-exercise.ts';
import { PLAN, PLACEHOLDERS } from './texts.ts';

export function ExercisePlanDialog({ table, onClose }: TabletopDialogProps) {
  const { plan, clock } = table.exercise;
  const runs = useQuery('run.list', {});
  const earlier = (runs.result?.runs ?? []).filter(
    (run) => run.mode === 'tabletop' && run.id !== table.view.id && run.runbook.id === table.view.runbook.id,
  );
  const [reuse, setReuse] = useState('');
  const [title, setTitle] = useState(plan.title);
  const [scope, setScope] = useState(plan.scope);
  const [objectives, setObjectives] = useState(plan.objectives.map(({ text }) => text).join('\n'));
  const [rules, setRules] = useState(plan.rules.join('\n'));
  const [until, setUntil] = useState(plan.end.at ?? '');
  const [when, setWhen] = useState(plan.end.when);
  const [facilitator, setFacilitator] = useState(plan.facilitator ?? table.view.operator?.name ?? '');
  const badEnd = until !== '' && !ExerciseTime.safeParse(until).success;
  const missing =
    reuse !== '' ? undefined : title.trim() === '' ? PLAN.enterTitle : badEnd ? PLAN.endFormat : undefined;
  const named = filledLines(objectives).map((text, index) => ({
    id: plan.objectives.find((one) => one.text === text)?.id ?? `objective-${index + 1}`,
    text,
  }));
  const next: ExercisePlan = {
    ...plan,
    title,
    scope,
    objectives: named.map((one, index) =>
      named.findIndex(({ id }) => id === one.id) === index
        ? one
        : { ...one, id: `objective-${named.length + index + 1}` },
    ),
    rules: filledLines(rules),
    end: { ...(until === '' ? {} : { at: until }), when },
    ...(facilitator === '' ? {} : { facilitator }),
  };
  return (
    <FormDialog
      title={PLAN.title}
      wide
      onClose={onClose}
      id={`plan ${reuse}`}
      label={PLAN.submit(reuse === '')}
      missing={missing}
      submit={submission(table, onClose, reuse === '' ? { act: 'plan', plan: next } : { act: 'reuse', run: reuse })}
    >
      {clock.state === 'planned' && earlier.length > 0 && (
        <SelectField
          label={PLAN.copyPlan}
          value={reuse}
          onChange={setReuse}
          options={[
            PLAN.noCopy,
            ...earlier.map((run) => ({ value: run.id, label: `${run.id} ${escapeInvisible(run.title)}` })),
          ]}
        />
      )}
      {reuse === '' && (
        <>
          <div className="pair2">
            <TextField label={PLAN.planTitle} value={title} onChange={setTitle} autoFocus />
            <TextField label={PLAN.facilitator} value={facilitator} onChange={setFacilitator} />
          </div>
          <TextArea label={PLAN.objectives} value={objectives} onChange={setObjectives} rows={3} />
          <TextArea label={PLAN.scope} value={scope} onChange={setScope} rows={2} />
          <TextArea label={PLAN.rules} value={rules} onChange={setRules} rows={3} />
          <div className="pair2">
            <TextField label={PLAN.endsAtOptional} value={until} onChange={setUntil} placeholder={PLACEHOLDERS.end} />
            <TextField label={PLAN.endsWhen} value={when} onChange={setWhen} />
          </div>
        </>
      )}
    </FormDialog>
  );
}
