/**
 * Accepts a share or unsplit key from masked input, a file or a QR code. The bytes are sent to the engine and then
 * zeroed.
 */
import { ScanLine } from 'lucide-react';
import { useRef } from 'react';
import { formatBytes, capitalize } from '../../../../../electron/contract/wording.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { PassphraseField, takeBytes } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../../use-now.ts';
import { formatShortDay } from '../../../wording.ts';
import {
  FILE_ONLY_FORMATS,
  FORMATS_WITH_PASSPHRASE,
  isWholeKeyFormat,
} from '../../../../../electron/contract/recovery-keys.ts';
import { CeremonyFrame, Facts, type StageProps } from './CeremonyFrame.tsx';
import { ShareBox } from './ShareBox.tsx';
import { SkipShare } from './SkipShare.tsx';
import type { ShareBuffer } from './share-buffer.ts';
import { ENTRY, entryLead, entryTitle } from './entry-texts.ts';
import { CEREMONY, evidenceOf } from './texts.ts';
import { useShareInput, type LoadedShare } from './use-share-input.ts';

const ICON = { size: 16, strokeWidth: 1.75, 'aria-hidden': true } as const;

function LoadedPlate({ loaded, onDrop }: { loaded: LoadedShare; onDrop(): void }) {
  return (
    <div className="loaded">
      <Glyph shape="confirmed" tone="green" size={24} />
      <div className="grow">
        <b className="med">{loaded.name}</b>
        <div className="s13 t2">{ENTRY.fileRead(formatBytes(loaded.bytes.length))}</div>
      </div>
      <Button look="quiet" onPress={onDrop}>
        {ENTRY.removeThisFile}
      </Button>
    </div>
  );
}

export function ShareEntry({
  ceremony,
  share,
  onView,
  onEnd,
  buffer,
  onTyped,
}: StageProps & { buffer: ShareBuffer; onTyped(length: number | null): void }) {
  const { client } = useEngine();
  const now = useNow();
  const words = ceremony.scheme === 'slip39';
  const whole = isWholeKeyFormat(ceremony.scheme);
  const what = ENTRY.what(whole);
  const fileOnly = FILE_ONLY_FORMATS.has(ceremony.scheme);
  const input = useShareInput(ceremony.scheme, buffer, onTyped);
  const { length, loaded } = input;
  const picker = useRef<HTMLInputElement>(null);
  const passphrase = useRef<HTMLInputElement>(null);
  const total = ceremony.share_characters;
  useShortcuts([{ key: 'o', ctrl: true, label: ENTRY.readShortcut, run: () => picker.current?.click() }]);
  const check = useAction(async () => {
    const bytes = input.take();
    const secret = takeBytes(passphrase);
    try {
      onView(
        await client.call('escrow.ceremony.share', {
          ceremony: ceremony.id,
          x: share.x,
          bytes,
          ...(secret.length === 0 ? {} : { passphrase: secret }),
        }),
      );
    } finally {
      bytes.fill(0);
      secret.fill(0);
      input.unload();
    }
  });
  const least = total === null ? 1 : total - (ceremony.optional_characters ?? 0);
  const missing = firstMissing(
    [loaded !== null || length > 0, ENTRY.needInput(fileOnly)],
    [loaded !== null || length >= least, ENTRY.needMore((total ?? 0) - length, words)],
  );
  const fileButton = (
    <FileButton picker="share" look="quiet" source={picker} onFiles={([file]) => input.read.run(file)}>
      <ScanLine {...ICON} />
      {ENTRY.readFile(fileOnly)} <kbd>Ctrl O</kbd>
    </FileButton>
  );
  const who = share.custody === null ? capitalize(share.slot) : `${share.custody.custodian}, ${share.slot}`;
  return (
    <CeremonyFrame
      escape={CEREMONY.pauseTyping}
      focused={!fileOnly && loaded === null}
      title={entryTitle(what, loaded !== null, fileOnly, share.tries)}
      lead={ENTRY.lead(
        who,
        loaded === null ? entryLead(ceremony.scheme, total, fileOnly) : ENTRY.nothingToType,
        ceremony.goal === 'L1',
      )}
      error={check.error ?? input.read.error}
      onEnd={onEnd}
      actions={
        <>
          {!whole && <SkipShare ceremony={ceremony} share={share} onView={onView} />}
          <PrimaryButton
            id={`check ${ceremony.id} ${share.x} ${share.tries}`}
            label={whole && check.busy ? ENTRY.checkingKey : ENTRY.check(what)}
            missing={missing}
            busy={check.busy || input.read.busy}
            onPress={check.run}
          />
        </>
      }
    >
      {loaded !== null && <LoadedPlate loaded={loaded} onDrop={input.unload} />}
      {loaded === null && !fileOnly ? (
        <ShareBox what={capitalize(what)} buffer={buffer} total={total} onChange={input.changed}>
          {fileButton}
        </ShareBox>
      ) : (
        <div className="row wrap">{fileButton}</div>
      )}
      {FORMATS_WITH_PASSPHRASE.has(ceremony.scheme) && (
        <div className="form">
          <PassphraseField label={words ? ENTRY.sharesPassphrase : ENTRY.filePassphrase} source={passphrase} />
        </div>
      )}
      <Facts
        facts={{
          [ENTRY.comparedWith]:
            share.last === null ? ENTRY.commitment : ENTRY.lastMatch(formatShortDay(share.last.at, now)),
          [ENTRY.proves]: evidenceOf(ceremony),
          [ENTRY.recorded]: ENTRY.onlyResult,
        }}
      />
    </CeremonyFrame>
  );
}
