import type { ProposedCheck } from '../../../../electron/contract/proposed-check.ts';
import type { ProofView } from '../../../../electron/contract/prove-methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import { CheckField, PassphraseField, TextField, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, FormDialog, emptyToNull, useForm } from '../../components/FormDialog.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { PathField } from '../../components/PathField.tsx';
import { KEEP } from './texts.ts';
import { useReopening } from './use-reopening.tsx';

interface KeepForm {
  name: string;
  into: string;
  rehearse: boolean;
  hasSecret: boolean;
  place: string;
  keyFile: string;
}

/** By proof: a second try begins with the answers of the first. */
const submitted = new Map<string, KeepForm>();

export function KeepDialog({ view, checks, onClose }: { view: ProofView; checks: ProposedCheck[]; onClose(): void }) {
  const { id, backup } = view.proof;
  const { client } = useEngine();
  const { go } = useNavigation();
  const { form, field } = useForm<KeepForm>(
    submitted.get(id) ?? {
      name: backup.name,
      into: view.folder,
      rehearse: true,
      hasSecret: false,
      place: '',
      keyFile: '',
    },
  );
  const { name, into, rehearse, hasSecret, place } = form;
  const keyFile = emptyToNull(form.keyFile) ?? undefined;
  const value = usePassphrase();
  const reopening = useReopening(view);
  const keep = useAction(async () => {
    submitted.set(id, form);
    await reopening.open();
    const secret = hasSecret ? { place: place.trim(), key_file: keyFile, value: value.take() || undefined } : undefined;
    await client.call('prove.keep', { id, checks, name, into, secret, rehearse });
    go({ screen: 'proving' });
  });
  const missing = firstMissing(
    [name, KEEP.needName],
    [into, KEEP.needFolder],
    [!hasSecret || place, KEEP.needPlace],
    [!hasSecret || keyFile !== undefined || value.isTyped, KEEP.needValue],
  );
  return (
    <FormDialog
      id={`keep ${id}`}
      title={KEEP.title}
      label={KEEP.submit}
      missing={missing}
      submit={keep}
      onClose={onClose}
    >
      <p className="t2">{KEEP.what}</p>
      <TextField autoFocus required label={KEEP.name} {...field('name')} />
      <PathField folder required label={KEEP.folder} {...field('into')} />
      {reopening.field}
      <CheckField label={KEEP.rehearse} {...field('rehearse')} />
      <CheckField label={KEEP.secret} {...field('hasSecret')} />
      {hasSecret && (
        <>
          <TextField mono {...KEEP.place} {...field('place')} />
          <PathField label={KEEP.keyFile} {...field('keyFile')} />
          <PassphraseField {...KEEP.value(keyFile !== undefined)} {...value.field} />
        </>
      )}
    </FormDialog>
  );
}
