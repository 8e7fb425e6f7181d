/** The top section of Exercises, where the user selects, previews and starts a tabletop scenario. */
import { type ReactNode, useState, Fragment } from 'react';
import type { CompanyView, Scenario, ScenarioEntry } from '../../../../../electron/contract/scenario/scenario.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { PageHead } from '../../../app/Page.tsx';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useCall, useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { type Facts, AskedFact } from '../../../../../electron/contract/scenario/facts.ts';
import { fillText } from '../../../../../electron/contract/scenario/fill-text.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { RadioField, TextField } from '../../../components/Fields.tsx';
import { listUsedFacts } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import { InviteDialog } from './InviteDialog.tsx';
import { ScenarioEditor } from './ScenarioEditor.tsx';
import { ScenarioPreview } from './ScenarioPreview.tsx';
import { CHOICE, NEW_SCENARIO, PLANNER, REMOVE, FACTS } from './texts.ts';
import { fitScenario } from './fit-scenario.ts';
import '../../start/start.css';
import './plan.css';

interface TabletopPlannerProps {
  scenarios: readonly ScenarioEntry[];
  company: CompanyView;
  /** Opens the form with this runbook. */
  runbook: string | undefined;
  now: number;
  onChanged(): void;
  /** Content shown between the header and the scenario list. */
  children: ReactNode;
}

/**
 * Unsaved edits by scenario ID. Stored at module level so that they survive closing the dialog or leaving the screen.
 */
const unsaved = new Map<string | null, Scenario>();

function Editing({ id, first, onDone }: { id: string | null; first: Scenario; onDone(saved: string | null): void }) {
  const [scenario, setScenario] = useState(unsaved.get(id) ?? first);
  const finish = (saved: string | null): void => {
    unsaved.delete(id);
    onDone(saved);
  };
  return (
    <ScenarioEditor
      id={id}
      scenario={scenario}
      onChange={(changed) => {
        unsaved.set(id, changed);
        setScenario(changed);
      }}
      onSaved={finish}
      onDiscard={() => finish(null)}
      onClose={() => onDone(null)}
    />
  );
}

function RemoveDialog({ entry: { id, source, path }, onClose }: { entry: ScenarioEntry; onClose(): void }) {
  const remove = useCall('scenario.remove', { id }, onClose);
  return (
    <FormDialog
      title={REMOVE.title(source === 'edited')}
      role="alertdialog"
      id={`remove ${id}`}
      label={REMOVE.submit(source === 'edited')}
      submit={remove}
      onClose={onClose}
    >
      <p className="anywhere">{REMOVE.detail(path)}</p>
    </FormDialog>
  );
}

export function TabletopPlanner({ scenarios, company, runbook, now, onChanged, children }: TabletopPlannerProps) {
  const { go, start } = useNavigation();
  const runbooks = useQuery('runbook.list', {}).result?.runbooks.filter(({ error }) => error === null);
  const [chosen, setChosen] = useState(company.preparation.scenario);
  const [dialog, setDialog] = useState<'invite' | 'facts' | 'edit' | 'write' | 'remove' | null>(null);
  const entry = scenarios.find(({ id }) => id === chosen) ?? scenarios[0];
  if (entry === undefined) return null;
  const { id, scenario } = entry;
  const close = (choose: string | null = null): void => {
    if (choose !== null) setChosen(choose);
    setDialog(null);
    if (runbook !== undefined) go({ screen: 'drills' });
    onChanged();
  };
  const walked = runbooks?.find((row) => row.id === runbook || row.parts?.some((part) => part.id === runbook));
  return (
    <>
      <PageHead title={PLANNER.title(company.last_tabletop_at, now)} detail={PLANNER.detail}>
        <Button tall onPress={() => start({ runbook: null, mode: 'rehearsal' })}>
          {PLANNER.rehearse}
        </Button>
        <PrimaryButton
          id={`plan ${id}`}
          label={PLANNER.plan}
          missing={scenario === null ? CHOICE.invalid : undefined}
          onPress={() => setDialog('invite')}
        />
      </PageHead>
      {children}
      <div className="planner">
        <ScenarioChoice
          scenarios={scenarios}
          facts={company.facts}
          chosen={id}
          onChoose={setChosen}
          onOpened={close}
          onWrite={() => setDialog('write')}
        />
        <ScenarioPreview
          key={id}
          entry={entry}
          facts={company.facts}
          onEdit={() => setDialog('edit')}
          onFacts={() => setDialog('facts')}
          onRemove={() => setDialog('remove')}
        />
      </div>
      {dialog === 'write' && <Editing id={null} first={NEW_SCENARIO} onDone={close} />}
      {dialog === 'remove' && <RemoveDialog entry={entry} onClose={() => close()} />}
      {scenario !== null && dialog === 'edit' && <Editing id={id} first={scenario} onDone={close} />}
      {scenario !== null && dialog === 'facts' && (
        <FactsDialog scenario={scenario} company={company} onClose={() => close()} />
      )}
      {runbooks !== undefined && (dialog === 'invite' || runbook !== undefined) && (
        <InviteDialog
          first={{ scenario: walked === undefined ? id : fitScenario(walked), runbook: runbook ?? '' }}
          scenarios={scenarios}
          runbooks={runbooks}
          company={company}
          onClose={() => close()}
        />
      )}
    </>
  );
}

interface ScenarioChoiceProps {
  scenarios: readonly ScenarioEntry[];
  facts: Facts;
  chosen: string;
  onChoose(id: string): void;
  onOpened(id: string): void;
  onWrite(): void;
}

/** The scenario picker. */
function ScenarioChoice({ scenarios, facts, chosen, onChoose, onOpened, onWrite }: ScenarioChoiceProps) {
  const { client, dialogs } = useEngine();
  const open = useAction(async () => {
    const path = await dialogs.chooseOpen({ title: CHOICE.openDialog, kinds: CHOICE.fileKinds });
    if (path !== null) onOpened((await client.call('scenario.import', { path })).id);
  });
  const options = scenarios.map(({ id, scenario }) => ({
    value: id,
    label: <b>{scenario === null ? id : fillText(scenario.title, facts)}</b>,
    detail: scenario === null ? CHOICE.invalid : fillText(scenario.summary, facts),
  }));
  return (
    <div className="scenario-choice">
      <RadioField legend={CHOICE.legend} hideLegend value={chosen} onChange={onChoose} options={options} />
      <div className="others">
        <Button onPress={onWrite}>{CHOICE.write}</Button>
        <Button onPress={open.run}>{CHOICE.open}</Button>
      </div>
      <ErrorMessage error={open.error} />
    </div>
  );
}

interface FactsDialogProps {
  scenario: Scenario;
  company: CompanyView;
  onClose(): void;
}

/** Prompts for missing scenario variables and shows those derived from the audit log. */
function FactsDialog({ scenario, company: { facts, systems, people, preparation }, onClose }: FactsDialogProps) {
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
