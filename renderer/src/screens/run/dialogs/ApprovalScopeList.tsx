import { Pairs } from '../../../components/SideSection.tsx';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { StepCommands } from '../StepCommands.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { approvalScope } from '../../../../../electron/contract/run/approval-scope.ts';
import { cannotBeUndone } from '../../../../../electron/contract/run/stages.ts';
import { APPROVAL } from './texts.ts';
import { programsShown } from '../../../../../electron/contract/run/step-commands.ts';

function NextStep({ step }: { step: StepView }) {
  return (
    <li>
      <div className="row">
        <span className="t3 tn">{step.number}</span>
        <b className="med">{step.title}</b>
        {cannotBeUndone(step) && (
          <span className="st c-amber">
            <Glyph shape="ponr" tone="amber" />
            {APPROVAL.cannotBeUndone}
          </span>
        )}
      </div>
      <StepCommands step={step} label={APPROVAL.command(step.number)} />
    </li>
  );
}

/**
 * Shows earlier decisions, the upcoming steps and which of them are irreversible, because the approver may be new to
 * the run.
 */
export function ApprovalScopeList({ view, step }: { view: RunView; step: StepView }) {
  const { chosen, next, more } = approvalScope(view, step);
  const final = next.filter(cannotBeUndone).map(({ number, title }) => APPROVAL.step(number, title));
  return (
    <>
      {final.length > 0 && (
        <Notice tone="amber" shape="ponr">
          {APPROVAL.leadsTo(final)}
        </Notice>
      )}
      {chosen.length > 0 && (
        <section className="approved">
          <h2 className="label">{APPROVAL.decidedBefore}</h2>
          <Pairs rows={chosen.map(({ question, answer }) => [question, answer])} />
        </section>
      )}
      {programsShown(step).length > 0 && (
        <section className="approved">
          <h2 className="label">{APPROVAL.willRun}</h2>
          <StepCommands step={step} />
        </section>
      )}
      {next.length > 0 && (
        <section className="approved">
          <h2 className="label">{APPROVAL.runsNext(next.length)}</h2>
          <ol>
            {next.map((one) => (
              <NextStep key={one.id} step={one} />
            ))}
          </ol>
          {more > 0 && <p className="s13 t2">{APPROVAL.moreSteps(more)}</p>}
        </section>
      )}
    </>
  );
}
