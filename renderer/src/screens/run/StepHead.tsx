import type { ReactNode } from 'react';
import type { StepView } from '../../../../electron/contract/run.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { stepStatusLabel } from '../../components/texts.ts';

/** The header of the selected step, with its status, number, title and a detail line. */
export function StepHead({ step, detail, children }: { step: StepView; detail: string; children?: ReactNode }) {
  const state = stepStatusLabel(step);
  return (
    <div className="step-head">
      <Glyph shape={state.shape} tone={state.tone} size={24} />
      <div className="grow">
        <h1>
          {step.number}&ensp;{step.title}
        </h1>
        <span className="s13 t2">{detail}</span>
      </div>
      {children}
    </div>
  );
}

/** The header of the step panel while it shows something other than a step. */
export function PanelHead({ title, detail }: { title: string; detail: string }) {
  return (
    <div className="step-head">
      <div className="grow">
        <h1>{title}</h1>
        <span className="s13 t2">{detail}</span>
      </div>
    </div>
  );
}
