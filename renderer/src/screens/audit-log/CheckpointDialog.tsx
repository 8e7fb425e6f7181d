import { useEffect, useEffectEvent, useState } from 'react';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { QrCode } from '../../components/QrCode.tsx';
import { SavedNotice } from '../../components/StatusLabels.tsx';
import { useCall } from '../../engine-context.ts';
import { useSavePage } from '../../use-save-page.ts';
import { CHECKPOINT } from './texts.ts';

/**
 * Shows a signed checkpoint as words and as a QR code. Stored elsewhere, it anchors the audit log outside this laptop.
 */
export function CheckpointDialog({ onClose }: { onClose(): void }) {
  const [checkpoint, setCheckpoint] = useState<MethodResult<'record.checkpoint'> | null>(null);
  const make = useCall('record.checkpoint', {}, setCheckpoint);
  const print = useSavePage(() => checkpoint && { html: checkpoint.html, name: `checkpoint-${checkpoint.size}.pdf` });
  const first = useEffectEvent(make.run);
  useEffect(() => {
    void first();
  }, []);
  return (
    <DialogBox
      title={CHECKPOINT.title}
      wide
      error={make.error ?? print.error}
      onClose={onClose}
      actions={
        <>
          <Button disabled={checkpoint === null} onPress={print.run}>
            {CHECKPOINT.print}
          </Button>
          <Button onPress={onClose}>{CHECKPOINT.close}</Button>
        </>
      }
    >
      {checkpoint === null ? (
        <p className="t2">{CHECKPOINT.signing}</p>
      ) : (
        <div className="stack loose">
          <p className="t2">{CHECKPOINT.advice}</p>
          <SavedNotice path={print.path} />
          <div className="anchor">
            <div>
              <p className="words-big">{checkpoint.words}</p>
              <dl className="kv">
                <dt>{CHECKPOINT.entries}</dt>
                <dd className="tn">{checkpoint.size}</dd>
                <dt>{CHECKPOINT.time}</dt>
                <dd>{formatUtcDateTime(checkpoint.at)}</dd>
                <dt>{CHECKPOINT.rootHash}</dt>
                <dd className="mono s12">{checkpoint.hash}</dd>
              </dl>
            </div>
            <QrCode text={checkpoint.note} label={CHECKPOINT.qrCode} />
          </div>
          <p className="s12 t3">{CHECKPOINT.aboutNote}</p>
          <pre className="fulloutput" tabIndex={0} aria-label={CHECKPOINT.signedNote}>
            {checkpoint.note}
          </pre>
        </div>
      )}
    </DialogBox>
  );
}
