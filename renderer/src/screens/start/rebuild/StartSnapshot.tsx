/** Names the snapshot of a rebuild with its unreviewed changes, and offers the other snapshots. */
import { useState } from 'react';
import type { SnapshotChoice } from '../../../../../electron/contract/rebuild.ts';
import { describeChange } from '../../../../../electron/contract/snapshot-changes.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { SelectField } from '../../../components/Fields.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import type { Query } from '../../../engine-context.ts';
import { StartQuestion } from '../StartQuestion.tsx';
import { SNAPSHOT } from './texts.ts';

const FEW = 4;

function Changes({ changes }: { changes: SnapshotChoice['snapshots'][number]['changes'] }) {
  const [showsAll, setShowsAll] = useState(false);
  if (changes === null) return <Notice tone="amber">{SNAPSHOT.neverAccepted}</Notice>;
  if (changes.length === 0) return <span className="t2">{SNAPSHOT.unchanged}</span>;
  const shown = showsAll ? changes : changes.slice(0, FEW);
  return (
    <Notice tone="amber">
      {SNAPSHOT.changed(changes.length)}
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

interface StartSnapshotProps {
  query: Pick<Query<SnapshotChoice>, 'result' | 'error'>;
  /** Empty for the snapshot that belongs to the restore point. */
  chosen: string;
  onChoose(id: string): void;
}

export function StartSnapshot({ query: { result, error }, chosen, onChoose }: StartSnapshotProps) {
  const { snapshots = [], belongs = null } = result ?? {};
  const automatic = snapshots.find(({ id }) => id === belongs);
  const used = snapshots.find(({ id }) => id === chosen) ?? automatic;
  const others = snapshots.filter((one) => one !== automatic || one.id === chosen);
  return (
    <StartQuestion title={SNAPSHOT.title}>
      <div className="row wrap snapshot-choice">
        {result === null ? (
          error === null && <span className="t2">{SNAPSHOT.finding}</span>
        ) : automatic !== undefined && others.length === 0 ? (
          <b className="med">{SNAPSHOT.taken(automatic.taken_at)}</b>
        ) : (
          <SelectField
            label={SNAPSHOT.field}
            value={chosen}
            onChange={onChoose}
            options={[
              { value: '', label: automatic === undefined ? SNAPSHOT.none : SNAPSHOT.automatic(automatic.taken_at) },
              ...others.map((one) => ({ value: one.id, label: SNAPSHOT.option(one.taken_at, one.is_accepted) })),
            ]}
          />
        )}
        {used !== undefined && <span className="mono s12 t3">{used.id}</span>}
        {used !== undefined && <Changes key={used.id} changes={used.changes} />}
      </div>
      <ErrorMessage error={error} />
    </StartQuestion>
  );
}
