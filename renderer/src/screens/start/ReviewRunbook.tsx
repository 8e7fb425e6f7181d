/** Shows the steps that would run, without leaving the form. */
import { useState } from 'react';
import type { SystemOutlook } from '../../../../electron/contract/incident-start.ts';
import { Button } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { SelectField } from '../../components/Fields.tsx';
import { useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { StepArticle } from '../runbooks/StepArticle.tsx';
import { REVIEW } from './texts.ts';
import '../runbooks/runbooks.css';

export function ReviewRunbook({ systems }: { systems: readonly SystemOutlook[] }) {
  const [shown, setShown] = useState<SystemOutlook | undefined>();
  const { result, error } = useQuery('runbook.get', shown === undefined ? null : { id: shown.runbook });
  const signature = shown?.run?.signature;
  return (
    <>
      <Button tall onPress={() => setShown(systems[0])}>
        {REVIEW.open(systems.length)}
      </Button>
      {shown !== undefined && (
        <DialogBox wide title={shown.title} error={error} actions={null} onClose={() => setShown(undefined)}>
          {systems.length > 1 && (
            <SelectField
              label={REVIEW.system}
              value={shown.system}
              options={systems.map(({ system }) => ({ value: system, label: systemName(system) }))}
              onChange={(name) => setShown(systems.find(({ system }) => system === name))}
            />
          )}
          {signature?.state === 'signed' && <p className="t2 gap-top">{REVIEW.signedBy(signature.signers)}</p>}
          <div className="doc reviewed-steps" role="region" tabIndex={0} aria-label={REVIEW.steps}>
            {result?.runbook.steps.map((step, index) => (
              <StepArticle key={step.id} step={step} number={index + 1} runbook={result.runbook} />
            ))}
          </div>
        </DialogBox>
      )}
    </>
  );
}
