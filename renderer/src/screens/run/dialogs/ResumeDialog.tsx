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

interface ResumeDialogProps {
  title: string;
  label: string;
  introduction: string | null;
  /** Null if no operator is needed. `run` selects the people, because the demo has its own. */
  login: { before: string | null; run?: string } | null;
  /** Those with an edited runbook ask for its version. */
  runs: readonly RunView[];
  resume(answers: { operator?: string; passphrase?: string; runbook?: RunbookTextChoice }): Promise<void>;
  onClose(resumed: boolean): void;
}

/** Prompts before runs resume: for the operator of a live recovery, and for the version of an edited runbook. */
export function ResumeDialog({ title, label, introduction, login, runs, resume, onClose }: ResumeDialogProps) {
  const people = useQuery('people.list', login === null ? null : login.run === undefined ? {} : { run: login.run });
  const operators = (people.result?.people ?? []).filter((person) => person.revoked_at === null);
  const operator = useOperatorChoice(operators, login?.before ?? null);
  const [text, setText] = useState<RunbookTextChoice | ''>('');
  const hasChoice = runs.some(({ edited }) => edited?.problem === null);
  const submit = useAction(async () => {
    const passphrase = takeText(operator.passphrase);
    operator.setPresent(false);
    await resume({
      ...(login === null ? {} : { operator: operator.person, passphrase }),
      ...(text === '' ? {} : { runbook: text }),
    });
    onClose(true);
  });
  const missing = firstMissing(
    [!hasChoice || text, RESUME.chooseText],
    [login === null || operator.person, RESUME.enterOperator],
    [login === null || operator.present, FORM.needPassphrase],
  );
  return (
    <FormDialog
      title={title}
      onClose={() => onClose(false)}
      escape={RESUME.escape}
      id={`resume ${text}`}
      label={label}
      missing={missing}
      submit={submit}
      error={people.error}
    >
      {introduction !== null && <p>{introduction}</p>}
      {runs.map(
        (view) =>
          view.edited !== undefined && (
            <RunbookEdits key={view.id} view={view} edited={view.edited} isNamed={runs.length > 1} />
          ),
      )}
      {hasChoice && <RadioField legend={RESUME.question} value={text} options={RUNBOOK_VERSIONS} onChange={setText} />}
      {people.result !== null && <OperatorFields operator={operator} people={operators} required />}
    </FormDialog>
  );
}

export function ResumeRunDialog({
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
  return (
    <ResumeDialog
      title={RESUME.title(isLeft)}
      label={RESUME.submit(isLeft)}
      introduction={isLeft ? whatHappened(view) : null}
      login={isLeft && view.mode === 'live' ? { before: view.operator?.id ?? null, run: view.id } : null}
      runs={[view]}
      resume={async (answers) => run.show(await client.call('run.resume', { run: view.id, ...answers }))}
      onClose={onClose}
    />
  );
}

type RunbookTextChoice = 'old' | 'new';

function RunbookEdits({ view, edited, isNamed }: { view: RunView; edited: EditedRunbook; isNamed: boolean }) {
  const name = isNamed && `${view.title}: `;
  if (edited.problem !== null)
    return (
      <Notice tone="amber">
        <b className="med">
          {name}
          {RESUME.unusable}
        </b>{' '}
        {RESUME.keepsOldText(edited.problem)}
      </Notice>
    );
  const rows = (['changed', 'added', 'removed', 'done'] as const)
    .filter((kind) => edited[kind].length > 0)
    .map((kind) => [RESUME[kind], edited[kind].map((id) => <div key={id}>{stepName(view, id)}</div>)] as const);
  return (
    <section className="stack">
      <p>
        <b className="med">
          {name}
          {RESUME.edited}
        </b>{' '}
        {rows.length === 0 && RESUME.noStepChanged}
      </p>
      <Pairs rows={rows} />
    </section>
  );
}
