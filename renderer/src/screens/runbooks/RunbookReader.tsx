/** Shows a runbook's steps, prerequisites and lint results. */
import { Fragment } from 'react';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { stagesOfRunbook } from '../../../../electron/contract/run/stages.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Prose } from '../../components/Prose.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';
import { LintFindings } from './LintFindings.tsx';
import { RunbookFacts } from './RunbookFacts.tsx';
import { StepArticle } from './StepArticle.tsx';
import { RunbookSummary } from './RunbookSummary.tsx';
import { LINTER, RUNBOOK, RUNBOOKS } from './texts.ts';
import './runbooks.css';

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

function Parts({ runbook: { parts = [], part_of }, onSelect }: { runbook: Runbook; onSelect(id: string): void }) {
  const others = part_of === undefined ? parts : [{ id: part_of, title: RUNBOOK.whole }];
  if (others.length === 0) return null;
  return (
    <nav className="runbook-parts" aria-label={RUNBOOK.parts}>
      {part_of === undefined && <span className="t2">{RUNBOOK.parts}:</span>}
      {others.map(({ id, title }) => (
        <Button key={id} onPress={() => onSelect(id)}>
          {title}
        </Button>
      ))}
    </nav>
  );
}

export function RunbookDocument({ runbook, numbers }: { runbook: Runbook; numbers: ReadonlyMap<string, number> }) {
  const lines = stagesOfRunbook(runbook);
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
                  ...(phase.steps.length === 0 ? [RUNBOOK.noSteps] : []),
                ].join(', ')}
              </span>
            </h2>
            <Prose text={phase.prose} />
            {phase.steps.map((id) => {
              const step = runbook.steps.find((candidate) => candidate.id === id);
              return step === undefined ? null : (
                <Fragment key={id}>
                  <StepArticle step={step} number={numbers.get(id) ?? 0} runbook={runbook} />
                </Fragment>
              );
            })}
          </section>
        ))}
    </div>
  );
}

export interface ReaderProps {
  id: string;
  onSelect(id: string): void;
}

export function RunbookReader({ id, onSelect }: ReaderProps) {
  const { go, start } = useNavigation();
  const query = useQuery('runbook.get', { id });
  const lint = useQuery('runbook.lint', { id });
  useReloadOnHomeChange(query);
  useReloadOnHomeChange(lint);
  useReloadOnReturn(query);
  useReloadOnReturn(lint);
  const read = query.result;
  const edit = (): void => {
    const source = { runbook: read?.runbook.part_of ?? id };
    go({ screen: 'editor', source, from: { screen: 'system', runbook: id, tab: 'runbooks' } });
  };
  useShortcuts([{ key: 'e', label: RUNBOOKS.edit, run: edit }]);
  if (read === null) return <ErrorMessage error={query.error} />;
  const { runbook } = read;
  const numbers = new Map(runbook.steps.map((step, index) => [step.id, index + 1]));
  return (
    <>
      <div className="row wrap runbook-head">
        <h2 className="grow">{runbook.front.title}</h2>
        <Button letter="E" onPress={edit}>
          {RUNBOOKS.edit}
        </Button>
        <PrimaryButton id="rehearse" label={RUNBOOKS.run} onPress={() => start({ runbook: id, mode: 'rehearsal' })} />
      </div>
      {runbook.front.draft === true && <Notice tone="amber">{RUNBOOK.draft}</Notice>}
      {lint.result !== null && lint.result.errors + lint.result.warnings > 0 && (
        <details className="folded" open={lint.result.errors > 0}>
          <summary>{LINTER.result(lint.result.errors, lint.result.warnings)}</summary>
          {lint.result.files.map(({ path, findings }) => (
            <LintFindings key={path} file={path} findings={findings} />
          ))}
        </details>
      )}
      <RunbookSummary runbook={runbook} called={read.called ?? []} />
      <Parts runbook={runbook} onSelect={onSelect} />
      <div className="read">
        <Contents runbook={runbook} numbers={numbers} />
        <RunbookDocument runbook={runbook} numbers={numbers} />
        <RunbookFacts read={read} numbers={numbers} />
      </div>
    </>
  );
}
