/** Shows and edits the systems that a system depends on, and lists those that depend on it. */
import { useState } from 'react';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { dependenciesOf, DEPENDS_ON, findCycleThrough } from '../../../../electron/contract/recovery-order.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { DependsOnField } from '../../components/DependsOnField.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, usePeopleNames, useYourName } from '../../components/NameField.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { SmallCard } from './SystemCards.tsx';
import { DEPENDENCIES, EDIT } from './texts.ts';

interface Props {
  row: SystemRow;
  /** All of the user's own systems. */
  systems: readonly SystemRow[];
  isEditable: boolean;
  onSaved(result: { signed: boolean }): void;
}

function DependenciesDialog({ row, systems, onSaved, onClose }: Omit<Props, 'isEditable'> & { onClose(): void }) {
  const { system, depends_on: before } = row;
  const [chosen, setChosen] = useState(before);
  const people = usePeopleNames();
  const [by, setName] = useYourName(people.length === 1 ? people.join('') : '');
  const save = useCall('system.edit', { system, by, edit: { depends_on: chosen } }, (result) => {
    onClose();
    onSaved(result);
  });
  const isChanged = chosen.length !== before.length || chosen.some((name) => !before.includes(name));
  const others = systems.map((one) => one.system).filter((name) => name !== system);
  return (
    <FormDialog
      title={DEPENDENCIES.dialog(systemName(system))}
      id="edit dependencies"
      label={EDIT.save}
      missing={firstMissing([isChanged, EDIT.unchanged], [by, FORM.needName])}
      submit={save}
      onClose={onClose}
    >
      <DependsOnField options={[...others, ...before]} value={chosen} onChange={setChosen} />
      <NameField value={by} onChange={setName} hint={EDIT.signing} />
    </FormDialog>
  );
}

function SystemLinks({ names, systems }: { names: readonly string[]; systems: readonly SystemRow[] }) {
  return (
    <ul className="short-list">
      {names.map((name) => {
        const found = systems.find(({ system }) => system === name);
        return (
          <li key={name}>
            {found === undefined ? (
              <Flag tone="amber">{DEPENDENCIES.unknown(name)}</Flag>
            ) : (
              <ScreenLink to={{ screen: 'system', runbook: found.main_runbook }}>{systemName(name)}</ScreenLink>
            )}
          </li>
        );
      })}
    </ul>
  );
}

export function DependenciesCard({ row, systems, isEditable, onSaved }: Props) {
  const [isEditing, setEditing] = useState(false);
  const others = systems.filter(({ system }) => system !== row.system);
  if (others.length + row.depends_on.length === 0) return null;
  const dependents = others.filter((one) => one.depends_on.includes(row.system)).map(({ system }) => system);
  const cycle = findCycleThrough(dependenciesOf([...others, row]), row.system);
  return (
    <>
      <SmallCard title={DEPENDS_ON.label}>
        {row.depends_on.length === 0 && <p>{DEPENDENCIES.none}</p>}
        <SystemLinks names={row.depends_on} systems={systems} />
        {cycle !== null && <Flag tone="amber">{DEPENDENCIES.cycle(cycle)}</Flag>}
        {dependents.length > 0 && <h2 className="label dependents">{DEPENDENCIES.dependents}</h2>}
        <SystemLinks names={dependents.sort()} systems={systems} />
        {isEditable && (
          <div className="row">
            <Button onPress={() => setEditing(true)}>{DEPENDENCIES.edit}</Button>
          </div>
        )}
      </SmallCard>
      {isEditing && (
        <DependenciesDialog row={row} systems={systems} onSaved={onSaved} onClose={() => setEditing(false)} />
      )}
    </>
  );
}
