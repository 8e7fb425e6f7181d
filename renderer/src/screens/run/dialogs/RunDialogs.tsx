/** The dialogs that can be opened during a run. */
import { useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { type RunSession, submission, type StepDialogProps } from '../use-run.ts';
import { ServicesDownDialog } from './ServicesDownDialog.tsx';
import { NotifyDialog } from '../comms/NotifyDialog.tsx';
import { DetailsDialog } from './DetailsDialog.tsx';
import { DoneManuallyDialog } from './DoneManuallyDialog.tsx';
import { RunHandoverDialog } from './HandoverDialog.tsx';
import { OutcomeDialog } from './OutcomeDialog.tsx';
import { OutputDialog } from './OutputDialog.tsx';
import { type ReasonedCommand, NOTE, REASONS, ABORT, GO_TO, stepName } from './texts.ts';
import { IncidentStartDialog } from '../../start/IncidentStartDialog.tsx';
import { TextArea, TextField, SelectField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { useDraft } from '../../../drafts.ts';
import { FORM } from '../../../components/texts.ts';
import { JumpedSteps } from '../JumpedSteps.tsx';
import { OverrideChecksDialog } from '../rebuild/FailedChecks.tsx';
import { ChangeDialog } from '../unplanned/ChangeDialog.tsx';
import { CommandDialog } from '../unplanned/CommandDialog.tsx';
import { RunbookDialog } from '../unplanned/RunbookDialog.tsx';
import { StatusDialog } from '../unplanned/StatusDialog.tsx';
import { NameField, useYourName } from '../../../components/NameField.tsx';

export type RunDialog =
  | { kind: 'reason'; verb: ReasonedCommand }
  | { kind: 'output'; of?: string }
  | { kind: 'outage-time' | 'command' | 'status' | 'runbook' | 'details' }
  | { kind: 'change'; name?: string }
  | { kind: 'tell'; audience: string }
  | { kind: 'dead' | 'goto' | 'note' | 'abort' | 'outcome' | 'hand' | 'handover' | 'override-checks' };

/** A dialog stays bound to the step that it was opened for, even if the run advances. */
type OpenDialog = RunDialog & { step: string | null };

function stepOf(view: RunView, dialog: OpenDialog): StepView | null {
  return view.steps.find(({ id }) => id === dialog.step) ?? null;
}

/** These dialogs close when the run ends. */
const NEEDS_OPEN_RUN: ReadonlySet<RunDialog['kind']> = new Set(['tell', 'change', 'command', 'status', 'handover']);

interface RunDialogsProps {
  run: RunSession;
  view: RunView;
  dialog: OpenDialog;
  onShow(dialog: RunDialog): void;
  onSelect(id: string): void;
  onClose(): void;
}

function RunDialogs({ run, view, dialog, onShow, onSelect, onClose }: RunDialogsProps) {
  const step = stepOf(view, dialog);
  const given = { run, view, onClose };
  switch (dialog.kind) {
    case 'handover':
      return <RunHandoverDialog {...given} />;
    case 'tell': {
      const audience = view.audiences.find(({ id }) => id === dialog.audience);
      return audience === undefined ? null : <NotifyDialog {...given} audience={audience} />;
    }
    case 'outage-time':
      return <IncidentStartDialog run={view} operator={view.operator?.name} onClose={onClose} />;
    case 'change':
      return <ChangeDialog {...given} step={step} name={dialog.name} />;
    case 'command':
      return <CommandDialog {...given} step={step} />;
    case 'status':
      return <StatusDialog {...given} />;
    case 'runbook':
      return <RunbookDialog view={view} step={step} onClose={onClose} />;
    case 'details':
      return (
        <DetailsDialog
          view={view}
          received={run.received}
          step={step}
          onSelect={(id) => {
            onClose();
            onSelect(id);
          }}
          onTell={(audience) => onShow({ kind: 'tell', audience })}
          onClose={onClose}
        />
      );
    case 'override-checks':
      return <OverrideChecksDialog {...given} />;
    case 'abort':
      return <AbortDialog {...given} />;
    case 'dead':
      return <ServicesDownDialog {...given} />;
    case 'note':
      return <NoteDialog {...given} step={step} />;
    case 'reason':
      return step === null ? null : <ReasonDialog {...given} step={step} verb={dialog.verb} />;
    case 'hand':
      return step === null ? null : <DoneManuallyDialog {...given} step={step} />;
    case 'goto':
      return step === null ? null : <GotoDialog {...given} step={step} />;
    case 'output':
      return step === null ? null : <OutputDialog view={view} step={step} onClose={onClose} />;
    case 'outcome':
      return step === null ? null : <OutcomeDialog {...given} step={step} />;
  }
}

/**
 * Manages the dialog that is open over a run.
 * @param step ID of the selected step.
 */
export function useRunDialog(run: RunSession, view: RunView, step: string | null, onSelect?: (id: string) => void) {
  const [open, setOpen] = useState<OpenDialog | null>(null);
  if (open !== null && NEEDS_OPEN_RUN.has(open.kind) && view.finished_at !== null) setOpen(null);
  // An engine error belongs to the dialog that caused it, so clear it when the dialog changes.
  const show = (dialog: RunDialog | null): void => {
    run.clear();
    setOpen(dialog === null ? null : { ...dialog, step: dialog.kind === 'output' ? (dialog.of ?? step) : step });
  };
  const drawn = open !== null && (
    <RunDialogs
      run={run}
      view={view}
      dialog={open}
      onShow={show}
      onSelect={(id) => onSelect?.(id)}
      onClose={() => show(null)}
    />
  );
  return { isOpen: open !== null, show, drawn };
}

function NoteDialog({ run, step, onClose }: { run: RunSession; step: StepView | null; onClose(): void }) {
  const [text, setText, forget] = useDraft('note');
  return (
    <FormDialog
      title={step === null ? NOTE.title : NOTE.titleAtStep(step.number)}
      onClose={onClose}
      {...NOTE.dialog}
      id="note"
      missing={text.trim() === '' ? NOTE.enterNote : undefined}
      submit={submission(run, { do: 'note', step: step?.id ?? null, text }, forget, onClose)}
    >
      <TextArea {...NOTE.text} value={text} onChange={setText} rows={4} autoFocus />
    </FormDialog>
  );
}

function ReasonDialog({ run, step, verb, onClose }: StepDialogProps & { verb: ReasonedCommand }) {
  const words = REASONS[verb];
  const [reason, setReason, forget] = useDraft(`${verb} ${step.id}`);
  return (
    <FormDialog
      title={words.title(step.number)}
      onClose={onClose}
      id={`${verb} ${step.id}`}
      label={words.press}
      missing={reason.trim() === '' ? FORM.needReason : undefined}
      submit={submission(run, { do: verb, step: step.id, reason }, forget, onClose)}
    >
      <p>
        <b className="med">{step.title}.</b> {words.consequence}
      </p>
      <TextArea label={words.question} hint={FORM.reasonHint} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}

/** Aborts a run. The user must type a confirmation word so that a single keystroke cannot trigger it. */
function AbortDialog({ run, view, onClose }: { run: RunSession; view: RunView; onClose(): void }) {
  const [reason, setReason, forget] = useDraft(`abort ${view.id}`);
  const [typed, setTyped] = useState('');
  const busy = view.steps.filter((step) => step.state === 'running');
  // A run that cannot be resumed has no operator who has logged in.
  const asksName = view.abort_only === true;
  const [name, setName] = useYourName();
  const by = asksName ? name : undefined;
  const missing = firstMissing(
    [typed === 'abort', ABORT.needWord],
    [reason, FORM.needReason],
    [!asksName || name, FORM.needName],
  );
  return (
    <FormDialog
      {...ABORT.dialog}
      role="alertdialog"
      onClose={onClose}
      id="abort"
      missing={missing}
      submit={submission(run, { do: 'abort', reason, by }, forget, onClose)}
    >
      <p>
        {busy.length > 0 && <b className="med">{ABORT.stops(busy)} </b>}
        {ABORT.consequence(view.mode === 'rehearsal')}
      </p>
      <div className="stack loose">
        <TextField label={ABORT.confirm} value={typed} onChange={setTyped} autoFocus mono />
        <TextArea label={ABORT.why} value={reason} onChange={setReason} />
        {asksName && <NameField run={view.id} value={name} onChange={setName} />}
      </div>
    </FormDialog>
  );
}

function GotoDialog({ run, view, step, onClose }: StepDialogProps) {
  const [to, setTo] = useState(step.gotos[0] ?? '');
  const [reason, setReason, forget] = useDraft(`goto ${step.id}`);
  const target = view.steps.find((candidate) => candidate.id === to);
  const missing = firstMissing([target !== undefined, GO_TO.chooseStep], [reason, FORM.needReason]);
  return (
    <FormDialog
      title={GO_TO.title(step.number)}
      onClose={onClose}
      id={`goto ${to}`}
      label={target === undefined ? GO_TO.submit : GO_TO.submitStep(target.number)}
      missing={missing}
      submit={submission(run, { do: 'goto', step: step.id, to, reason }, forget, onClose)}
    >
      <SelectField
        label={GO_TO.step}
        value={to}
        onChange={setTo}
        options={step.gotos.map((id) => ({ value: id, label: stepName(view, id) }))}
      />
      {target !== undefined && <JumpedSteps view={view} from={step} to={target} />}
      <TextArea {...GO_TO.why} value={reason} onChange={setReason} autoFocus />
    </FormDialog>
  );
}
