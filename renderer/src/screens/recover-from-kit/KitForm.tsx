/** Asks for everything that importing and opening a kit takes. */
import { type ReactNode, useRef, useState } from 'react';
import type { KitLabel } from '../../../../electron/contract/kit-import.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, PassphraseField, usePassphrase } from '../../components/Fields.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { NewPassphraseFields, useNewPassphrase } from '../../components/NewPassphrase.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { SheetQuorum, useHeldSheets } from '../keys/sheet/SheetQuorum.tsx';
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import type { StartPreset } from '../start/start-preset.ts';
import { ImportPreview, ImportResult, OpenResult } from './KitFacts.tsx';
import { Signer, useSigner } from './Signer.tsx';
import { FROM_KIT, NEEDS } from './texts.ts';
import type { OpenedKit } from '../../../../electron/contract/kit.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { firstMissing } from '../../components/FormDialog.tsx';
import { FORM } from '../../components/texts.ts';
import { wipeSheets } from '../keys/sheet/entered-sheets.ts';

interface KitFormProps {
  label: KitLabel | null;
  lock: KitLock;
  onReady(preset: StartPreset): void;
}

function Section({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="card start-section kit-section" aria-label={title}>
      <h2>{title}</h2>
      <div className="acks">{children}</div>
    </section>
  );
}

export function KitForm({ label, lock, onReady }: KitFormProps) {
  const form = useKitForm(label, lock);
  const { imported, needsImport, signer } = form;
  const { is_locked: isLocked, opened_by: key } = lock;
  return (
    <>
      {isLocked && (
        <Section title={FROM_KIT.shares}>
          <p>{FROM_KIT.openedBy(key)}</p>
          {key === null ? (
            <PassphraseField label={FROM_KIT.key} {...form.wholeKey.field} />
          ) : (
            <>
              <SheetQuorum quorum={key} sheets={form.sheets} />
              {form.isShort && <CheckField label={FROM_KIT.otherThreshold} {...form.isComplete} />}
            </>
          )}
        </Section>
      )}
      {label !== null && (
        <Section title={FROM_KIT.kit}>
          <p className="mono s12 t2 anywhere">{label.folder}</p>
          {imported === null ? <Signer signer={signer} /> : <ImportResult {...imported} />}
          {needsImport && signer.preview.result !== null && (
            <ImportPreview plan={signer.preview.result} reason={form.reason} />
          )}
        </Section>
      )}
      {(isLocked || needsImport) && (
        <Section title={FROM_KIT.operator}>
          {form.isSignedIn ? (
            <p>{form.name.value}</p>
          ) : (
            <div className="pair2">
              <NameField required {...form.name} />
              {isLocked && <NewPassphraseFields of={form.passphrase.fields} hint={FROM_KIT.passphraseHint} />}
            </div>
          )}
        </Section>
      )}
      <Actions form={form} lock={lock} onReady={onReady} />
    </>
  );
}

function Actions({ form, lock, onReady }: Omit<KitFormProps, 'label'> & { form: ReturnType<typeof useKitForm> }) {
  const { client } = useEngine();
  const { needsImport, takeLogin } = form;
  const next = lock.is_locked ? 'open' : needsImport ? 'import' : 'recover';
  const submit = useAction(async (step: typeof next) => {
    const imported = await form.importKit();
    if (step === 'recover') {
      const { status } = await client.call('kit.view', {});
      onReady({ systems: status.imported?.systems ?? [], lead: null, takeLogin });
    }
    const opened = step === 'open' ? await form.openKit() : null;
    if (opened === null) return;
    const lead = <OpenResult opened={opened} imported={imported} />;
    onReady({ systems: opened.systems, lead, takeLogin });
  });
  const task = useTask('kit');
  const isCopying = submit.busy && needsImport;
  return (
    <footer className="start-actions">
      <ErrorMessage error={submit.error} />
      <div className="grow">
        {task !== undefined ? <TaskCard task={task} /> : <p className="t2">{FROM_KIT.harmless}</p>}
      </div>
      {!needsImport && !submit.busy && <Button to={{ screen: 'home' }}>{FROM_KIT.leave}</Button>}
      {needsImport && next === 'open' && (
        <Button disabled={submit.busy || form.missingToImport !== undefined} onPress={() => submit.run('import')}>
          {FROM_KIT.importOnly}
        </Button>
      )}
      <PrimaryButton
        id={`kit ${next}`}
        label={submit.busy ? FROM_KIT.busy(isCopying) : FROM_KIT.submit[next]}
        missing={next === 'open' ? form.missingToOpen : form.missingToImport}
        busy={submit.busy}
        onPress={() => submit.run(next)}
      />
    </footer>
  );
}

type KitLock = Pick<KitLabel, 'is_locked' | 'opened_by'>;

/**
 * Imports the kit, sets up the operator and opens the kit. After a failure, it resumes with the part that failed.
 * @param label Null for the kit that is already imported.
 */
function useKitForm(label: KitLabel | null, { opened_by: key }: KitLock) {
  const { client } = useEngine();
  const sheets = useHeldSheets();
  const wholeKey = usePassphrase();
  const signer = useSigner(label, sheets);
  const [by, setBy] = useYourName();
  const [older, setOlder] = useState('');
  const [isComplete, setComplete] = useState(false);
  const passphrase = useNewPassphrase();
  const [imported, setImported] = useState<MethodResult<'kit.import'> | null>(null);
  const [isSignedIn, setSignedIn] = useState(false);
  const login = useRef<ReturnType<StartPreset['takeLogin']>>(null);
  const needsImport = label !== null && imported === null;
  const plan = signer.preview.result;

  const importKit = async (): Promise<MethodResult<'kit.import'> | null> => {
    if (!needsImport || signer.source === null) return imported;
    const result = await client.call('kit.import', { ...signer.source, by, older });
    setImported(result);
    return result;
  };
  const signIn = async (): Promise<boolean> => {
    const bytes = passphrase.take();
    if (bytes === null) return false;
    const text = new TextDecoder().decode(bytes);
    bytes.fill(0);
    const { id } = await client.call('people.set-up', { name: by, passphrase: text });
    login.current = { person: id, passphrase: text };
    setSignedIn(true);
    return true;
  };
  /** Call it after the import, which may enroll this person. Returns null if a passphrase must be entered again. */
  const openKit = async (): Promise<OpenedKit | null> => {
    if (!isSignedIn && !(await signIn())) return null;
    // The sheets stay held, so that one bad sheet does not make the user type all of them again.
    const shares = sheets.copy();
    const whole = new TextEncoder().encode(wholeKey.take());
    try {
      return await client.call('kit.open', { by, brought: key === null ? { whole } : { shares } });
    } finally {
      wipeSheets(shares);
      whole.fill(0);
    }
  };
  const takeLogin: StartPreset['takeLogin'] = () => {
    const taken = login.current;
    login.current = null;
    return taken;
  };

  const missingToImport = needsImport
    ? firstMissing(
        [signer.source !== null, NEEDS.signer],
        [plan !== null, NEEDS.kit(signer.preview.error !== null)],
        [plan === null || plan.room.free >= plan.room.needed, NEEDS.space],
        [plan?.older == null || older, NEEDS.reason],
        [by, FORM.needName],
      )
    : undefined;
  const lacking = (key?.threshold ?? 0) - sheets.labels.length;
  const isShort = lacking > 0 && sheets.labels.length > 1;
  const missingToOpen =
    firstMissing(
      [lacking <= 0 || (isShort && isComplete), NEEDS.sheets(lacking)],
      [key !== null || wholeKey.isTyped, NEEDS.key],
    ) ??
    missingToImport ??
    firstMissing([by, FORM.needName], [isSignedIn || passphrase.isComplete, NEEDS.passphrase]);
  return {
    sheets,
    wholeKey,
    signer,
    passphrase,
    name: { value: by, onChange: setBy },
    reason: { value: older, onChange: setOlder },
    isShort,
    isComplete: { value: isComplete, onChange: setComplete },
    imported,
    needsImport,
    isSignedIn,
    missingToImport,
    missingToOpen,
    importKit,
    openKit,
    takeLogin,
  };
}
