/** Layout shared by all wizard steps, with the title and actions at the top and the step list on the left. */
import { ChevronRight } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import type { ErrorEnvelope } from '../../../../../electron/contract/errors.ts';
import { PageHead } from '../../../app/Page.tsx';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { useQuery } from '../../../engine-context.ts';
import { MAKE, PRINT, WIZARD_STEPS } from './texts.ts';

export type MakeStep = 'key' | 'people' | 'print' | 'read';

/** The choices made so far. */
export interface WizardState {
  title: string | null;
  threshold: number;
  total: number;
  isForKit: boolean;
  printedAt: string | null;
  /** Null if there is nothing left to cancel. */
  leaveLabel: string | null;
  leave(): void;
}

interface FrameProps {
  way: WizardState;
  step: MakeStep | null;
  title: string;
  lead: string;
  error?: ErrorEnvelope | null;
  /** Buttons, with the primary one last. */
  actions: ReactNode;
  children: ReactNode;
}

export function MakeFrame({ way, step, title, lead, error = null, actions, children }: FrameProps) {
  return (
    <>
      <p className="crumbs row s13 t3">
        <button type="button" className="plain" onClick={way.leave}>
          {way.isForKit ? MAKE.kit : MAKE.keys}
        </button>
        <ChevronRight size={14} aria-hidden="true" />
        {MAKE.title}
      </p>
      <PageHead title={title} detail={lead}>
        {way.leaveLabel !== null && <Button onPress={way.leave}>{way.leaveLabel}</Button>}
        {actions}
      </PageHead>
      {error !== null && (
        <div className="gap">
          <ErrorMessage error={error} />
        </div>
      )}
      <div className="make-body">
        <Steps way={way} step={step} />
        <div className="card">{children}</div>
      </div>
    </>
  );
}

function Steps({ way, step }: Pick<FrameProps, 'way' | 'step'>) {
  const [isSampleOpen, setSampleOpen] = useState(false);
  const { threshold, total } = way;
  const steps: readonly (readonly [MakeStep, string, string])[] = [
    ['key', WIZARD_STEPS.key, way.isForKit ? WIZARD_STEPS.kitKey : WIZARD_STEPS.keyDetail(way.title)],
    ['people', WIZARD_STEPS.people, WIZARD_STEPS.peopleDetail(threshold, total)],
    ['print', WIZARD_STEPS.print, WIZARD_STEPS.printDetail(total, way.printedAt)],
    ['read', WIZARD_STEPS.read, WIZARD_STEPS.readDetail(way.isForKit)],
  ];
  const current = step === null ? steps.length : steps.findIndex(([name]) => name === step);
  return (
    <>
      <ol className="card make-way" aria-label={MAKE.steps}>
        {steps.map(([name, heading, detail], at) => {
          const state = at === current ? 'now' : at < current ? 'done' : 'open';
          return (
            <li key={name} aria-current={state === 'now' ? 'step' : undefined}>
              {state === 'done' ? (
                <Glyph tone="green" shape="confirmed" />
              ) : (
                <Glyph tone={state === 'now' ? 'amber' : 'grey'} />
              )}
              <h2>
                <span className="sr">{MAKE.stepState[state]}</span>
                {heading}
                {name === 'print' && (
                  <button type="button" className="plain sample" onClick={() => setSampleOpen(true)}>
                    {WIZARD_STEPS.sample}
                  </button>
                )}
              </h2>
              <p>{detail}</p>
            </li>
          );
        })}
      </ol>
      {isSampleOpen && <SampleDialog onClose={() => setSampleOpen(false)} />}
    </>
  );
}

function SampleDialog({ onClose }: { onClose(): void }) {
  const { result, error } = useQuery('sheets.sample', {});
  return (
    <DialogBox
      wide
      title={PRINT.sampleTitle}
      error={error}
      onClose={onClose}
      actions={<PrimaryButton id="close sample" label={PRINT.close} onPress={onClose} />}
    >
      {result !== null && <iframe className="escrow-sheet" title={PRINT.sampleTitle} sandbox="" srcDoc={result.html} />}
    </DialogBox>
  );
}
