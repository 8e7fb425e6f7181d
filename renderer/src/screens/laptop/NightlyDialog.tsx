/** The one form that sets up the nightly run. */
import { useRef, useState } from 'react';
import {
  type NightlySetup,
  type NightlyView,
  WEBHOOK_SERVICE_NAMES,
  WebhookService,
} from '../../../../electron/contract/nightly.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, PassphraseField, SelectField, TextField } from '../../components/Fields.tsx';
import { FormDialog, useForm } from '../../components/FormDialog.tsx';
import { useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { type Laptop, useLaptopPassphrase } from '../../components/use-laptop-passphrase.tsx';
import { useAction, useCall, useEngine, useQuery } from '../../engine-context.ts';
import { NIGHTLY } from './texts.ts';
import { describeServerKeys } from '../../../../electron/contract/server-key.ts';

const SERVICES = [
  { value: '' as const, label: NIGHTLY.byAddress },
  ...WebhookService.options.map((value) => ({ value, label: WEBHOOK_SERVICE_NAMES[value] })),
];

export function NightlyDialog({ onClose }: { onClose(): void }) {
  const timer = useQuery('timer.view', {});
  const store = useQuery('credentials.view', {});
  const people = useQuery('people.list', {});
  if (timer.result === null || store.result === null || people.result === null)
    return <ErrorMessage error={timer.error ?? store.error ?? people.error} />;
  return <NightlyForm view={timer.result} laptop={{ store: store.result, ...people.result }} onClose={onClose} />;
}

function ServerKeysField({ systems, ...field }: { systems: string[]; value: boolean; onChange(isOn: boolean): void }) {
  if (systems.length === 0) return null;
  return (
    <>
      <CheckField label={NIGHTLY.installServerKeys(systems)} {...field} />
      <p className="s13 t2">
        {describeServerKeys(systems)} {NIGHTLY.withoutServerKey}
      </p>
    </>
  );
}

function NightlyForm({ view, laptop, onClose }: { view: NightlyView; laptop: Laptop; onClose(): void }) {
  const { client } = useEngine();
  const [by] = useYourName();
  const { form, field } = useForm<Omit<NightlySetup, 'webhook' | 'passphrase' | 'by'>>({
    ...view.settings,
    installs_keys: true,
    installs_server_keys: false,
    role: 'none',
    lingers: false,
  });
  const url = useRef<HTMLInputElement>(null);
  const [hasUrl, setHasUrl] = useState(false);
  const [keepsWebhook, setKeepsWebhook] = useState(view.has_webhook);
  const [unlocks, setUnlocks] = useState(view.passphrase !== 'not-needed');
  const [keepsPassphrase, setKeepsPassphrase] = useState(view.passphrase === 'saved');
  const [problems, setProblems] = useState<string[]>([]);
  const passphrase = useLaptopPassphrase(laptop);
  const asksPassphrase = unlocks && !keepsPassphrase;
  const toggleUnlock = (isOn: boolean): void => {
    setUnlocks(isOn);
    setKeepsPassphrase(false);
  };
  const save = useAction(async () => {
    const typed = asksPassphrase ? await passphrase.take() : null;
    if (asksPassphrase && typed === null) return;
    // The URL stays in its field, so that a wrong passphrase does not silently drop it.
    const webhook = url.current?.value ? new TextEncoder().encode(url.current.value) : null;
    const saved = await client
      .call('timer.set', {
        ...form,
        by,
        webhook: keepsWebhook ? 'keep' : webhook,
        passphrase: keepsPassphrase ? 'keep' : typed,
      })
      .finally(() => typed?.fill(0));
    setProblems(saved.problems);
    setKeepsPassphrase(unlocks);
    if (saved.problems.length === 0) onClose();
  });
  const remove = useCall('timer.remove', {}, onClose);
  return (
    <FormDialog
      id="set timer"
      wide
      title={NIGHTLY.title}
      label={save.busy ? NIGHTLY.trying : NIGHTLY.submit}
      missing={asksPassphrase ? passphrase.missing : undefined}
      submit={save}
      error={remove.error}
      more={
        view.schedule !== null && (
          <Button look="danger" disabled={save.busy} onPress={remove.run}>
            {NIGHTLY.remove}
          </Button>
        )
      }
      onClose={onClose}
    >
      <p className="t2">{NIGHTLY.what}</p>
      {problems.length > 0 && <Notice tone="amber">{NIGHTLY.withoutAccess(problems)}</Notice>}
      <TextField autoFocus required label={NIGHTLY.at} {...field('at')} />
      {view.has_webhook && <CheckField label={NIGHTLY.keepWebhook} value={keepsWebhook} onChange={setKeepsWebhook} />}
      {!keepsWebhook && <PassphraseField {...NIGHTLY.webhook} required={false} source={url} onPresence={setHasUrl} />}
      <details className="folded">
        <summary>{NIGHTLY.more}</summary>
        <div className="stack loose">
          <TextField {...NIGHTLY.mail} {...field('mail')} />
          <TextField mono label={NIGHTLY.prometheus} {...field('prometheus')} />
          <SelectField label={NIGHTLY.service} options={SERVICES} {...field('webhook_service')} />
        </div>
      </details>
      {![keepsWebhook, hasUrl, form.mail, form.prometheus].some(Boolean) && (
        <Notice tone="amber">{NIGHTLY.nobody}</Notice>
      )}
      {view.without_key.length > 0 && (
        <CheckField label={NIGHTLY.installKeys(view.without_key)} {...field('installs_keys')} />
      )}
      <ServerKeysField systems={view.without_server_key} {...field('installs_server_keys')} />
      {view.without_role.length > 0 && (
        <SelectField
          label={NIGHTLY.role(view.without_role)}
          hint={NIGHTLY.roleHints[form.role]}
          options={NIGHTLY.roles}
          {...field('role')}
        />
      )}
      {view.needs_login && <CheckField label={NIGHTLY.linger} {...field('lingers')} />}
      {view.passphrase !== 'not-needed' && (
        <CheckField label={NIGHTLY.unlock} value={unlocks} onChange={toggleUnlock} />
      )}
      {unlocks && <p className="s13 t2">{NIGHTLY.unlockHint}</p>}
      {asksPassphrase && passphrase.fields}
    </FormDialog>
  );
}
