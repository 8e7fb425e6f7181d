/** The last question: who answers for the run, the values that are missing, and what speaks against starting. */
import { type ReactNode, useState } from 'react';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, takeText } from '../../components/Fields.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { IncidentFields, type IncidentMembership, missingToJoin, toStartParams } from './IncidentFields.tsx';
import { missingToStart, needsConfirmation, type StartDraft } from './start-draft.ts';
import { useOperatorChoice } from './OperatorFields.tsx';
import { OperatorPicker } from './OperatorPicker.tsx';
import { useParamValues } from './param-values.ts';
import { AnswerFields } from './StartQuestion.tsx';
import { StartValues } from './StartValues.tsx';
import { StartWarnings } from './StartWarnings.tsx';
import { MODES, VALUES } from './texts.ts';
import { usePreparedStart } from './use-prepared-start.ts';

interface StartFormProps {
  runbook: string;
  mode: Mode;
  offered: IncidentMembership | null;
  draft: StartDraft;
  onChange(part: Partial<StartDraft>): void;
  /** Beside the button that starts. */
  children: ReactNode;
}

/** To be keyed by mode. */
export function StartForm({ runbook, mode, offered, draft, onChange, children }: StartFormProps) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const [params, setParams, forgetParams] = useParamValues(runbook, mode);
  // The engine judges a value when its field is left or Enter is pressed, not at every letter.
  const [judged, setJudged] = useState(params);
  const { shown, current, error, reload } = usePreparedStart(runbook, mode, judged);
  const operator = useOperatorChoice(shown?.operators ?? []);
  const part = draft.joins ? offered : null;
  const begin = useAction(async () => {
    const { needs } = await client.call('run.prepare', { id: runbook, mode, params });
    if (needs.includes('params')) {
      setJudged(params);
      return reload();
    }
    const passphrase = takeText(operator.passphrase);
    operator.setPresent(false);
    operator.passphrase.current?.focus(); // a refused one is typed again
    const { run } = await client.call('run.start', {
      id: runbook,
      mode,
      params,
      ...toStartParams(draft, part),
      ...(operator.person === '' ? {} : { operator: operator.person }),
      ...(passphrase === '' ? {} : { passphrase }),
    });
    forgetParams();
    go({ screen: 'run', run });
  });
  if (shown === null) return <ErrorMessage error={error} />;
  const questions = shown.questions.map((question) => {
    const typed = params[question.name];
    const isJudged = typed === undefined || (current !== null && typed === judged[question.name]);
    return isJudged ? question : { ...question, value: typed, problem: null };
  });
  const prepared = { ...shown, questions };
  const missing = missingToStart(prepared, draft, operator, mode) ?? missingToJoin(part, draft, operator.person !== '');
  return (
    <AnswerFields>
      <OperatorPicker
        operator={operator}
        people={shown.operators}
        required={shown.needs.includes('operator')}
        onEnrolled={reload}
      />
      <StartValues
        prepared={prepared}
        mode={mode}
        values={params}
        onChange={setJudged}
        onType={(values) => {
          setParams(values);
          onChange({ confirmed: false });
        }}
      >
        {needsConfirmation(prepared, mode) && (
          <CheckField
            label={VALUES.confirm}
            value={draft.confirmed}
            onChange={(confirmed) => onChange({ confirmed })}
          />
        )}
      </StartValues>
      {mode !== 'tabletop' && (
        <StartWarnings runbook={runbook} params={params} prepared={shown} draft={draft} onChange={onChange} />
      )}
      {offered !== null && (
        <IncidentFields part={offered} draft={draft} needsName={operator.person === ''} onChange={onChange} />
      )}
      <div className="start-actions">
        <ErrorMessage error={begin.error ?? error} />
        <div className="row wrap">
          <PrimaryButton
            id={`start ${runbook} ${mode}`}
            label={MODES[mode].start}
            missing={missing ?? undefined}
            busy={begin.busy}
            onPress={begin.run}
          />
          {children}
        </div>
      </div>
    </AnswerFields>
  );
}
