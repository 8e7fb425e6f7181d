/** Shows a runbook's steps, prerequisites and lint results. */
import type { ScreenProps } from '../../app/route.ts';
import { Fragment, useState, type ReactNode } from 'react';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Runbook, Step } from '../../../../electron/contract/runbook.ts';
import { linesOfRunbook } from '../../../../electron/contract/run/lines.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Prose } from '../../components/Prose.tsx';
import { useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { LintDialog } from './LintDialog.tsx';
import { RunbookFacts } from './RunbookFacts.tsx';
import { StepArticle } from './StepArticle.tsx';
import { RunbookSummary } from './RunbookSummary.tsx';
import { RUNBOOK, RUNBOOKS } from './texts.ts';
import './runbooks.css';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';

function goTo(id: string): void {
  document.getElementById(`step-${id}`)?.scrollIntoView({ block: 'start' });
}

function Contents({ runbook, numbers }: { runbook: Runbook; numbers: ReadonlyMap<string, number> }) {
  return (
    <nav className="toc" aria-label={RUNBOOK.steps}>
      {runbook.phases
        .filter((phase) => phase.steps.length > 0)
        .map((phase) => (
          <div key={phase.id}>
            <div className="phase">{phase.title}</div>
            {phase.steps.map((id) => {
              const step = runbook.steps.find((candidate) => candidate.id === id);
              return step === undefined ? null : (
                <button type="button" key={id} onClick={() => goTo(id)}>
                  <span>{numbers.get(id)}</span>
                  <span>{step.title}</span>
                </button>
              );
            })}
          </div>
        ))}
    </nav>
  );
}

function Parts({ runbook: { parts = [], part_of } }: { runbook: Runbook }) {
  const others = part_of === undefined ? parts : [{ id: part_of, title: RUNBOOK.whole }];
  if (others.length === 0) return null;
  return (
    <nav className="runbook-parts" aria-label={RUNBOOK.parts}>
      {part_of === undefined && <span className="t2">{RUNBOOK.parts}:</span>}
      {others.map(({ id, title }) => (
        <Button key={id} to={{ screen: 'runbook', id }}>
          {title}
        </Button>
      ))}
    </nav>
  );
}

export function RunbookDocument({
  runbook,
  numbers,
  belowStep,
}: {
  runbook: Runbook;
  belowStep?: ((step: Step, number: number) => ReactNode) | undefined;
  numbers: ReadonlyMap<string, number>;
}) {
  const lines = linesOfRunbook(runbook);
  return (
    <div className="doc">
      <Prose text={runbook.introduction} />
      {runbook.phases
        .filter(({ steps, prose }) => steps.length > 0 || prose.trim() !== '')
        .map((phase) => (
          <section key={phase.id}>
            <h2>
              {phase.title}
              <span>
                {[
                  ...lines.filter(({ id }) => id === phase.id).map(({ number }) => RUNBOOK.line(number, lines.length)),
                  ...(phase.budget === undefined ? [] : [RUNBOOK.budget(phase.budget)]),
                ].join(', ')}
              </span>
            </h2>
            <Prose text={phase.prose} />
            {phase.steps.map((id) => {
              const step = runbook.steps.find((candidate) => candidate.id === id);
              return step === undefined ? null : (
                <Fragment key={id}>
                  <StepArticle step={step} number={numbers.get(id) ?? 0} runbook={runbook} />
                  {belowStep?.(step, numbers.get(id) ?? 0)}
                </Fragment>
              );
            })}
          </section>
        ))}
    </div>
  );
}

function Reading({
  read,
  lint,
  id,
}: {
  read: MethodResult<'runbook.get'>;
  lint: MethodResult<'runbook.lint'> | null;
  id: string;
}) {
  const { start, go } = useNavigation();
  const [linting, setLinting] = useState(false);
  const { runbook } = read;
  const numbers = new Map(runbook.steps.map((step, index) => [step.id, index + 1]));
  const edit = (): void => go({ screen: 'editor', path: runbook.path });
  useShortcuts([
    { key: 'e', label: RUNBOOKS.edit, run: edit },
    {
      key: 'l',
      label: RUNBOOK.lint,
      run: () => setLinting(true),
    },
    {
      key: 'r',
      label: RUNBOOKS.readiness,
      run: () => go({ screen: 'system', runbook: id }),
    },
  ]);
  return (
    <Page>
      <Breadcrumbs via={runbook.front} current={RUNBOOK.title} />
      <PageHead title={runbook.front.title}>
        <Button letter="E" onPress={edit}>
          {RUNBOOKS.edit}
        </Button>
        <Button letter="L" onPress={() => setLinting(true)}>
          {RUNBOOK.lint}
        </Button>
        <Button letter="R" to={{ screen: 'system', runbook: id }}>
          {RUNBOOKS.readiness}
        </Button>
        <PrimaryButton id="rehearse" label={RUNBOOKS.run} onPress={() => start({ runbook: id, mode: 'rehearsal' })} />
      </PageHead>
      {runbook.front.draft === true && <Notice tone="amber">{RUNBOOK.draft}</Notice>}
      <RunbookSummary runbook={runbook} called={read.called ?? []} />
      <Parts runbook={runbook} />
      <div className="read">
        <Contents runbook={runbook} numbers={numbers} />
        <RunbookDocument runbook={runbook} numbers={numbers} />
        <RunbookFacts read={read} lint={lint} numbers={numbers} onLint={() => setLinting(true)} />
      </div>
      {linting && <LintDialog lint={lint} onClose={() => setLinting(false)} />}
    </Page>
  );
}

export function RunbookScreen({ route: { id } }: ScreenProps<'runbook'>) {
  const read = useQuery('runbook.get', { id });
  const lint = useQuery('runbook.lint', { id });
  if (read.result !== null) return <Reading read={read.result} lint={lint.result} id={id} />;
  return (
    <Page>
      <PageHead title={RUNBOOK.title} detail={read.error === null ? RUNBOOK.loading : undefined}>
        <PrimaryButton id="back" label={RUNBOOK.all} to={{ screen: 'runbooks' }} />
      </PageHead>
      <ErrorMessage error={read.error} />
    </Page>
  );
}
