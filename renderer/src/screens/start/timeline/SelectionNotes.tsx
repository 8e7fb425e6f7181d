/** Explains the timeline: the signs of tampering, and the warnings about the selected restore point. */
import { useState } from 'react';
import {
  PointStatus,
  type RestoreSelection,
  type RestoreTimeline,
  type RestoreWarning,
} from '../../../../../electron/contract/restore-timeline.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { systemName } from '../../../wording.ts';
import { NOTES, POINT_LOOKS } from './texts.ts';

const FEW = 3;

/** A warning about a backup has the same mark as on the timeline. */
function lookOf(code: RestoreWarning['code']) {
  const status = PointStatus.safeParse(code).data;
  return status === undefined
    ? { tone: 'amber' as const }
    : { tone: POINT_LOOKS[status].tone, shape: POINT_LOOKS[status].shape };
}

function useFew<T>(items: readonly T[]) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll || items.length === FEW + 1 ? items : items.slice(0, FEW);
  const more = shown.length < items.length && (
    <button type="button" className="plain link" onClick={() => setShowsAll(true)}>
      {NOTES.more(items.length - shown.length)}
    </button>
  );
  return { shown, more };
}

export function Signs({ signs }: Pick<RestoreTimeline, 'signs'>) {
  const { shown, more } = useFew(signs);
  const [first] = signs;
  return first === undefined ? null : (
    <div className="point-notes">
      <Flag tone="amber">{NOTES.firstSign(first.first_sign_at)}</Flag>
      <div>
        <p>
          {shown.map(({ system, backup, first_sign_at, text }) => (
            <span key={`${system} ${backup} ${first_sign_at}`}>
              <b className="med t1">{systemName(system)}:</b> {text}{' '}
            </span>
          ))}
          {more}
        </p>
        <p className="s12 t3">{NOTES.basis}</p>
      </div>
    </div>
  );
}

/** Lists the selected backups that no test has seen, as requests for `run.prove-copy`. */
function listUntested(timeline: RestoreTimeline, selection: RestoreSelection) {
  return selection.systems.flatMap(({ system, backups }) => {
    const tracks = timeline.systems.find((one) => one.system === system)?.tracks ?? [];
    return backups.flatMap(({ title, point: { name, status, proven_at } }) => {
      const track = tracks.find((one) => one.title === title);
      const isUntested = status === 'untested' || (status === 'suspect' && proven_at === null);
      return isUntested && track?.check != null ? [{ id: track.runbook, check: track.check, copy: name }] : [];
    });
  });
}

interface WarningsProps {
  timeline: RestoreTimeline;
  selection: RestoreSelection;
  by: string;
  onTested(): void;
}

export function PointWarnings({ timeline, selection, by, onTested }: WarningsProps) {
  const { client } = useEngine();
  const { shown, more } = useFew(selection.warnings);
  const untested = listUntested(timeline, selection);
  const [progress, setProgress] = useState('');
  const test = useAction(async () => {
    for (const [index, request] of untested.entries()) {
      setProgress(NOTES.testing(index + 1, untested.length));
      await client.call('run.prove-copy', { ...request, by }).finally(onTested);
    }
  });
  if (shown.length === 0 && !test.busy && test.error === null) return null;
  return (
    <div className="point-notes">
      <b className="med t1">{NOTES.selected}</b>
      <div className="row">
        <div className="grow stack" role="status">
          {shown.map(({ code, text }) => (
            <p key={text} className="point-warning">
              <Glyph {...lookOf(code)} />
              {text}
            </p>
          ))}
          {more}
          <ErrorMessage error={test.error} />
        </div>
        {(untested.length > 0 || test.busy) && (
          <Button disabled={test.busy} onPress={test.run}>
            {test.busy ? progress : NOTES.test}
          </Button>
        )}
      </div>
    </div>
  );
}
