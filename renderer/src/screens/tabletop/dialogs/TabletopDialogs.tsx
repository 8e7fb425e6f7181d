/** The dialogs that a facilitator can open. */
import { useState } from 'react';
import { NotifyDialog } from '../../run/comms/NotifyDialog.tsx';
import { InjectDialog } from './InjectDialog.tsx';
import { ClockDialog } from './ClockDialog.tsx';
import { RescheduleDialog } from './RescheduleDialog.tsx';
import { PeopleDialog } from './PeopleDialog.tsx';
import { ExercisePlanDialog } from './PlanDialog.tsx';
import type { ExercisePaper } from '../../../../../electron/contract/tabletop/handouts.ts';
import { countPlayedInjects } from '../../../../../electron/contract/tabletop/result.ts';
import { type TabletopDialogProps, submission } from '../use-exercise.ts';
import { RadioField, TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { APPROVE, END, PAPER_TITLES } from './texts.ts';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useQuery } from '../../../engine-context.ts';
import { PrintPreviewDialog } from '../../keys/dialogs/SheetDialog.tsx';

export type TabletopDialog =
  | { kind: 'plan' | 'people' | 'clock' | 'add' | 'end' }
  | { kind: 'paper'; paper: ExercisePaper }
  | { kind: 'edit' | 'move' | 'withdraw'; inject: string }
  | { kind: 'approve'; step: string }
  | { kind: 'tell'; audience: string };

export function TabletopDialogs({ table, dialog, onClose }: TabletopDialogProps & { dialog: TabletopDialog }) {
  const given = { table, onClose };
  switch (dialog.kind) {
    case 'plan':
      return <ExercisePlanDialog {...given} />;
    case 'people':
      return <PeopleDialog {...given} />;
    case 'clock':
      return <ClockDialog {...given} />;
    case 'add':
      return <InjectDialog {...given} />;
    case 'end':
      return <EndDialog {...given} />;
    case 'paper':
      return <ExercisePaperDialog {...given} paper={dialog.paper} />;
    case 'edit':
      return <InjectDialog {...given} inject={dialog.inject} />;
    case 'move':
    case 'withdraw':
      return <RescheduleDialog {...given} inject={dialog.inject} first={dialog.kind === 'move' ? 'at' : 'never'} />;
    case 'tell': {
      const audience = table.view.audiences.find(({ id }) => id === dialog.audience);
      return audience === undefined ? null : (
        <NotifyDialog run={table.run} view={table.view} audience={audience} onClose={onClose} />
      );
    }
    case 'approve':
      return <ApproveDialog {...given} step={dialog.step} />;
  }
}

/**
 * Selects the approving participant. No passphrase is needed because nothing is executed. If nobody with the role is
 * there, the facilitator names a stand-in.
 */
function ApproveDialog({ table, step: id, onClose }: TabletopDialogProps & { step: string }) {
  const [person, setPerson] = useState('');
  const [standIn, setStandIn] = useState('');
  const instead = standIn.trim() !== '';
  const step = table.view.steps.find((one) => one.id === id);
  const roles = step?.approvals_needed?.by ?? [];
  const present = table.exercise.people.filter(({ presence }) => presence === 'here');
  const able = present.filter(({ role }) => roles.includes(role));
  const away = table.exercise.people.filter(({ role, presence }) => roles.includes(role) && presence !== 'here');
  return (
    <FormDialog
      title={APPROVE.title(step?.number ?? '')}
      onClose={onClose}
      {...APPROVE.dialog}
      id={`approve ${id} ${person}`}
      missing={person === '' && !instead ? APPROVE.needApprover : undefined}
      submit={submission(table, onClose, { act: 'approve', step: id, person: instead ? standIn : person, instead })}
    >
      <p>{APPROVE.needed(roles.join(', '))}</p>
      {able.length > 0 && (
        <RadioField
          legend={APPROVE.whoApproves}
          value={instead ? '' : person}
          onChange={(chosen) => {
            setPerson(chosen);
            setStandIn('');
          }}
          autoFocus
          options={able.map(({ id: who, name, role }) => ({
            value: who,
            label: name,
            detail: role,
          }))}
        />
      )}
      {away.length > 0 && <p className="s13 t2 gap-top">{APPROVE.absent(away.map(APPROVE.absentPerson).join(', '))}</p>}
      <TextField
        {...APPROVE.instead}
        value={standIn}
        onChange={setStandIn}
        suggestions={present.map(({ name }) => name)}
        autoFocus={able.length === 0}
      />
    </FormDialog>
  );
}

/**
 * Ends the exercise, after which scores are final. The user must type a confirmation word so that a single keystroke
 * cannot trigger it.
 */
function EndDialog({ table, onClose }: TabletopDialogProps) {
  const [typed, setTyped] = useState('');
  const [reason, setReason] = useState('');
  const { score, objectives, injects } = table.exercise;
  const unscored = injects
    .filter(({ state, expectations }) => state === 'fired' && expectations.some(({ verdict }) => verdict === null))
    .map(({ title }) => title);
  const unrated = objectives.filter(({ rating }) => rating === null).map(({ text }) => text);
  const unowned = table.exercise.notes.filter(({ kind, owner }) => kind === 'lesson' && owner === null).length;
  const left = table.view.steps.filter(({ state }) => state === 'pending' || state === 'waiting').length;
  const unmet = objectives.filter(({ rating }) => rating === 'U').length;
  const unfinished = [
    countPlayedInjects(table.exercise) === 0 && END.unplayed,
    unmet > 0 && END.unmet(unmet),
    score.open > 0 && END.unscored(score.open, unscored),
    unrated.length > 0 && END.unrated(unrated),
    unowned > 0 && END.unowned(unowned),
    left > 0 && END.stepsLeft(left),
  ].filter((sentence) => sentence !== false);
  return (
    <FormDialog
      {...END.dialog}
      role="alertdialog"
      onClose={onClose}
      id="end"
      missing={typed === 'end' ? undefined : END.needWord}
      submit={submission(table, onClose, { act: 'end', ...(reason === '' ? {} : { reason }) })}
    >
      {unfinished.length > 0 && <Notice tone="amber">{unfinished.join(' ')}</Notice>}
      <p>{END.consequence}</p>
      <TextField label={END.confirm} value={typed} onChange={setTyped} autoFocus mono />
      <TextField label={END.reasonOptional} value={reason} onChange={setReason} />
    </FormDialog>
  );
}

function ExercisePaperDialog({ table, paper, onClose }: TabletopDialogProps & { paper: ExercisePaper }) {
  const { id } = table.view;
  const { result, error } = useQuery('tabletop.paper', { run: id, paper });
  return (
    <PrintPreviewDialog
      title={PAPER_TITLES[paper]}
      html={result?.html ?? null}
      error={error}
      name={`${paper}-${id}`}
      onClose={onClose}
    />
  );
}
