import { useState } from 'react';
import type { RunView, EditedRunbook } from '../../../../../electron/contract/run.ts';
import { takeText, RadioField } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { OperatorFields, useOperatorChoice } from '../../start/OperatorFields.tsx';
import type { RunSession } from '../use-run.ts';
import { RESUME, whatHappened, RUNBOOK_VERSIONS, stepName } from './texts.ts';
import { Pairs } from '../../../components/SideSection.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';

/** Prompts before a run resumes: for the operator of an inactive live run, and for the version of an edited runbook. */
export function ResumeDialog({
  run,
  view,
  onClose,
}: {
  run: RunSession;
  view: RunView;
  onClose(resumed: boolean): void;
}) {
  const { client } = useEngine();
  const isLeft = view.resumable === true;
  const needsOperator = isLeft && view.mode === 'live';
  const { edited } = view;
  const people = useQuery('people.list', needsOperator ? { run: view.id } : null);
  const operators = (people.result?.people ?? []).filter((person) => person.revoked_at === null);
  const operator = useOperatorChoice(operators, view.operator?.id ?? null);
  const [text, setText] = useState<RunbookTextChoice | ''>('');
  const resume = useAction(async () => {
    const passphrase = takeText(operator.passphrase);
    operator.setPresent(false);
    run.show(
      await client.call('run.resume', {
        run: view.id,
        ...(needsOperator ? { operator: operator.person, passphrase } : {}),
        ...(text === '' ? {} : { runbook: text }),
      }),
    );
    onClose(true);
  });
  const missing = firstMissing(
    [edited === undefined || edited.problem !== null || text, RESUME.chooseText],
    [!needsOperator || operator.person, RESUME.enterOperator],
    [!needsOperator || operator.present, FORM.needPassphrase],
  );
  return (
    <FormDialog
      title={RESUME.title(isLeft)}
      onClose={() => onClose(false)}
      escape={RESUME.escape}
      id={`resume ${view.id} ${text}`}
      label={RESUME.submit(isLeft)}
      missing={missing}
      submit={resume}
      error={people.error}
    >
      {isLeft && <p>{whatHappened(view)}</p>}
      {edited !== undefined && <EditedRunbookChoice view={view} edited={edited} text={text} onChange={setText} />}
      {people.result !== null && <OperatorFields operator={operator} people={operators} required />}
    </FormDialog>
  );
}

export type RunbookTextChoice = 'old' | 'new';

/** Lists the changed steps and lets the user pick the runbook version for the rest of the run. */
function EditedRunbookChoice({
  view,
  edited,
  text,
  onChange,
}: {
  view: RunView;
  edited: EditedRunbook;
  text: RunbookTextChoice | '';
  onChange(text: RunbookTextChoice): void;
}) {
  if (edited.problem !== null)
    return (
      <Notice tone="amber">
        <b className="med">{RESUME.unusable}</b> {RESUME.keepsOldText(edited.problem)}
      </Notice>
    );
  const rows = (['changed', 'added', 'removed', 'done'] as const)
    .filter((kind) => edited[kind].length > 0)
    .map((kind) => [RESUME[kind], edited[kind].map((id) => <div key={id}>{stepName(view, id)}</div>)] as const);
  return (
    <section className="stack">
      <p>
        <b className="med">{RESUME.edited}</b> {rows.length === 0 && RESUME.noStepChanged}
      </p>
      <Pairs rows={rows} />
      <RadioField legend={RESUME.question} value={text} options={RUNBOOK_VERSIONS} onChange={onChange} />
    </section>
  );
}
