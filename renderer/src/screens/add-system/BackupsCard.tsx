/** Finds the backups of all selected systems, and lists those that cannot be used. */
import { useState } from 'react';
import { lacksBackups, type ServerProposal } from '../../../../electron/contract/add-server.ts';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import type { FoundBackup } from '../../../../electron/contract/add-system.ts';
import type { BackupSource } from '../../../../electron/contract/restore-test.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { BackupLocation, useBackupLocation } from './BackupLocation.tsx';
import { UnlockDialog } from './DataDialogs.tsx';
import { DATA } from './texts.ts';

export function useBackupSearch(view: AddView, proposal: ServerProposal, onStarted: () => void) {
  const { client } = useEngine();
  const location = useBackupLocation();
  const { at } = location.source;
  const [searched, setSearched] = useState<{ at: string; before: AddView } | null>(null);
  const [completed, setCompleted] = useState('');
  // Null uses the backups that were tested before.
  const find = useAction(async (source: BackupSource | null) => {
    await client.call('add.backups', { source });
    setSearched({ at: source?.at ?? at, before: view });
    onStarted();
  });
  // A failed search remains the next action, so that a wrong setting can be corrected.
  if (searched !== null && searched.before !== view && !view.is_working) {
    setSearched(null);
    if (view.error === null) setCompleted(searched.at);
  }
  const isOffered = lacksBackups(proposal);
  const isNext = proposal.needs_backups || (isOffered && at.trim() !== '' && at !== completed);
  return { location, find, isOffered, isNext };
}

export type BackupSearchState = ReturnType<typeof useBackupSearch>;

interface Props {
  proposal: ServerProposal;
  search: BackupSearchState;
  onStarted(): void;
}

export function BackupsCard({ proposal, search: { location, find, isOffered }, onStarted }: Props) {
  const { needs_backups: isFirst, known_backups: known, proposed_backups: proposed = [] } = proposal;
  const [unlocking, setUnlocking] = useState<FoundBackup | null>(null);
  const unusable = proposal.backups.filter(({ problem }) => problem !== null);
  if (!isOffered && proposed.length + unusable.length === 0) return null;
  return (
    <section className="card" aria-label={DATA.backups}>
      {isOffered && (
        <div className="body stack">
          <BackupLocation location={location} autoFocus={isFirst} onPick={(at) => find.run({ at })}>
            {isFirst && known.length > 0 && (
              <Button tall onPress={() => find.run(null)}>
                {DATA.takeKnown(known.length)}
              </Button>
            )}
          </BackupLocation>
        </div>
      )}
      {proposed.map(({ at, description }) => (
        <div key={at} className="body row below s13">
          <p className="grow anywhere">
            <b className="med">{at}</b>
            <br />
            {description}
          </p>
          <Button onPress={() => find.run({ at })}>{DATA.connect}</Button>
        </div>
      ))}
      {unusable.map((backup) => (
        <div key={`${backup.source.at} ${backup.source.stanza ?? ''}`} className="body row below s13">
          <Glyph tone="amber" />
          <p className="grow anywhere">
            <b className="med">{DATA.unusable(backup.name)}</b> {backup.problem}
          </p>
          {backup.needs !== null && <Button onPress={() => setUnlocking(backup)}>{DATA.unlock}</Button>}
        </div>
      ))}
      {unlocking !== null && (
        <UnlockDialog backup={unlocking} onStarted={onStarted} onClose={() => setUnlocking(null)} />
      )}
    </section>
  );
}
