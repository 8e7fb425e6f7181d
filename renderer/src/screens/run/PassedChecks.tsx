import type { RunView } from '../../../../electron/contract/run.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { summariseStep } from './stages/stage-steps.ts';
import { STEP } from './texts.ts';

/** Lists the steps whose results were verified, latest first. */
export function PassedChecks({ view, limit }: { view: RunView; limit: number }) {
  const passed = view.steps.filter(
    ({ state, simulated, assertions }) => state === 'succeeded' && !simulated && assertions.length > 0,
  );
  if (passed.length === 0) return null;
  return (
    <section className="line-facts">
      <h2 className="label">{STEP.passedChecks}</h2>
      {passed
        .toReversed()
        .slice(0, limit)
        .map((step) => (
          <p key={step.id} className="passed-check">
            <Glyph tone="green" />
            <span className="cut">{step.title}</span>
            <span className="cut s13 t3" title={summariseStep(step)}>
              {summariseStep(step)}
            </span>
          </p>
        ))}
    </section>
  );
}
