/** Shows an item of the list "Return to normal", and carries it out or marks it as done. */
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { useState, use } from 'react';
import type { IncidentSummary } from '../../../../electron/contract/incident-summary.ts';
import {
  describeReboot,
  listBackupJobs,
  type NormalItem,
  type ReturnToNormal,
} from '../../../../electron/contract/return-to-normal.ts';
import { describeFailback, describeSeeding } from '../../../../electron/contract/failover.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { CONTROLS, FORM } from '../../components/texts.ts';
import { useCall, useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { RunComparison } from '../comparison/RunComparison.tsx';
import { DnsCommands, DnsRecords } from '../run/rebuild/Handover.tsx';
import { NORMAL } from './texts.ts';
import { MOVE_CAUTION } from '../../../../electron/contract/image-server.ts';
import { describeFinding, keyOf, nameOwners } from '../../../../electron/contract/findings.ts';
import { HomeContext } from '../../app/home-context.ts';
import { describeServerKeys } from '../../../../electron/contract/server-key.ts';
import { SecretTables } from '../run/rebuild/StolenSecrets.tsx';

export interface NormalListProps {
  list: ReturnToNormal;
  summary: IncidentSummary;
  /** The last run of each system. */
  runs: readonly RunView[];
}

interface ItemProps extends NormalListProps {
  item: NormalItem;
  onClose(): void;
}

function KeysToInstall({ systems }: { systems: readonly string[] }) {
  const rows = use(HomeContext)?.systems ?? [];
  const servers = systems.filter((name) => rows.some(({ system, source }) => system === name && source === 'server'));
  return (
    <>
      <p>{NORMAL.installsKeys(systems)}</p>
      {servers.length > 0 && <Notice tone="amber">{describeServerKeys(servers)}</Notice>}
    </>
  );
}

function cautionOf({ kind, job, pair }: NormalItem): string | undefined {
  if (pair !== undefined && kind === 'standby') return describeSeeding(pair);
  if (pair !== undefined && kind === 'failback') return describeFailback(pair);
  return job?.caution;
}

function Details({ item, summary, runs }: ItemProps) {
  const { kind, state, detail, job, dns, needs_key: keys = [] } = item;
  const caution = cautionOf(item);
  const rotation = kind === 'rotation' ? summary.incident?.rotation : undefined;
  if (kind === 'differences')
    return (
      <>
        <ul className="bullets stack tight anywhere">
          {item.findings?.map((finding) => (
            <li key={keyOf(finding)}>
              {nameOwners(finding)}: {describeFinding(finding)}
            </li>
          ))}
        </ul>
        {runs.map((view) => (
          <RunComparison key={view.id} view={view} name={systemName(view.system)} />
        ))}
      </>
    );
  return (
    <>
      {(caution === undefined || state !== 'open') && <p className="anywhere">{detail}</p>}
      {caution !== undefined && state !== 'done' && <Notice tone="amber">{caution}</Notice>}
      {job !== undefined && (
        <details className="folded">
          <summary>{NORMAL.command(job.site)}</summary>
          <div className="cmd" translate="no" tabIndex={0}>
            {job.release}
          </div>
        </details>
      )}
      {dns !== undefined && dns.length > 0 && (
        <DnsRecords dns={dns} isPending={state !== 'done' && item.is_switched !== true} />
      )}
      <DnsCommands dns_commands={item.dns_commands} />
      {keys.length > 0 && state !== 'done' && <KeysToInstall systems={keys} />}
      {rotation !== undefined && <SecretTables rotation={rotation} />}
    </>
  );
}

const isWide = ({ kind }: NormalItem): boolean =>
  ['differences', 'dns', 'rotation', 'images', 'backup', 'refresh'].includes(kind);

const KINDS_WITH_ACTION = ['dns', 'job', 'images', 'refresh', 'reboot', 'standby', 'failback'] as const;

type ItemAction = (typeof KINDS_WITH_ACTION)[number] | 'back-up' | 'verify' | 'confirm';

function firstActionOf(kind: NormalItem['kind'], backupJobs: readonly NormalItem[]): ItemAction {
  if (kind === 'backup')
    return backupJobs.length > 0 && backupJobs.every(({ state }) => state === 'done') ? 'back-up' : 'verify';
  return KINDS_WITH_ACTION.find((one) => one === kind) ?? 'confirm';
}

function OpenItemDialog(props: ItemProps) {
  const { list, runs, item, onClose } = props;
  const { id, kind, title, server = '' } = item;
  const [system = ''] = item.systems;
  const backupJobs = listBackupJobs(list);
  const [action, setAction] = useState(() => firstActionOf(kind, backupJobs));
  const task = useTask('normal');
  const [reason, setReason] = useState('');
  const [registry, setRegistry] = useState('');
  const [discardsUnlogged, setDiscardsUnlogged] = useState(false);
  const [by, setName] = useYourName(runs.at(-1)?.operator?.name);
  const request = { incident: list.incident, by };
  const calls = {
    dns: useCall('normal.verify-dns', { incident: list.incident }, onClose),
    job: useCall('normal.release', { ...request, item: id }, onClose),
    images: useCall('normal.move-images', { ...request, registry: registry.trim() }, onClose),
    refresh: useCall('normal.refresh', request, onClose),
    reboot: useCall('normal.reboot', { ...request, server }, onClose),
    standby: useCall('normal.seed-standby', { ...request, system }, onClose),
    failback: useCall('normal.fail-back', { ...request, system, discard_unlogged: discardsUnlogged }, onClose),
    'back-up': useCall('normal.back-up', request, onClose),
    verify: useCall('normal.verify', { incident: list.incident }, onClose),
    confirm: useCall('normal.confirm', { ...request, item: id, reason }, onClose),
  };
  const submit = calls[action];
  const followsGit = action === 'job' && item.job?.git !== undefined;
  const git = useQuery('normal.compare-git', followsGit ? { incident: list.incident, item: id } : null);
  const isAskingGit = followsGit && git.result === null && git.error === null;
  const manually = (
    <>
      <Button look="quiet" disabled={submit.busy} onPress={() => setAction('confirm')}>
        {NORMAL.manually}
      </Button>
      {action === 'back-up' && (
        <Button look="quiet" disabled={submit.busy} onPress={() => setAction('verify')}>
          {NORMAL.verifyOnly}
        </Button>
      )}
    </>
  );
  return (
    <FormDialog
      id={`${action} ${id}`}
      title={title}
      wide={isWide(item)}
      label={submit.busy ? NORMAL[action].busy : NORMAL[action].label}
      missing={firstMissing(
        [action !== 'confirm' || reason, FORM.needReason],
        [action !== 'job' || item.job?.hold === undefined, NORMAL.needDecision],
        [!isAskingGit, NORMAL.needGit],
        [action !== 'images' || registry, NORMAL.needRegistry],
        [by, FORM.needName],
      )}
      submit={submit}
      escape={submit.busy ? CONTROLS.escapeContinues : CONTROLS.escapeCancels}
      more={action !== 'confirm' && manually}
      onClose={onClose}
    >
      <Details {...props} />
      {followsGit && (
        <div className="stack tight anywhere" role="status">
          {isAskingGit && <Notice tone="grey">{NORMAL.askingGit}</Notice>}
          {git.error !== null && <Notice tone="amber">{NORMAL.gitFailed}</Notice>}
          {git.result?.comparisons.map(({ state, text }) => (
            <Notice key={text} tone={state === 'same' ? 'green' : 'amber'}>
              {text}
            </Notice>
          ))}
        </div>
      )}
      {action === 'back-up' &&
        backupJobs.map(({ id: job, job: about }) => (
          <Notice key={job} tone="amber">
            <b className="med">{about?.name}.</b> {about?.caution}
          </Notice>
        ))}
      {submit.busy && <TaskCard task={task} />}
      {action === 'reboot' && <Notice tone="amber">{describeReboot(server)}</Notice>}
      {action === 'images' && <Notice tone="amber">{MOVE_CAUTION}</Notice>}
      {action === 'images' && (
        <TextField mono autoFocus required {...NORMAL.registry} value={registry} onChange={setRegistry} />
      )}
      {action === 'confirm' && (
        <TextField
          {...NORMAL.reason}
          autoFocus={action !== firstActionOf(kind, backupJobs)}
          value={reason}
          onChange={setReason}
        />
      )}
      <NameField value={by} onChange={setName} />
      {action === 'failback' && (submit.error?.reason === 'unlogged-rows' || discardsUnlogged) && (
        <CheckField label={NORMAL.discardUnlogged} value={discardsUnlogged} onChange={setDiscardsUnlogged} />
      )}
    </FormDialog>
  );
}

export function NormalItemDialog(props: ItemProps) {
  const { item, onClose } = props;
  if (item.state !== 'done') return <OpenItemDialog {...props} />;
  const close = <PrimaryButton id={`close ${item.id}`} label={NORMAL.close} onPress={onClose} />;
  return (
    <DialogBox title={item.title} wide={isWide(item)} actions={close} onClose={onClose}>
      <div className="stack loose">
        <Details {...props} />
      </div>
    </DialogBox>
  );
}
