/** Creates or updates a complete, signed kit in a folder. */
import { useState } from 'react';
import type { KitStatus } from '../../../../electron/contract/kit.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog, useForm } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { PathField } from '../../components/PathField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { useAction, useCall } from '../../engine-context.ts';
import { KitProgress } from './KitProgress.tsx';
import { PackResult } from './PackResult.tsx';
import { PACK } from './texts.ts';

export function PackKitDialog({
  last,
  hasKey,
  onClose,
}: {
  last: KitStatus['packed'];
  hasKey: boolean;
  onClose(): void;
}) {
  const store = useCredentialFile();
  const [by, setBy] = useYourName();
  const { form, field } = useForm({ to: last?.folder ?? '', kept_at: last?.kept_at ?? '' });
  const [result, setResult] = useState<MethodResult<'kit.pack'> | null>(null);
  const pack = useCall('kit.pack', { ...form, to: form.to.trim(), by }, setResult);
  const begin = useAction(async () => {
    if (await store.open()) await pack.run();
  });
  if (result !== null) return <PackResult {...result} hasKey={hasKey} onClose={onClose} />;
  if (pack.busy) return <KitProgress title={PACK.packing} note={PACK.keepConnected} onClose={onClose} />;
  return (
    <FormDialog
      wide
      title={PACK.title(last !== null)}
      id="pack kit"
      label={PACK.submit(last !== null)}
      missing={firstMissing([form.to, PACK.needFolder], [by, FORM.needName])}
      submit={begin}
      error={pack.error}
      onClose={onClose}
    >
      <p>{PACK.explanation}</p>
      <div className="stack">
        <PathField folder required autoFocus {...PACK.folder} {...field('to')} />
        <span className="s12 t3">{PACK.ownFiles}</span>
      </div>
      <TextField {...PACK.keptAt} {...field('kept_at')} />
      <NameField required value={by} onChange={setBy} />
      {store.dialog}
    </FormDialog>
  );
}
