/** Asks for everything that importing and opening a kit takes. */
import type { ReactNode } from 'react';
import type { KitLabel } from '../../../../electron/contract/kit-import.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { PassphraseField } from '../../components/Fields.tsx';
import { NameField } from '../../components/NameField.tsx';
import { NewPassphraseFields } from '../../components/NewPassphrase.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { SheetQuorum } from '../keys/sheet/SheetQuorum.tsx';
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import type { StartPreset } from '../start/start-preset.ts';
import { ImportPreview, ImportResult, OpenResult } from './KitFacts.tsx';
import { Signer } from './Signer.tsx';
import { FROM_KIT } from './texts.ts';
import { type KitLock, useKitForm } from './use-kit-form.ts';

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
            <SheetQuorum quorum={key} sheets={form.sheets} />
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
      {form.dialog}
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
