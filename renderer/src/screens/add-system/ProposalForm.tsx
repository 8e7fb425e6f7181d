/** Shows what the scan found and proposes, and adds the system once the user confirms. */
import { useState } from 'react';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import {
  type AddSettings,
  describeCopy,
  describeFindings,
  describeSavedCredentials,
  hasSearched,
  NOT_PART_OF_SYSTEM,
  settingsProblem,
  type SystemProposal,
  uncoveredData,
} from '../../../../electron/contract/add-system.ts';
import type { BackupSource } from '../../../../electron/contract/prove.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { memberOf, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { useAction, useCall, useEngine } from '../../engine-context.ts';
import { useBackupLocation } from './BackupLocation.tsx';
import { DataCard } from './DataCard.tsx';
import type { FormProps } from './form-props.ts';
import { SettingsCard } from './SettingsCard.tsx';
import { ADD_SYSTEM, DATA, SECRETS, SERVICES, SETTINGS } from './texts.ts';
import { WorkLine } from './WorkLine.tsx';

interface Props {
  view: AddView;
  proposal: SystemProposal;
  /** The settings as the engine has them. A task that finds backups changes them. */
  saved: AddSettings;
  onStarted(): void;
}

export function ProposalForm({ view, proposal, saved, onStarted }: Props) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const { work, request, by } = view;
  const [edited, setEdited] = useState<AddSettings | null>(null);
  const store = useCredentialFile();
  const [isDoubtDismissed, setDoubtDismissed] = useState(false);
  const settings = edited ?? saved;
  const edit = (next: AddSettings): void => {
    setEdited(next);
    // Confirming sends the settings again, and reports any error.
    client.call('add.edit', { settings: next }).catch(() => {});
  };
  const started = (): void => {
    onStarted();
    setEdited(null);
    setDoubtDismissed(false);
  };
  const token = usePassphrase();
  const confirm = useAction(async (confirmed: AddSettings) => {
    if (!(await store.open())) return;
    const typed = new TextEncoder().encode(token.take());
    await client.call('add.confirm', { settings: confirmed, ...(typed.length > 0 && { token: typed }) });
    started();
  });
  const rescan = useAction(async () => {
    if (request !== null) await client.call('add.scan', { request, by });
    started();
  });
  const location = useBackupLocation();
  const { at } = location.source;
  const [searched, setSearched] = useState<{ at: string; before: AddView } | null>(null);
  const find = useAction(async (source: BackupSource | null) => {
    await client.call('add.backups', { source });
    setSearched({ at, before: view });
    started();
  });
  // The location stays until its search has succeeded, so that a wrong setting can be corrected.
  if (searched !== null && searched.before !== view && work === null) {
    setSearched(null);
    if (view.error === null && searched.at === at) location.field('at').onChange('');
  }
  const isFinding = uncoveredData(proposal, settings).length > 0 && (at.trim() !== '' || !hasSearched(proposal));
  const close = useCall('add.close', {}, () => go({ screen: 'home' }));
  const { headline, detail } = describeFindings(proposal, settings);
  const doubt = view.error?.reason === 'unverified-text' ? view.error : null;
  const form = { proposal, settings, edit };
  return (
    <>
      <PageHead title={headline} detail={detail}>
        <Button disabled={work !== null} onPress={rescan.run}>
          {ADD_SYSTEM.rescan}
        </Button>
      </PageHead>
      <fieldset className="proposal" disabled={work !== null}>
        <div className="stack">
          <ServicesCard {...form} />
          <DataCard {...form} selecting={request?.item} location={location} find={find.run} onStarted={started} />
          <SecretsCard proposal={proposal} settings={settings} />
          <Gaps gaps={[...proposal.gaps, ...proposal.notes]} />
        </div>
        <SettingsCard {...form} kubeconfig={request?.kubeconfig ?? ''} token={token.field} />
      </fieldset>
      <div className="add-foot">
        <ErrorMessage
          error={
            confirm.error ?? find.error ?? rescan.error ?? (doubt === null || isDoubtDismissed ? view.error : null)
          }
        />
        {work !== null ? (
          <WorkLine work={work} />
        ) : (
          <div className="row">
            <RestorePointSummary {...form} />
            <Button tall look="quiet" onPress={close.run}>
              {ADD_SYSTEM.cancel}
            </Button>
            {isFinding ? (
              <PrimaryButton
                id="find backups"
                label={DATA.find}
                missing={firstMissing([at, DATA.needsPath])}
                busy={find.busy}
                onPress={() => find.run(location.source)}
              />
            ) : (
              <PrimaryButton
                id="add system"
                label={ADD_SYSTEM.submit(proposal.change)}
                missing={settingsProblem(proposal, settings) ?? undefined}
                busy={confirm.busy}
                onPress={() => confirm.run(settings)}
              />
            )}
          </div>
        )}
      </div>
      {store.dialog}
      {doubt !== null && !isDoubtDismissed && (
        <FormDialog
          id="accept unverified text"
          role="alertdialog"
          title={SETTINGS.unverified}
          label={SETTINGS.useAnyway}
          escape={SETTINGS.changeCheck}
          submit={{ ...confirm, run: () => confirm.run({ ...settings, accepts_unverified_text: true }) }}
          onClose={() => setDoubtDismissed(true)}
        >
          <p>{doubt.message}</p>
          <p className="t2">{doubt.hint}</p>
        </FormDialog>
      )}
    </>
  );
}

function Gaps({ gaps }: { gaps: readonly string[] }) {
  return gaps.map((gap) => (
    <Notice key={gap} tone="amber">
      {gap}
    </Notice>
  ));
}

function RestorePointSummary({ proposal, settings }: FormProps) {
  const { amount, what } = describeCopy(proposal, settings);
  return (
    <div className="grow">
      <p>
        <b className="semi">{amount}</b> {ADD_SYSTEM.copiedTo}{' '}
        <span className="t3">{ADD_SYSTEM.free(proposal.free_bytes)}</span>
      </p>
      <p className="s13 t3">{ADD_SYSTEM.copies(what)}</p>
    </div>
  );
}

function ServicesCard({ proposal, settings, edit }: FormProps) {
  // In a cluster, the name of an image includes its source, and its size is not known yet.
  const isOnHost = proposal.source !== 'kubernetes';
  const include = (name: string, isOn: boolean): void => {
    const others = Object.entries(settings.exclude).filter(([one]) => one !== name);
    edit({ ...settings, exclude: Object.fromEntries(isOn ? others : [...others, [name, NOT_PART_OF_SYSTEM]]) });
  };
  return (
    <Card title={SERVICES.title(proposal)}>
      <Table columns={SERVICES.columns(proposal)}>
        {proposal.services.map(({ name, image }) => {
          const isPart = !(name in settings.exclude);
          const paused = memberOf(settings.paused, name, (all) => edit({ ...settings, paused: all }));
          return (
            <tr key={name}>
              <td>
                <label className="tick med">
                  <input type="checkbox" checked={isPart} onChange={(event) => include(name, event.target.checked)} />
                  {name}
                </label>
              </td>
              <td className="mono s12 anywhere">{image?.name}</td>
              {isOnHost && <td className="t3">{image?.source}</td>}
              <td>
                <label className="tick t2">
                  <input
                    type="checkbox"
                    aria-label={SERVICES.pause(name)}
                    disabled={!isPart}
                    checked={paused.value}
                    onChange={(event) => paused.onChange(event.target.checked)}
                  />
                  {SERVICES.paused}
                </label>
              </td>
              {isOnHost && <td className="num nw">{image?.size != null && formatBytes(image.size)}</td>}
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

function SecretsCard({ proposal, settings }: Omit<FormProps, 'edit'>) {
  return (
    <section className="card" aria-label={SECRETS.title}>
      <div className="body stack s13">
        <p className="t2">
          <b className="semi t1">{SECRETS.title}</b> {SECRETS.found(proposal)}{' '}
          {describeSavedCredentials(proposal, settings)}
        </p>
        {proposal.secrets.length > 0 && (
          <details className="folded">
            <summary>{SECRETS.view}</summary>
            <p className="mono s12 anywhere">{proposal.secrets.map(({ name }) => name).join(', ')}</p>
          </details>
        )}
      </div>
    </section>
  );
}
