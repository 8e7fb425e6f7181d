/** Enters share sheets into a ceremony. */
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { useEngine } from '../../../engine-context.ts';
import { type EnteredSheet, tryEach } from '../sheet/entered-sheets.ts';
import { SheetEntry } from '../sheet/SheetEntry.tsx';
import { CeremonyFrame, type StageProps } from './CeremonyFrame.tsx';
import { SkipShare } from './SkipShare.tsx';
import { CEREMONY, holderName } from './texts.ts';

/** @param x the share that is expected in the open bag, or null for any sheet */
export function CeremonySheets({
  ceremony,
  x,
  onView,
}: Pick<StageProps, 'ceremony' | 'onView'> & { x: number | null }) {
  const { client } = useEngine();
  const { id, scheme, sheets = null, goal, entered, quorum } = ceremony;
  const enter = async ({ bytes }: EnteredSheet): Promise<void> => {
    onView(await client.call('escrow.ceremony.share', { ceremony: id, x, bytes }));
  };
  return (
    <SheetEntry
      autoFocus
      format={{ scheme, layout: sheets }}
      skipsWrappedKey={goal === 'L1' || (entered > 0 && quorum === null)}
      onSheets={(given) => tryEach(given, enter)}
    />
  );
}

export function SheetPanel({ ceremony, share, onView, onEnd }: StageProps) {
  return (
    <CeremonyFrame
      focused
      escape={CEREMONY.pauseTyping}
      title={CEREMONY.enterSheet(holderName(share))}
      error={null}
      onEnd={onEnd}
      actions={!isWholeKeyFormat(ceremony.scheme) && <SkipShare ceremony={ceremony} share={share} onView={onView} />}
    >
      <CeremonySheets ceremony={ceremony} x={share.x} onView={onView} />
    </CeremonyFrame>
  );
}
