/** Offers the snapshots of a rebuild, and lists the changes that nobody has reviewed. */
import { useState } from 'react';
import type { MethodParams } from '../../../../../electron/contract/methods.ts';
import type { RebuildCheck } from '../../../../../electron/contract/rebuild.ts';
import { describeChange } from '../../../../../electron/contract/snapshot-changes.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { SelectField } from '../../../components/Fields.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useQuery } from '../../../engine-context.ts';
import { SNAPSHOT } from '../texts.ts';

const FEW = 4;

export function SnapshotChanges({ system, changes }: { system: string; changes: RebuildCheck['changes'] }) {
  const [showsAll, setShowsAll] = useState(false);
  if (changes === null) return <Notice tone="amber">{SNAPSHOT.neverAccepted(system)}</Notice>;
  const shown = showsAll ? changes : changes.slice(0, FEW);
  return (
    <Notice tone="amber">
      {SNAPSHOT.changed(system, changes.length)}
      <ul className="bullets">
        {shown.map((change, index) => (
          <li key={index}>{describeChange(change)}</li>
        ))}
      </ul>
      {shown.length < changes.length && (
        <Button look="quiet" onPress={() => setShowsAll(true)}>
          {SNAPSHOT.more(changes.length - shown.length)}
        </Button>
      )}
    </Notice>
  );
}

interface SnapshotFieldProps {
  request: MethodParams<'run.snapshots'>;
  /** Empty for the snapshot that belongs to the restore point. */
  chosen: string;
  onChoose(id: string): void;
}

export function SnapshotField({ request, chosen, onChoose }: SnapshotFieldProps) {
  const { result, error } = useQuery('run.snapshots', request);
  if (result === null)
    return error === null ? <p className="t2">{SNAPSHOT.finding}</p> : <ErrorMessage error={error} />;
  const automatic = result.snapshots.find(({ id }) => id === result.belongs);
  const others = result.snapshots.filter((one) => one !== automatic || one.id === chosen);
  return (
    <SelectField
      label={SNAPSHOT.field}
      value={chosen}
      onChange={onChoose}
      options={[
        { value: '', label: automatic === undefined ? SNAPSHOT.none : SNAPSHOT.automatic(automatic.taken_at) },
        ...others.map((one) => ({ value: one.id, label: SNAPSHOT.option(one) })),
      ]}
    />
  );
}
