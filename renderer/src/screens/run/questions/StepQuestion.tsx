/** Renders the prompt that matches what the step is waiting for. */
import { useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { ManualQuestion } from './ManualQuestion.tsx';
import { SecretQuestion } from './SecretQuestion.tsx';
import { ApprovalsGiven } from './ApprovalsGiven.tsx';
import { QUESTION } from './texts.ts';
import { TextField, RadioField } from '../../../components/Fields.tsx';
import { useStepForm } from '../step-form.ts';
import type { QuestionProps } from './question-of.ts';
import { Button } from '../../../components/Buttons.tsx';
import { NotifyForm } from '../comms/NotifyForm.tsx';
import { useNotificationDraft } from '../comms/notification-draft.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { HostKeyQuestion } from './HostKeyQuestion.tsx';
import { isAtCutover } from '../../../../../electron/contract/cutover.ts';
import { type CutoverProps, CutoverQuestion } from './CutoverQuestion.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { NOT_READ_ONLY, describeExample } from '../../../../../electron/contract/run/command-prompts.ts';

export function StepQuestion({ run, view, step, onDialog }: CutoverProps & { step: StepView }) {
  const { asks } = step;
  switch (step.waiting_for) {
    case 'decision':
      return asks?.kind === 'decide' ? <DecideQuestion run={run} step={step.id} asks={asks} /> : null;
    case 'confirmation':
      if (isAtCutover(view)) return <CutoverQuestion run={run} view={view} onDialog={onDialog} />;
      return asks?.kind === 'manual' ? <ManualQuestion run={run} step={step.id} asks={asks} /> : null;
    case 'attestation':
      return asks?.kind === 'attest' ? <AttestQuestion run={run} step={step.id} asks={asks} /> : null;
    case 'host-key':
      return asks?.kind === 'host-key' ? (
        <HostKeyQuestion key={asks.fingerprint} run={run} step={step.id} asks={asks} />
      ) : null;
    case 'secret':
      return asks?.kind === 'secret' ? <SecretQuestion run={run} step={step.id} asks={asks} /> : null;
    case 'message':
      return asks?.kind === 'notify' ? <NotifyQuestion run={run} view={view} step={step.id} asks={asks} /> : null;
    case 'parameter':
      return asks?.kind === 'parameter' ? (
        <ParameterQuestion key={asks.name} run={run} step={step.id} asks={asks} />
      ) : null;
    case 'confirm-first':
      return (
        <Notice tone="amber" shape="needs">
          <b className="med">{NOT_READ_ONLY}</b> {QUESTION.reviewCommand}
        </Notice>
      );
    case 'approval':
    case 'point-of-no-return':
      return <ApprovalsGiven step={step} />;
    case 'start':
    case 'answer':
    case 'outcome':
    case 'walk':
    case 'third-party':
    case null:
      return asks?.kind === 'decide' && step.state === 'pending' ? (
        <p className="prose t2">{QUESTION.preview(asks.question)}</p>
      ) : null;
  }
}

function AttestQuestion({ run, step, asks }: QuestionProps<'attest'>) {
  const [note, setNote] = useState('');
  useStepForm(null, note.trim() === '' ? QUESTION.needReason : null, () => {
    void run.send({ do: 'attest', step, note });
  });
  return (
    <section className="ask">
      <h2 className="s16">{asks.statement}</h2>
      <TextField label={QUESTION.reason} required value={note} onChange={setNote} />
    </section>
  );
}

function DecideQuestion({ run, step, asks }: QuestionProps<'decide'>) {
  const [option, setOption] = useState('');
  const chosen = asks.options.find((candidate) => candidate.id === option);
  useStepForm(
    chosen === undefined ? null : QUESTION.decide(chosen.label),
    chosen === undefined ? QUESTION.chooseOption : null,
    () => {
      if (chosen !== undefined) void run.send({ do: 'decide', step, option: chosen.id });
    },
  );
  // In a tabletop exercise, the number keys are reserved for injects.
  const Choice = run.view?.mode === 'tabletop' ? RadioField<string> : NumberedChoice;
  return (
    <section className="ask">
      <h2 className="s16">{asks.question}</h2>
      <Choice
        legend={asks.question}
        hideLegend
        value={option}
        onChange={setOption}
        options={asks.options.map((candidate) => ({ value: candidate.id, label: candidate.label }))}
      />
    </section>
  );
}

/**
 * Shows the runbook's message with its values filled in. The operator sends it on an available channel and records the
 * recipients.
 */
function NotifyQuestion({ run, view, step, asks }: QuestionProps<'notify'> & { view: RunView }) {
  const channels = asks.of ?? [];
  const title = view.audiences.find(({ id }) => id === asks.audience)?.title ?? asks.audience;
  const notification = useNotificationDraft(run, view, { ...asks, step, unknown: asks.unknown ?? [], channels });
  useStepForm(null, notification.missing ?? null, () => {
    void notification.confirmSent();
  });
  return (
    <section className="ask">
      <h2 className="s16">{QUESTION.notify(title)}</h2>
      <NotifyForm notification={notification} lead={false} />
      {notification.channel !== null && (
        <div>
          <Button onPress={notification.recordNotReached}>{QUESTION.noAnswer(notification.channel)}</Button>
        </div>
      )}
    </section>
  );
}

interface NumberedChoiceProps {
  legend: string;
  hideLegend?: boolean;
  inline?: boolean;
  value: string;
  options: readonly { value: string; label: string }[];
  onChange(value: string): void;
}

/** A radio group whose options can be selected with the number keys. */
export function NumberedChoice({ options, ...field }: NumberedChoiceProps) {
  const numbered = options.map((option, index) => ({ ...option, letter: index < 9 ? String(index + 1) : undefined }));
  useShortcuts(
    numbered.map(
      ({ letter, label, value }) =>
        letter !== undefined && { key: letter, label, isChoice: true, run: () => field.onChange(value) },
    ),
  );
  return <RadioField {...field} options={numbered} />;
}

/** Asks for a blank of the step's command. The example is only a hint, so that Enter alone cannot accept it. */
function ParameterQuestion({ run, step, asks: { name, label, example, choices } }: QuestionProps<'parameter'>) {
  const [value, setValue] = useState('');
  useStepForm(null, value.trim() === '' ? QUESTION.enterValue : null, () => {
    void run.send({ do: 'enter', step, name, value });
  });
  return (
    <section className="ask">
      <TextField
        label={label}
        value={value}
        onChange={setValue}
        {...(example !== null && { hint: describeExample(example) })}
        {...(choices.length > 0 && { suggestions: choices })}
        required
        mono
      />
    </section>
  );
}
