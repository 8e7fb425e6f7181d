/** Starts a tabletop exercise. It executes nothing, so it needs neither a restore point nor a target. */
import type { ReactNode } from 'react';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { RunPreparation } from '../../../../electron/contract/run-methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PageHead } from '../../app/Page.tsx';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { useAnswerFocus } from './answer-focus.ts';
import { takeOperator, useOperatorChoice } from './OperatorFields.tsx';
import { OperatorPicker } from './OperatorPicker.tsx';
import { type TypedParams, useTypedParams } from './param-values.ts';
import { SystemParameters } from './parameters/SystemParameters.tsx';
import { EMPTY_START_DRAFT, missingToStart } from './start-draft.ts';
import { MODES, START } from './texts.ts';
import { usePreparedStart } from './use-prepared-start.ts';

const mode = 'tabletop';

interface TabletopFormProps {
  runbook: string;
  rows: readonly RunbookRow[];
  /** Buttons for the page head. */
  children: ReactNode;
}

export function TabletopForm({ runbook, rows, children }: TabletopFormProps) {
  const values = useTypedParams(mode);
  const { shown, error, reload } = usePreparedStart(runbook, mode, values.judgedOf(runbook));
  const title = rows.find(({ id }) => id === runbook)?.title ?? runbook;
  return (
    <div className="start-form">
      <PageHead title={START.tabletop(title)} detail={MODES.tabletop.detail}>
        {children}
      </PageHead>
      <ErrorMessage error={error} />
      {shown !== null && (
        <Questions runbook={runbook} values={values} reload={reload} run={values.withTyped(runbook, shown)} />
      )}
    </div>
  );
}

interface QuestionsProps {
  runbook: string;
  run: RunPreparation;
  values: TypedParams;
  reload(): void;
}

function Questions({ runbook: id, run, values, reload }: QuestionsProps) {
  const { client } = useEngine();
  const { go } = useNavigation();
  useAnswerFocus();
  const operator = useOperatorChoice(run.operators);
  const begin = useAction(async () => {
    const started = await client.call('run.start', { id, mode, params: values.typedOf(id), ...takeOperator(operator) });
    values.forget(id);
    go({ screen: 'run', run: started.run });
  });
  return (
    <>
      {run.questions.length > 0 && (
        <section className="card start-section" aria-label={START.values}>
          <h2>{START.values}</h2>
          <SystemParameters mode={mode} run={run} values={values.of(id)} />
        </section>
      )}
      <section className="card start-section" aria-label={START.who}>
        <h2>{START.who}</h2>
        <OperatorPicker operator={operator} people={run.operators} required={false} onEnrolled={reload} />
      </section>
      <footer className="start-actions">
        <ErrorMessage error={begin.error} />
        <span className="grow" />
        <PrimaryButton
          id={`start ${id} ${mode}`}
          label={begin.busy ? START.starting : MODES.tabletop.start}
          missing={missingToStart([run], EMPTY_START_DRAFT, operator, mode) ?? undefined}
          busy={begin.busy}
          onPress={begin.run}
        />
      </footer>
    </>
  );
}
