/** Compares the audit log with a checkpoint given as words, a signed note or a photo of the QR code. */
import { useId, useState } from 'react';
import type { AuditLogMatch } from '../../../../electron/contract/audit-log.ts';
import { Button } from '../../components/Buttons.tsx';
import { TextArea } from '../../components/Fields.tsx';
import { FormDialog } from '../../components/FormDialog.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { readQrCode } from '../../read-qr.ts';
import { COMPARE } from './texts.ts';

export function CompareAuditLogDialog({ onClose }: { onClose(): void }) {
  const { client, dialogs } = useEngine();
  const [words, setWords] = useState('');
  const [match, setMatch] = useState<AuditLogMatch | null>(null);
  const picture = useId();
  const ask = useAction(async (given: { text: string } | { path: string } | { picture: File }) => {
    setMatch(null);
    setMatch(await client.call('record.match', 'picture' in given ? { text: await readQrCode(given.picture) } : given));
  });
  const compareWithFile = async (): Promise<void> => {
    const path = await dialogs.chooseOpen(COMPARE.chooseFile);
    if (path !== null) await ask.run({ path });
  };
  return (
    <FormDialog
      {...COMPARE.dialog}
      wide
      onClose={onClose}
      id="match"
      missing={words.trim() === '' ? COMPARE.typeWordsFirst : undefined}
      submit={{ ...ask, run: () => ask.run({ text: words }) }}
      more={
        <>
          <input
            id={picture}
            className="sr"
            type="file"
            accept="image/*"
            onChange={(event) => {
              const file = event.target.files?.[0];
              if (file !== undefined) void ask.run({ picture: file });
              event.target.value = '';
            }}
          />
          <label className="btn" htmlFor={picture}>
            {COMPARE.loadPicture}
          </label>
          <Button onPress={compareWithFile}>{COMPARE.loadCheckpointFile}</Button>
        </>
      }
    >
      <p className="t2">{COMPARE.introduction}</p>
      <TextArea {...COMPARE.words} mono rows={2} value={words} onChange={setWords} autoFocus />
      {match !== null && (
        <div role="status">
          <MatchResult match={match} />
        </div>
      )}
    </FormDialog>
  );
}

function MatchResult({ match }: { match: AuditLogMatch }) {
  const fits = match.answer === 'matches';
  return (
    <Notice tone={fits ? 'green' : 'red'}>
      <b className="med">{match.message}</b>
      {match.signatures.length > 0 && (
        <ul className="problems">
          {match.signatures.map(({ name, kind, holds, time }, index) => (
            <li key={index}>
              <Glyph
                shape={holds === null ? 'unknown' : holds ? 'sensed' : 'failed'}
                tone={holds === null ? 'amber' : holds ? 'green' : 'red'}
                size={12}
              />
              <span>{COMPARE.signer(name, kind, time, holds === null)}</span>
            </li>
          ))}
        </ul>
      )}
    </Notice>
  );
}
