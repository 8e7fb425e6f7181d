/** The kit import dialog: a preview of the kit's contents and changes, then progress, then the result. */
import { NameField } from '../../components/NameField.tsx';
import { type ReactNode, useState } from 'react';
import type { InstalledKit, KitImportPlan, KitImportProgress } from '../../../../electron/contract/kit.ts';
import { useFocusOnMount } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextField } from '../../components/Fields.tsx';
import { Meter } from '../../components/Measures.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { CONTROLS, FORM } from '../../components/texts.ts';
import { useAction, useEngine, useEngineEvents, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { RemovedFiles, MissingItems } from './MissingItems.tsx';
import { OnlyRunbooks, SignKitDialog } from './SignKitDialog.tsx';
import { IMPORT, shortList } from './texts.ts';

/** Maximum number of paths to list. The rest are shown as a count. */
const MAX_LISTED_PATHS = 6;

function ChangeLine({ word, paths }: { word: string; paths: readonly string[] }) {
  if (paths.length === 0) return null;
  return (
    <>
      <dt>{word}</dt>
      <dd>
        <b className="med tn">{paths.length}</b>{' '}
        <span className="t2 anywhere">{shortList(paths, MAX_LISTED_PATHS)}</span>
      </dd>
    </>
  );
}

function PlanFacts({ plan, folder }: { plan: KitImportPlan; folder: string }) {
  const { sheet, in_place, changes, room } = plan;
  const now = useNow();
  const same = changes.added.length + changes.changed.length + changes.removed.length === 0;
  return (
    <dl className="kv plan">
      <dt>{IMPORT.thisKit}</dt>
      <dd>
        <b className="med">{IMPORT.number(sheet.number)}</b>
        {IMPORT.made(formatShortDay(sheet.made_at, now), sheet)}
      </dd>
      <dt>{IMPORT.signedBy}</dt>
      <dd>{sheet.signers.join(', ')}</dd>
      <dt>{IMPORT.from}</dt>
      <dd className="mono s12 anywhere">{folder}</dd>
      <dt>{IMPORT.replaces}</dt>
      <dd>
        {in_place === null ? IMPORT.noKit : IMPORT.present(in_place.number, formatShortDay(in_place.made_at, now))}
      </dd>
      <ChangeLine word={IMPORT.added} paths={changes.added} />
      <ChangeLine word={IMPORT.changed} paths={changes.changed} />
      <ChangeLine word={IMPORT.removed} paths={changes.removed} />
      {same && (
        <>
          <dt>{IMPORT.changes}</dt>
          <dd>{IMPORT.noChanges}</dd>
        </>
      )}
      <dt>{IMPORT.space}</dt>
      <dd>{IMPORT.spaceNeeded(room.needed, room.free)}</dd>
    </dl>
  );
}

/** Takes the focus when the previous field unmounts. Otherwise a second Enter would activate the first button. */
function FocusedStatus({ children }: { children: ReactNode }) {
  const place = useFocusOnMount<HTMLDivElement>();
  return (
    <div ref={place} tabIndex={-1} role="status" className="holder">
      {children}
    </div>
  );
}

function Copying({ progress }: { progress: KitImportProgress | null }) {
  return (
    <FocusedStatus>
      {progress === null ? <p className="t2">{IMPORT.preparing}</p> : <ImportProgress progress={progress} />}
    </FocusedStatus>
  );
}

function ImportProgress({ progress: { doing, done, total, eta_s } }: { progress: KitImportProgress }) {
  return (
    <>
      <div className="tn">
        <b className="med">{IMPORT.progress(done, total)}</b>
        <span className="t2">{eta_s === null ? '' : IMPORT.timeLeft(eta_s)}</span>
      </div>
      <Meter value={done} target={total} tone="blue" />
      <div className="s12 t2 mono anywhere">{doing}</div>
      <p className="t2">{IMPORT.formerStays}</p>
    </>
  );
}

interface Asked {
  by: string;
  older: string;
}

function whatIsMissing(plan: KitImportPlan | null, { by, older }: Asked): string | undefined {
  if (plan === null) return IMPORT.reading;
  if (plan.room.free < plan.room.needed) return IMPORT.noSpace;
  if (by.trim() === '') return FORM.needName;
  return plan.older !== null && older.trim() === '' ? IMPORT.needReason : undefined;
}

function Result({ kit, onClose }: { kit: InstalledKit; onClose(): void }) {
  return (
    <DialogBox
      wide
      title={IMPORT.inPlace(kit.sheet.number)}
      onClose={onClose}
      actions={<PrimaryButton id="kit done" label={IMPORT.done} onPress={onClose} />}
    >
      <div className="stack">
        <FocusedStatus>
          <Notice tone="green">
            <b className="med">{IMPORT.checked(kit.sheet)}</b> {IMPORT.recorded(kit.sheet.root)}
          </Notice>
        </FocusedStatus>
        <MissingItems lacks={kit.lacks} number={kit.sheet.number} />
        <RemovedFiles gone={kit.gone} />
      </div>
    </DialogBox>
  );
}

/**
 * Lets the user trust an unknown signer by entering its public key. No other verification failure can be overridden.
 */
function TrustQuestion({ vkey, onChange }: { vkey: string; onChange(vkey: string): void }) {
  return (
    <>
      <p className="t2">{IMPORT.trust}</p>
      <TextField mono {...IMPORT.key} value={vkey} onChange={onChange} autoFocus />
    </>
  );
}

export function ImportKitDialog({ folder, toSign, onClose }: { folder: string; toSign: boolean; onClose(): void }) {
  const [signedBy, setSignedBy] = useState<string | null>(null);
  const signing = <SignKitDialog folder={folder} wasRefused={!toSign} onSigned={setSignedBy} onClose={onClose} />;
  if (toSign && signedBy === null) return signing;
  return <Import key={signedBy} folder={folder} by={signedBy ?? ''} signing={signing} onClose={onClose} />;
}

function Import({ folder, by, signing, onClose }: { folder: string; by: string; signing: ReactNode; onClose(): void }) {
  const { client } = useEngine();
  const [trust, setTrust] = useState<string | null>(null);
  const [vkey, setVkey] = useState('');
  const [asked, setAsked] = useState<Asked>({ by, older: '' });
  const [progress, setProgress] = useState<KitImportProgress | null>(null);
  const [placed, setPlaced] = useState<InstalledKit | null>(null);
  const given = { folder, ...(trust === null ? {} : { trust }) };
  const look = useQuery('kit.look', given);
  useEngineEvents((event) => {
    if (event.event === 'kit.progress') setProgress(event.progress);
  });
  const plan = look.result;
  const bring = useAction(async () => {
    setProgress(null);
    setPlaced(
      await client.call('kit.import', {
        ...given,
        by: asked.by,
        ...(plan?.older == null ? {} : { older: asked.older }),
      }),
    );
  });
  // Signing is never offered for a kit that was modified after it was signed.
  if (look.error?.reason === 'not-signed') return signing;
  if (look.error?.reason === 'not-a-kit') return <OnlyRunbooks folder={folder} onClose={onClose} />;
  if (placed !== null) return <Result kit={placed} onClose={onClose} />;
  if (bring.busy) {
    return (
      <DialogBox
        wide
        title={IMPORT.copyingKit(plan?.sheet.number)}
        onClose={onClose}
        escape={IMPORT.continue}
        actions={
          <>
            <Button onPress={() => client.call('kit.cancel', {})}>{IMPORT.stop}</Button>
            <PrimaryButton id="kit copying" label={IMPORT.copying} busy onPress={() => undefined} />
          </>
        }
      >
        <Copying progress={progress} />
      </DialogBox>
    );
  }
  // Prompt again if the key that was entered is invalid.
  const isUnknownSigner = look.error !== null && (trust !== null || look.error.reason === 'unknown-signer');
  return (
    <DialogBox
      wide
      title={IMPORT.title}
      onClose={onClose}
      escape={CONTROLS.escapeCancels}
      error={bring.error}
      actions={
        isUnknownSigner ? (
          <PrimaryButton
            id={`kit trust ${folder}`}
            label={IMPORT.checkWithKey}
            missing={vkey.trim() === '' || vkey.trim() === trust ? IMPORT.needKey : undefined}
            onPress={() => setTrust(vkey.trim())}
          />
        ) : (
          look.error === null && (
            <PrimaryButton
              id={`kit import ${folder}`}
              label={IMPORT.submit(plan?.sheet.number)}
              missing={whatIsMissing(plan, asked)}
              onPress={bring.run}
            />
          )
        )
      }
    >
      <div className="stack">
        <ErrorMessage error={look.error} />
        {isUnknownSigner && <TrustQuestion vkey={vkey} onChange={setVkey} />}
        {plan === null && look.error === null && (
          <FocusedStatus>
            <p className="t2">{IMPORT.reading}</p>
          </FocusedStatus>
        )}
        {plan !== null && (
          <>
            <PlanFacts plan={plan} folder={folder} />
            {plan.older !== null && (
              <Notice tone="amber">
                <b className="med">{plan.older}</b> {IMPORT.older}
              </Notice>
            )}
            {plan.older !== null && (
              <TextField
                label={IMPORT.whyOlder}
                value={asked.older}
                onChange={(older) => setAsked({ ...asked, older })}
              />
            )}
            <NameField label={IMPORT.who} value={asked.by} onChange={(by) => setAsked({ ...asked, by })} autoFocus />
            <MissingItems lacks={plan.lacks} number={plan.sheet.number} />
            <RemovedFiles gone={plan.gone} />
          </>
        )}
      </div>
    </DialogBox>
  );
}
