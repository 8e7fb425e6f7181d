/** Establishes trust in the signer of a kit. No other verification failure can be overridden. */
import { useEffect, useEffectEvent, useState } from 'react';
import {
  type KitLabel,
  SIGNER_MATCH,
  SIGNER_MISMATCH,
  type SignerMatch,
} from '../../../../electron/contract/kit-import.ts';
import { CheckField } from '../../components/Fields.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useEngine, useQuery } from '../../engine-context.ts';
import { wipeSheets } from '../keys/sheet/entered-sheets.ts';
import type { HeldSheets } from '../keys/sheet/SheetQuorum.tsx';
import { Fingerprint } from '../kit/Fingerprint.tsx';
import { DelayedField } from '../start/target/DelayedField.tsx';
import { Refusal } from './Refusal.tsx';
import { SIGNER } from './texts.ts';

/** Returns null until the current sheets have been compared. */
function useSignerMatch(vkey: string | undefined, sheets: HeldSheets): SignerMatch | null {
  const { client } = useEngine();
  const [answer, setAnswer] = useState<{ labels: string[]; match: SignerMatch } | null>(null);
  const compare = useEffectEvent((labels: string[]) => {
    if (vkey === undefined || labels.length === 0) return;
    const shares = sheets.copy();
    void client
      .call('kit.signer', { vkey, shares })
      .then(
        ({ match }) => setAnswer({ labels, match }),
        () => setAnswer({ labels, match: 'unknown' }),
      )
      .finally(() => wipeSheets(shares));
  });
  useEffect(() => compare(sheets.labels), [sheets.labels]);
  if (sheets.labels.length === 0) return 'unknown';
  return answer?.labels === sheets.labels ? answer.match : null;
}

/** `preview` has no result, and nothing else of the kit is read, until its signer is trusted. */
export function useSigner(label: KitLabel | null, sheets: HeldSheets) {
  const unknown = label?.signer ?? null;
  const match = useSignerMatch(unknown?.vkey, sheets);
  // A confirmation from before the sheets contradicted it does not count.
  const [confirmed, setConfirmed] = useState<SignerMatch | null>(null);
  const [typedKey, setTypedKey] = useState('');
  // The box can be ticked while a sheet is being compared, but only counts afterwards.
  const shown = match ?? 'unknown';
  const isConfirmed = shown === confirmed;
  const isTrusted = unknown === null || match === 'match' || (match !== null && isConfirmed);
  const source =
    label !== null && isTrusted ? { folder: label.folder, trust: unknown?.vkey ?? (typedKey || undefined) } : null;
  return {
    unknown,
    match,
    isConfirmed,
    confirm: (isOn: boolean) => setConfirmed(isOn ? shown : null),
    typedKey,
    setTypedKey,
    // A key whose fingerprint was compared stays trusted. A typed one counts for this kit only.
    source: source && { ...source, keeps_trust: unknown !== null },
    preview: useQuery('kit.look', source),
  };
}

export function Signer({ signer }: { signer: ReturnType<typeof useSigner> }) {
  const { unknown, match, preview, typedKey } = signer;
  const isMismatch = match === 'mismatch';
  return (
    <>
      {unknown !== null && match === 'match' && <Notice tone="green">{SIGNER_MATCH}</Notice>}
      {unknown !== null && match !== 'match' && (
        <>
          {isMismatch ? <Notice tone="red">{SIGNER_MISMATCH}</Notice> : <p className="t2">{SIGNER.compare}</p>}
          <Fingerprint words={unknown.fingerprint} />
          <CheckField
            label={isMismatch ? SIGNER.isConfirmed : SIGNER.isSame}
            value={signer.isConfirmed}
            onChange={signer.confirm}
          />
        </>
      )}
      <Refusal folder={signer.source?.folder} error={preview.error} />
      {(preview.error?.reason === 'unknown-signer' || typedKey !== '') && (
        <DelayedField {...SIGNER.key} value={typedKey} onChange={signer.setTypedKey} />
      )}
      {unknown === null && preview.result !== null && <p>{SIGNER.trusted(preview.result.sheet.signers)}</p>}
    </>
  );
}
