/** The top section of Exercises, where the user selects, previews and starts a tabletop scenario. */
import { type ReactNode, useState } from 'react';
import type { CompanyView, Scenario, ScenarioEntry } from '../../../../../electron/contract/scenario/scenario.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { PageHead } from '../../../app/Page.tsx';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useCall } from '../../../engine-context.ts';
import { FactsDialog } from './FactsDialog.tsx';
import { InviteDialog } from './InviteDialog.tsx';
import { ScenarioChoice } from './ScenarioChoice.tsx';
import { ScenarioEditor } from './ScenarioEditor.tsx';
import { ScenarioPreview } from './ScenarioPreview.tsx';
import { CHOICE, NEW_SCENARIO, PLANNER, REMOVE } from './texts.ts';
import '../../start/start.css';
import './plan.css';

interface TabletopPlannerProps {
  scenarios: readonly ScenarioEntry[];
  company: CompanyView;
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

export function TabletopPlanner({ scenarios, company, now, onChanged, children }: TabletopPlannerProps) {
  const { start } = useNavigation();
  const [chosen, setChosen] = useState(company.preparation.scenario);
  const [dialog, setDialog] = useState<'invite' | 'facts' | 'edit' | 'write' | 'remove' | null>(null);
  const entry = scenarios.find(({ id }) => id === chosen) ?? scenarios[0];
  if (entry === undefined) return null;
  const { id, scenario } = entry;
  const close = (choose: string | null = null): void => {
    if (choose !== null) setChosen(choose);
    setDialog(null);
    onChanged();
  };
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
      {scenario !== null && dialog === 'invite' && (
        <InviteDialog id={id} scenario={scenario} company={company} onClose={() => close()} />
      )}
    </>
  );
}
