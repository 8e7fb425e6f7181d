/** Asks what to scan, and for the host key and the project where a scan needs them. */
import { useState, useEffect } from 'react';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { type ScanRequest, SOURCE_LABELS, type RootBackup } from '../../../../electron/contract/add-system.ts';
import { type HostKey, hostKeyAdvice } from '../../../../electron/contract/host-key.ts';
import { PageHead } from '../../app/Page.tsx';
import type { ScreenParams } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { CopyPublicKey } from '../../components/CopyPublicKey.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import {
  CheckField,
  memberOf,
  RadioField,
  SelectField,
  TextField,
  PassphraseField,
  usePassphrase,
} from '../../components/Fields.tsx';
import { firstMissing, FormDialog, useForm } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { PathField } from '../../components/PathField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useCall, useEngine, useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { HOST_KEY } from '../run/questions/texts.ts';
import { Example } from '../../../../electron/contract/demo.ts';
import { parseClusterAddress } from '../../../../electron/contract/cluster-address.ts';
import { readTimeField } from '../../components/time-field.ts';
import { useNow } from '../../use-now.ts';
import { SOURCE, TEMPLATE, DATA, ROOT_BACKUP } from './texts.ts';
import { BackupLocation, useBackupLocation } from './BackupLocation.tsx';

interface Props {
  view: AddView;
  onStarted(): void;
}

const EMPTY_REQUEST: ScanRequest = {
  from: '',
  name: '',
  select: [],
  into: '',
  via: '',
  identity: '',
  sudo: false,
  kubeconfig: '',
};

// Asks for the backup of a lost server's root.

const given = (text: string): string | undefined => text.trim() || undefined;

function useRootBackup() {
  const location = useBackupLocation();
  const passphrase = usePassphrase();
  const { form, field } = useForm({ time: '', series: '', keyFile: '', sandbox: '' });
  const time = readTimeField(form.time, useNow());
  const root: RootBackup = {
    source: { ...location.source, stanza: given(form.series), key_file: given(form.keyFile) },
    time: time.at ?? undefined,
    sandbox: given(form.sandbox),
  };
  return { root, time, location, passphrase, field };
}

function RootBackupFields({ time, location, passphrase, field }: ReturnType<typeof useRootBackup>) {
  return (
    <>
      <BackupLocation location={location} hint={ROOT_BACKUP.hint} autoFocus required />
      <PassphraseField label={ROOT_BACKUP.passphrase} {...passphrase.field} />
      <details className="folded">
        <summary>{SOURCE.more}</summary>
        <div className="stack loose">
          <TextField {...ROOT_BACKUP.time} {...field('time')} {...time.notes} />
          <TextField {...ROOT_BACKUP.series} mono {...field('series')} />
          <PathField label={DATA.keyFile} {...field('keyFile')} />
          <TextField {...ROOT_BACKUP.sandbox} mono {...field('sandbox')} />
        </div>
      </details>
    </>
  );
}

export function SourceForm({ route, view, onStarted }: Props & { route: ScreenParams['add-system'] }) {
  const {
    from: earlier,
    via,
    identity,
    sudo,
    kubeconfig = '',
    select,
  } = view.request ?? { ...EMPTY_REQUEST, ...route.login };
  const { context = '', namespace = '' } = parseClusterAddress(earlier) ?? {};
  const { form, field } = useForm({
    source: route.source ?? 'ssh',
    address: /^ssh:\/\/(.*)/u.exec(earlier)?.[1] ?? '',
    file: earlier.includes('://') ? '' : earlier,
    only: select.join(' '),
    via,
    identity,
    sudo,
    kubeconfig,
    context,
    namespace,
    template: String(view.request?.template ?? route.template ?? ''),
  });
  const [by, setBy] = useYourName(view.by);
  const { client } = useEngine();
  const lacks = useQuery('add.sandbox-lacks', {}).result?.text;
  const lost = useRootBackup();
  const kind = form.source;
  const ssh = `ssh://${form.address.trim().replace(/^ssh:\/\//u, '')}`;
  const only = [...(form.only.match(/[^\s,]+/gu) ?? [])];
  const all = route.name === undefined && only.length === 0;
  const isOneSystem = [route.name, form.template].some(Boolean);
  const ofKind = {
    ssh: { from: ssh, via: form.via, identity: form.identity, sudo: form.sudo, select: only, all },
    kubernetes: {
      from: `kubernetes://${form.context}/${form.namespace.trim()}`,
      kubeconfig: form.kubeconfig,
      all: !isOneSystem && form.namespace.trim() === '',
    },
    file: { from: form.file },
    backup: { root_backup: lost.root, all: true },
  };
  const template = kind === 'kubernetes' ? Example.safeParse(form.template).data : undefined;
  const request = {
    ...EMPTY_REQUEST,
    name: route.name ?? '',
    ...ofKind[kind],
    ...(template && { template }),
  };
  const required = { ssh: form.address, kubernetes: form.context, file: form.file, backup: lost.root.source.at };
  const scan = useAction(async () => {
    const typed = new TextEncoder().encode(lost.passphrase.take());
    await client.call('add.scan', { request, by, ...(typed.length > 0 && { passphrase: typed }) });
    onStarted();
  });
  const missing = firstMissing(
    [required[kind], SOURCE.missing[form.source]],
    [lost.time.notes.problem === null, SOURCE.missing.time],
    [by, SOURCE.missing.by],
  );
  return (
    <>
      <PageHead title={SOURCE.title(route.name && systemName(route.name))} detail={SOURCE.detail}>
        {route.name === undefined && <Button to={{ screen: 'editor' }}>{SOURCE.importPlan}</Button>}
        {route.name === undefined && <Button to={{ screen: 'add-system', runbooks: [] }}>{SOURCE.fromRunbook}</Button>}
      </PageHead>
      <div className="card source-form">
        <fieldset className="body stack loose" disabled={view.is_working}>
          <RadioField legend={SOURCE.legend} options={SOURCE.kinds} {...field('source')} />
          {kind === 'kubernetes' && (
            <ClusterFields
              context={field('context')}
              namespace={field('namespace')}
              kubeconfig={field('kubeconfig')}
              isOneSystem={isOneSystem}
            />
          )}
          {kind === 'kubernetes' && route.name === undefined && (
            <SelectField {...TEMPLATE.field} {...field('template')} />
          )}
          {kind === 'file' && <PathField label={SOURCE.file} autoFocus required {...field('file')} />}
          {kind === 'backup' && <RootBackupFields {...lost} />}
          {kind === 'ssh' && (
            <>
              <TextField {...SOURCE.address} mono autoFocus required {...field('address')} />
              <CopyPublicKey />
              <details className="folded">
                <summary>{SOURCE.more}</summary>
                <div className="stack loose">
                  <TextField label={SOURCE.via} mono {...field('via')} />
                  <PathField label={SOURCE.identity} {...field('identity')} />
                  <CheckField label={SOURCE.sudo} {...field('sudo')} />
                  <TextField {...SOURCE.only} mono {...field('only')} />
                </div>
              </details>
            </>
          )}
          {(kind === 'ssh' || kind === 'backup') && lacks != null && <Notice tone="amber">{lacks}</Notice>}
          <NameField value={by} onChange={setBy} />
          <ErrorMessage error={scan.error ?? view.error} />
        </fieldset>
        <div className="row body">
          {!view.is_working && (
            <PrimaryButton id="scan" label={SOURCE.scan} missing={missing} busy={scan.busy} onPress={scan.run} />
          )}
        </div>
      </div>
    </>
  );
}

export function ScanQuestions({ view, onStarted }: Props) {
  const { request, host_key: key, candidates } = view;
  const [isDismissed, setDismissed] = useState(false);
  const isAsked = !view.is_working && (key !== null || candidates.length > 0);
  if (isDismissed && !isAsked) setDismissed(false);
  if (request === null || !isAsked || isDismissed) return null;
  const shared = { view, request, onStarted, onClose: () => setDismissed(true) };
  return key === null ? (
    <CandidatesDialog {...shared} />
  ) : (
    <HostKeyDialog key={key.fingerprint} hostKey={key} {...shared} />
  );
}

type DialogProps = Props & { request: ScanRequest; onClose(): void };

function HostKeyDialog({ view: { by }, request, hostKey, onStarted, onClose }: DialogProps & { hostKey: HostKey }) {
  const { host, type, fingerprint, former } = hostKey;
  const [isCompared, setCompared] = useState(false);
  return (
    <FormDialog
      id={`trust ${fingerprint}`}
      wide
      title={former === null ? HOST_KEY.isNew(host) : HOST_KEY.hasChanged(host)}
      label={SOURCE.trust}
      missing={isCompared ? undefined : HOST_KEY.compareFirst}
      submit={useCall('add.scan', { request, by, trust: fingerprint }, onStarted)}
      onClose={onClose}
    >
      <p className="anywhere">
        {HOST_KEY.now(type)} <code>{fingerprint}</code>
      </p>
      {former !== null && (
        <p className="anywhere t2">
          {HOST_KEY.before} <code>{former}</code>
        </p>
      )}
      <p className="t2 anywhere">{hostKeyAdvice(hostKey)}</p>
      <CheckField label={HOST_KEY.compared} value={isCompared} onChange={setCompared} />
    </FormDialog>
  );
}

function CandidatesDialog({ view: { by, candidates }, request, onStarted, onClose }: DialogProps) {
  const [select, setSelect] = useState<string[]>([]);
  const canMerge = candidates.every(({ kind, name }) => kind === 'systemd' || !select.includes(name));
  const hint = candidates.some(({ kind }) => kind === 'kubernetes') ? SOURCE.namespaceHint : SOURCE.candidatesHint;
  return (
    <FormDialog
      id="select candidates"
      wide
      title={SOURCE.candidates}
      label={SOURCE.scan}
      missing={select.length === 1 || (select.length > 1 && canMerge) ? undefined : hint}
      submit={useCall('add.scan', { request: { ...request, select }, by }, onStarted)}
      onClose={onClose}
    >
      <div className="ticks">
        {candidates.map(({ kind, name, detail }) => (
          <CheckField
            key={name}
            label={SOURCE.candidate(SOURCE_LABELS[kind], name, detail)}
            {...memberOf(select, name, setSelect)}
          />
        ))}
      </div>
    </FormDialog>
  );
}

interface Field {
  value: string;
  onChange(value: string): void;
}

/** Selects the namespace to scan among the contexts of a kubeconfig. */
function ClusterFields({
  context,
  namespace,
  kubeconfig,
  isOneSystem,
}: Record<'context' | 'namespace' | 'kubeconfig', Field> & { isOneSystem: boolean }) {
  const { result } = useQuery('cluster.contexts', { kubeconfig: kubeconfig.value });
  const { contexts = [] } = result ?? {};
  const shown = contexts.find(({ name }) => name === context.value) ?? contexts[0];
  const name = shown?.name ?? '';
  useEffect(() => {
    if (result !== null && name !== context.value) context.onChange(name);
  });
  const none = kubeconfig.value.trim() === '' ? SOURCE.noContexts : SOURCE.noContextsIn;
  return (
    <>
      <div className="pair">
        <SelectField
          label={SOURCE.context}
          problem={result !== null && shown === undefined ? none : null}
          options={contexts.map((one) => ({ value: one.name, label: one.name }))}
          value={name}
          onChange={context.onChange}
        />
        <TextField
          {...SOURCE.namespace(isOneSystem)}
          mono
          autoFocus
          suggestions={shown?.namespace ? [shown.namespace] : []}
          {...namespace}
        />
      </div>
      <PathField {...SOURCE.kubeconfig} {...kubeconfig} />
    </>
  );
}
