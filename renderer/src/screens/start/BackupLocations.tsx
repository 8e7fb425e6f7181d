/** Says where the backups were found, and searches a folder for those that have moved. */
import { useState } from 'react';
import { type RestorePointSlot, describeSearch } from '../../../../electron/contract/restore-points.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { LOCATE } from './texts.ts';
import { type PreparedPlan, runsOf } from './use-recovery-plan.ts';

const TONES = {
  usual: 'green',
  elsewhere: 'green',
  several: 'green',
  failed: 'red',
  missing: 'red',
  unknown: 'amber',
} as const;

interface BackupLocationsProps {
  plan: PreparedPlan;
  isAlwaysShown: boolean;
  onSelect(locations: string[]): void;
}

function stateOf({ found, chosen, copies }: RestorePointSlot): keyof typeof TONES | undefined {
  if (chosen?.standing === 'failed' && chosen.is_tampered !== true) return 'failed';
  return found === 'usual' && copies.some(({ location }) => location !== undefined) ? 'several' : found;
}

/** It is hidden while every backup is at its usual location and no test has failed, unless `isAlwaysShown`. */
export function BackupLocations({ plan, isAlwaysShown, onSelect }: BackupLocationsProps) {
  const { client, dialogs } = useEngine();
  const [result, setResult] = useState('');
  const locate = useAction(async () => {
    const folder = await dialogs.chooseOpen(LOCATE.choose);
    if (folder === null) return;
    const search = await client.call('run.locate-backups', { folder });
    setResult(describeSearch(search, folder));
    onSelect(search.found);
    plan.reload();
    plan.check.again();
  });
  const clear = (): void => {
    setResult('');
    onSelect([]);
  };
  const backups = runsOf(plan).flatMap(({ system, run }) =>
    run.copies.flatMap((slot) => {
      const { title, location = '', copies, problem } = slot;
      const found = stateOf(slot);
      const hasFailed = copies.some(({ standing, is_tampered }) => standing === 'failed' && is_tampered !== true);
      return found === undefined ? [] : [{ system, title, found, location, hasFailed, problem }];
    }),
  );
  const isUsual = backups.every(({ found, hasFailed }) => found === 'usual' && !hasFailed);
  if (backups.length === 0 || (isUsual && !isAlwaysShown && result === '')) return null;
  const groups = Map.groupBy(backups, ({ found, location, problem }) =>
    LOCATE.states[found](found === 'unknown' ? (problem ?? '') : location),
  );
  return (
    <section className="card start-section" aria-label={LOCATE.title}>
      <h2>{LOCATE.title}</h2>
      <div className="row">
        <div className="grow stack tight" role="status">
          {[...groups].map(([text, same]) => (
            <p key={text} className="point-warning anywhere">
              <Glyph tone={TONES[same[0]?.found ?? 'unknown']} />
              {LOCATE.line(same, text)}
            </p>
          ))}
          {result !== '' && <p className="s13 t2 anywhere">{result}</p>}
          <ErrorMessage error={locate.error} />
        </div>
        {plan.locations.length > 0 && (
          <Button look="quiet" onPress={clear}>
            {LOCATE.useAll}
          </Button>
        )}
        <Button disabled={locate.busy} onPress={locate.run}>
          {LOCATE.button}
        </Button>
      </div>
    </section>
  );
}
