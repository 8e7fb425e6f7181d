/**
 * Accepts a share or unsplit key from masked input, a file or a QR code. The bytes are sent to the engine and then
 * zeroed.
 */
import { ScanLine } from 'lucide-react';
import { useRef, useEffect, useState } from 'react';
import { formatBytes, capitalize } from '../../../../../electron/contract/wording.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { PassphraseField, takeBytes } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { useAction, useEngine, type Action } from '../../../engine-context.ts';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../../use-now.ts';
import { formatShortDay } from '../../../wording.ts';
import {
  FILE_ONLY_FORMATS,
  FORMATS_WITH_PASSPHRASE,
  isWholeKeyFormat,
  type ShareFormat,
} from '../../../../../electron/contract/recovery-keys.ts';
import { CeremonyFrame, Facts, type StageProps } from './CeremonyFrame.tsx';
import { ShareBox } from './ShareBox.tsx';
import { SkipShare } from './SkipShare.tsx';
import type { ShareBuffer } from './share-buffer.ts';
import { ENTRY, entryLead, entryTitle } from './entry-texts.ts';
import { CEREMONY, evidenceOf } from './texts.ts';
import { readChosenShareFile } from './read-file.ts';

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

interface LoadedShare {
  name: string;
  bytes: Uint8Array<ArrayBuffer>;
}

interface ShareInput {
  length: number;
  loaded: LoadedShare | null;
  /** Call this after each change to the buffer. */
  changed(): void;
  read: Action<[file: File]>;
  unload(): void;
  /** Returns bytes that the caller must zero. Typed input stays in the buffer for corrections. */
  take(): Uint8Array<ArrayBuffer>;
}

/**
 * Manages share input from the keyboard or a file. The bytes are always wiped afterwards, whatever the outcome.
 * @param onTyped receives the length of the input, or null if it was loaded from a file
 */
function useShareInput(scheme: ShareFormat, buffer: ShareBuffer, onTyped: (length: number | null) => void): ShareInput {
  const [length, setLength] = useState(buffer.length);
  const [loaded, setLoaded] = useState<LoadedShare | null>(null);
  const changed = (): void => {
    setLength(buffer.length);
    onTyped(buffer.length);
  };
  useEffect(() => {
    onTyped(buffer.length);
    return () => onTyped(0);
  }, [buffer, onTyped]);
  useEffect(
    () => () => {
      loaded?.bytes.fill(0);
    },
    [loaded],
  );
  useEffect(() => {
    if (loaded !== null) onTyped(null);
  }, [loaded, onTyped]);
  const read = useAction(async (file: File) => {
    buffer.wipe();
    changed();
    setLoaded({ name: file.name, bytes: await readChosenShareFile(file, scheme) });
  });
  return {
    length,
    loaded,
    changed,
    read,
    unload: () => setLoaded(null),
    take: () => (loaded === null ? buffer.copy() : loaded.bytes.slice()),
  };
}
