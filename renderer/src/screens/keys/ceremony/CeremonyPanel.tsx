/**
 * The ceremony UI (progress list, current step, side panel and action bar), used by both the full screen and the run
 * step dialog.
 */
import { useEffect, useState } from 'react';
import { EndPanel } from './EndPanel.tsx';
import { ShareDonePanel } from './ShareDonePanel.tsx';
import { RecordSide } from './RecordSide.tsx';
import { SealPanel } from './SealPanel.tsx';
import { ShareEntry } from './ShareEntry.tsx';
import { SheetPanel } from './CeremonySheets.tsx';
import { initialPosition, stageOf, type CeremonyPosition } from './stages.ts';
import { CeremonyProgress } from './CeremonyProgress.tsx';
import { VerdictPanel } from './VerdictPanel.tsx';
import { type CeremonyPanelProps, type StageProps, CeremonyFrame } from './CeremonyFrame.tsx';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { firstMissing, emptyToNull } from '../../../components/FormDialog.tsx';
import { useCall } from '../../../engine-context.ts';
import { NEW_BAG, holderName } from './texts.ts';
import { inputFormOf, ShareBuffer } from './share-buffer.ts';

type ResultChoice = { x: number; tries: number; wish: 'again' | 'seal' };

export function CeremonyPanel(props: CeremonyPanelProps) {
  const { ceremony, history, onView, onEnd } = props;
  const [place, setPlace] = useState<CeremonyPosition>(() => initialPosition(ceremony));
  const [wish, setWish] = useState<ResultChoice | null>(null);
  /** Length of the input typed so far, or null if the share was loaded from a file. */
  const [typed, setTyped] = useState<number | null>(0);
  const over = ceremony.state === 'signing' || ceremony.state === 'finished';
  const share = place.kind === 'share' && !over ? (ceremony.shares.find(({ x }) => x === place.x) ?? null) : null;
  // The user's choice only applies to the attempt that it was made after.
  const current =
    share !== null && wish !== null && wish.x === share.x && wish.tries === share.tries ? wish.wish : null;
  const stage = share === null ? null : stageOf(share, current, ceremony.uses_bags);
  // Input that did not match is kept for correction until it matches or the ceremony moves on.
  const [buffer] = useState(() => new ShareBuffer(inputFormOf(ceremony.scheme)));
  const typedFor = stage === 'share' || (stage === 'verdict' && share?.result !== 'match') ? share?.x : null;
  useEffect(() => () => buffer.wipe(), [buffer, typedFor]);
  const wants = (next: 'again' | 'seal'): void => {
    if (share !== null) setWish({ x: share.x, tries: share.tries, wish: next });
  };
  const go = (to: CeremonyPosition): void => {
    setWish(null);
    setPlace(to);
  };
  const common = share === null ? null : { ceremony, share, onView, onEnd };
  const key = share === null ? 'end' : `${share.x} ${stage ?? ''} ${share.tries}`;
  return (
    <>
      <CeremonyProgress
        ceremony={ceremony}
        isSigned={history.some(({ id, signatures }) => id === ceremony.verification && signatures.length > 0)}
        place={share === null ? { kind: 'end' } : place}
        stage={stage}
        typed={typed}
        onGo={go}
      />
      {common === null && <EndPanel key={ceremony.state} {...props} onGo={go} />}
      {common !== null && stage === 'seal' && <SealPanel key={key} {...common} />}
      {common !== null && stage === 'share' && ceremony.sheets !== undefined && <SheetPanel key={key} {...common} />}
      {common !== null && stage === 'share' && ceremony.sheets === undefined && (
        <ShareEntry key={key} {...common} buffer={buffer} onTyped={setTyped} />
      )}
      {common !== null && stage === 'verdict' && (
        <VerdictPanel key={key} {...common} onAgain={() => wants('again')} onSeal={() => wants('seal')} />
      )}
      {common !== null && stage === 'new-bag' && <NewBagPanel key={key} {...common} />}
      {common !== null && stage === 'over' && <ShareDonePanel key={key} {...common} onGo={go} />}
      <RecordSide ceremony={ceremony} share={share} />
    </>
  );
}

/** Reseals the share in a bag with a new number. */
function NewBagPanel({ ceremony, share, onView, onEnd }: StageProps) {
  const [bag, setBag] = useState('');
  const [seal, setSeal] = useState('');
  const same = bag.trim() !== '' && bag.trim() === share.bag_found;
  const missing = firstMissing([bag, NEW_BAG.needNumber], [!same, NEW_BAG.oldNumber]);
  const params = { ceremony: ceremony.id, x: share.x, bag: bag.trim(), seal: emptyToNull(seal) };
  const call = useCall('escrow.ceremony.new-bag', params, onView);
  return (
    <CeremonyFrame
      focused
      title={NEW_BAG.title(share.slot)}
      lead={NEW_BAG.lead(holderName(share))}
      error={call.error}
      onEnd={onEnd}
      actions={
        <PrimaryButton
          id={`new bag ${ceremony.id} ${share.x}`}
          label={NEW_BAG.recordNewBag}
          missing={missing}
          busy={call.busy}
          onPress={call.run}
        />
      }
    >
      <div className="form">
        <TextField label={NEW_BAG.bagNumber} value={bag} onChange={setBag} autoFocus mono />
        <TextField label={NEW_BAG.sealNumber} value={seal} onChange={setSeal} mono />
      </div>
    </CeremonyFrame>
  );
}
