/** Prompts for missing scenario variables and shows those derived from the audit log. */
import { Fragment, useState } from 'react';
import { AskedFact } from '../../../../../electron/contract/scenario/facts.ts';
import { listUsedFacts } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import type { CompanyView, Scenario } from '../../../../../electron/contract/scenario/scenario.ts';
import { TextField } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useCall } from '../../../engine-context.ts';
import { FACTS } from './texts.ts';

interface FactsDialogProps {
  scenario: Scenario;
  company: CompanyView;
  onClose(): void;
}

export function FactsDialog({ scenario, company: { facts, systems, people, preparation }, onClose }: FactsDialogProps) {
  const [given, setGiven] = useState(preparation.given);
  const used = listUsedFacts(scenario);
  // Always ask for the organisation, which the report names, and the system, whose measurements are used.
  const asked = AskedFact.options.filter((name) => ['organisation', 'system', ...used].includes(name));
  const recorded = used.filter((name) => !AskedFact.safeParse(name).success);
  const suggestions: Partial<Record<AskedFact, string[]>> = {
    system: systems.map(({ name }) => name),
    administrator: people.map(({ name }) => name),
  };
  const save = useCall('scenario.prepare', { ...preparation, given }, onClose);
  return (
    <FormDialog title={FACTS.title} wide id="facts" label={FACTS.submit} submit={save} onClose={onClose}>
      <p className="t2">{FACTS.detail}</p>
      <div className="pair2">
        {asked.map((name, index) => (
          <TextField
            key={name}
            label={FACTS.fields[name]}
            autoFocus={index === 0}
            value={given[name] ?? ''}
            placeholder={preparation.given[name] ? '' : (facts[name] ?? '')}
            suggestions={suggestions[name] ?? []}
            onChange={(value) => setGiven({ ...given, [name]: value.slice(0, 200) })}
          />
        ))}
      </div>
      {recorded.length > 0 && <h2 className="label">{FACTS.recorded}</h2>}
      <dl className="kv">
        {recorded.map((name) => (
          <Fragment key={name}>
            <dt>{FACTS.label(name)}</dt>
            <dd className={facts[name] === undefined ? 't3' : 'anywhere'}>{facts[name] ?? FACTS.unknown}</dd>
          </Fragment>
        ))}
      </dl>
    </FormDialog>
  );
}
