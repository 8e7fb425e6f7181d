/** The dialog that is shown while a kit is copied, to or from this laptop. */
import { type ReactNode, useState } from 'react';
import type { KitImportProgress } from '../../../../electron/contract/kit.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { Meter } from '../../components/Measures.tsx';
import { useEngine, useEngineEvents } from '../../engine-context.ts';
import { PROGRESS } from './texts.ts';

/** Takes the focus when the previous field unmounts. Otherwise a second Enter would activate the first button. */
export function FocusedStatus({ children }: { children: ReactNode }) {
  const place = useFocusOnMount<HTMLDivElement>();
  return (
    <div ref={place} tabIndex={-1} role="status" className="holder">
      {children}
    </div>
  );
}

function Amount({ progress: { doing, done, total, eta_s } }: { progress: KitImportProgress }) {
  return (
    <>
      {total > 0 && (
        <>
          <div className="tn">
            <b className="med">{PROGRESS.amount(done, total)}</b>
            <span className="t2">{eta_s === null ? '' : PROGRESS.timeLeft(eta_s)}</span>
          </div>
          <Meter value={done} target={total} tone="blue" />
        </>
      )}
      <div className="s12 t2 anywhere">{doing}</div>
    </>
  );
}

export function KitProgress({ title, note, onClose }: { title: string; note: string; onClose(): void }) {
  const { client } = useEngine();
  const [progress, setProgress] = useState<KitImportProgress | null>(null);
  useEngineEvents((event) => {
    if (event.event === 'kit.progress') setProgress(event.progress);
  });
  return (
    <DialogBox
      wide
      title={title}
      onClose={onClose}
      escape={PROGRESS.continue}
      actions={
        <>
          <Button onPress={() => client.call('kit.cancel', {})}>{PROGRESS.cancel}</Button>
          <PrimaryButton id="kit copying" label={PROGRESS.busy} busy onPress={() => undefined} />
        </>
      }
    >
      <FocusedStatus>
        {progress === null ? <p className="t2">{PROGRESS.preparing}</p> : <Amount progress={progress} />}
        <p className="t2">{note}</p>
      </FocusedStatus>
    </DialogBox>
  );
}
