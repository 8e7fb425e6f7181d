import type { StepView } from '../../../../../electron/contract/run.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { APPROVALS } from './texts.ts';

/** Shows the approvals and rejections so far, and the roles that can approve. */
export function ApprovalsGiven({ step }: { step: StepView }) {
  const needed = step.approvals_needed;
  if (needed === null && step.approvals.length === 0) return null;
  return (
    <section className="ask">
      {needed !== null && (
        <p className="s13 t2">{APPROVALS.needed(needed.quorum, needed.by.join(', '), needed.not_self)}</p>
      )}
      <ul className="plainlist">
        {step.approvals.map((approval) => (
          <li key={`${approval.by} ${approval.at}`} className="row">
            <Glyph
              shape={approval.verdict === 'approved' ? 'confirmed' : 'failed'}
              tone={approval.verdict === 'approved' ? 'green' : 'red'}
            />
            <b className="med">{approval.name}</b>
            <span className="t2">{APPROVALS.given(approval)}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
