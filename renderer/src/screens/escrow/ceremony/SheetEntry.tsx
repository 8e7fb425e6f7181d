/** Accepts a Blackstart share sheet during a ceremony, either typed line by line with checksums or read from images. */
import type { SheetLayout } from '../../../../../electron/contract/escrow-sheets.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { readSheetFiles } from '../make/read-sheet-files.ts';
import { SheetLines, useTypedSheet } from '../make/SheetLines.tsx';
import { LINES, READ } from '../make/texts.ts';
import { CeremonyFrame, type StageProps } from './CeremonyFrame.tsx';
import { SkipShare } from './SkipShare.tsx';
import { CEREMONY, holderName } from './texts.ts';

export function SheetEntry({ ceremony, share, onView, onEnd, layout }: StageProps & { layout: SheetLayout }) {
  const { client } = useEngine();
  const isSealed = layout.share_lines === 0;
  const mayOmitWrapped = ceremony.goal === 'L1' || ceremony.entered > 0;
  const sheet = useTypedSheet(layout, isSealed ? null : share.x, mayOmitWrapped);
  const check = useAction(async (files?: readonly File[]) => {
    const bytes = files === undefined ? sheet.take() : await readSheetFiles(files);
    if (bytes === null) return;
    onView(
      await client
        .call('escrow.ceremony.share', { ceremony: ceremony.id, x: share.x, bytes })
        .finally(() => bytes.fill(0)),
    );
  });
  return (
    <CeremonyFrame
      focused
      escape={CEREMONY.pauseTyping}
      title={READ.title(holderName(share), false, sheet.typo)}
      lead={LINES.lead}
      error={check.error}
      onEnd={onEnd}
      actions={
        <>
          {!isSealed && <SkipShare ceremony={ceremony} share={share} onView={onView} />}
          <PrimaryButton
            id={`check ${ceremony.id} ${share.x} ${share.tries}`}
            label={LINES.submit(sheet.open, sheet.typo !== null)}
            busy={check.busy}
            onPress={() => check.run()}
          />
        </>
      }
    >
      <div className="row wrap">
        <FileButton picker="share" multiple onFiles={check.run}>
          {LINES.scan}
        </FileButton>
        {layout.wrapped_sha256 !== null && mayOmitWrapped && <span className="s13 t2">{LINES.omitWrapped}</span>}
      </div>
      <SheetLines sheet={sheet} />
    </CeremonyFrame>
  );
}
