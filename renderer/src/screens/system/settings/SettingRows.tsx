/** What each row of the settings shows, and which form edits it. */
import type { SystemRow } from '../../../../../electron/contract/home.ts';
import { formatLinkSpeed } from '../../../../../electron/contract/link-speed.ts';
import { Prerequisite, PREREQUISITE_LABELS } from '../../../../../electron/contract/prerequisites.ts';
import { dependenciesOf, DEPENDS_ON, findCycleThrough } from '../../../../../electron/contract/recovery-order.ts';
import { splitPaths, type SystemSettings } from '../../../../../electron/contract/system-settings.ts';
import type { SystemView } from '../../../../../electron/contract/system-view.ts';
import { formatDuration } from '../../../../../electron/contract/wording.ts';
import { Flag } from '../../../components/StatusLabels.tsx';
import { systemName } from '../../../wording.ts';
import { AssignForm, LocationsForm } from './BackupForms.tsx';
import { ContactsForm, contactsIn } from './ContactsDialog.tsx';
import { SandboxDialog } from './SandboxDialog.tsx';
import { ListForm, MasterKeyForm, SandboxClusterForm, TextsForm, type TextSetting } from './SettingForms.tsx';
import { type Form, SettingRow } from './SettingRow.tsx';
import { BACKUPS, DEPENDENCIES, EDIT, ROWS, SANDBOX, STANDBY, VALUES } from './texts.ts';

interface Props {
  view: SystemView;
  settings: SystemSettings;
}

/** A system without a system file has these rows too. */
interface BasicProps {
  view: SystemView;
  settings: SystemSettings | null;
}

const warning = (text: string) => <Flag tone="amber">{text}</Flag>;
const editWith = (form: Form, isPossible = true): Record<string, Form> => (isPossible ? { [EDIT.edit]: form } : {});

export function ObjectivesRow({ view: { row, drill_every: every } }: Pick<Props, 'view'>) {
  const { rto_s, rpo_s, transfer } = row;
  const typed = (seconds: number | null): string => (seconds === null ? '' : formatDuration(seconds));
  const speed = transfer?.speed?.source === 'entered' ? formatLinkSpeed(transfer.speed.bits_per_s) : '';
  const fields: TextSetting[] = [
    { name: 'rto', ...EDIT.rto, value: typed(rto_s), required: true },
    { name: 'rpo', ...EDIT.rpo, value: typed(rpo_s), required: true },
    { name: 'drill_every', ...EDIT.every, value: every ?? '' },
    ...(transfer === undefined ? [] : [{ name: 'link_speed', ...EDIT.linkSpeed, value: speed }]),
  ];
  const form: Form = (props) => (
    <TextsForm
      {...props}
      fields={fields}
      toEdit={({ rto, rpo, drill_every, link_speed }) => ({ targets: { rto, rpo }, drill_every, link_speed })}
    />
  );
  const lines = [
    VALUES.objectives(typed(rto_s), typed(rpo_s)),
    every && VALUES.every(every),
    speed && VALUES.speed(speed),
  ];
  return <SettingRow name={ROWS.objectives} lines={lines} forms={editWith(form)} />;
}

export function TargetsRow({ view: { places }, settings }: BasicProps) {
  const all = [...places.flatMap(({ fields }) => fields), ...(settings?.parameters ?? [])];
  const fields = [...new Map(all.map((field) => [field.name, field])).values()];
  const form: Form = (props) => <TextsForm {...props} fields={fields} toEdit={(values) => ({ values })} />;
  const site = places.find(({ name }) => name === settings?.site);
  const lines =
    site === undefined
      ? places.map(({ name, title }) => `${name}: ${title}`)
      : [VALUES.site(site.title, settings?.has_read_only_key === true)];
  const kind = settings?.cluster == null ? ROWS.server : ROWS.cluster;
  return (
    <SettingRow
      name={site === undefined ? ROWS.targets : kind}
      lines={[...lines, VALUES.parameters(settings?.parameters.length ?? 0)]}
      forms={editWith(form, fields.length > 0)}
    />
  );
}

export function BackupsRow({ settings }: Pick<Props, 'settings'>) {
  const { backups } = settings;
  const hasSecond = backups.some(({ or_at }) => or_at !== null);
  const forms: Record<string, Form> = {
    [hasSecond ? BACKUPS.editSecond : BACKUPS.addSecond]: (props) => (
      <LocationsForm {...props} title={BACKUPS.second} settings={settings} field="or_at" />
    ),
    [EDIT.edit]: (props) => <LocationsForm {...props} settings={settings} field="at" />,
  };
  return (
    <SettingRow name={ROWS.backups} lines={backups.map(BACKUPS.located)} forms={backups.length === 0 ? {} : forms} />
  );
}

export function DataRow({ view: { comparisons }, settings }: Props) {
  const { data } = settings;
  const open = data.filter(({ restored_from, is_excluded }) => restored_from === null && !is_excluded);
  const differences = [comparisons.backup, comparisons.rebuild]
    .flatMap((one) => one?.rows ?? [])
    .flatMap((row) => row.difference ?? []);
  const differing = data.find(({ id }) =>
    differences.some((one) => one.data_item === id && one.accepted === undefined),
  );
  const first = differing ?? open[0] ?? data[0];
  if (first === undefined) return null;
  const lines = [
    ...open.map((item) => warning(BACKUPS.restored(item))),
    ...data.filter(({ restored_from }) => restored_from !== null).map(BACKUPS.restored),
  ];
  const form: Form = (props) => (
    <AssignForm {...props} title={BACKUPS.selectTitle} settings={settings} first={first.id} />
  );
  return <SettingRow name={ROWS.data} lines={lines} empty={BACKUPS.allExcluded} forms={{ [BACKUPS.select]: form }} />;
}

export function DataFoldersRow({ view, settings: { data_folders: folders } }: Props) {
  if (folders === undefined) return null;
  const kind = view.row.source === 'server' ? 'serverFolders' : 'dataFolders';
  const fields = [{ name: 'paths', ...EDIT[kind], value: folders.join(', ') }];
  const form: Form = (props) => (
    <TextsForm {...props} fields={fields} toEdit={({ paths = '' }) => ({ data_folders: splitPaths(paths) })} />
  );
  return <SettingRow name={ROWS[kind]} lines={[folders.join(', ')]} forms={editWith(form)} />;
}

export function DependenciesRow({ row, systems }: { row: SystemRow; systems: readonly SystemRow[] }) {
  const { system, depends_on: current } = row;
  const others = systems.filter((one) => one.system !== system);
  const ids = others.map((one) => one.system);
  const dependents = others.filter((one) => one.depends_on.includes(system)).map((one) => systemName(one.system));
  const cycle = findCycleThrough(dependenciesOf([...others, row]), system);
  const lines = [
    current.map(systemName).join(', ') || (dependents.length > 0 && EDIT.none),
    ...current.filter((name) => !ids.includes(name)).map((name) => warning(DEPENDENCIES.unknown(name))),
    cycle && warning(DEPENDENCIES.cycle(cycle)),
    dependents.length > 0 && DEPENDENCIES.dependents(dependents.sort()),
  ];
  const options = [...ids, ...current];
  const form: Form = (props) => (
    <ListForm
      {...props}
      help={DEPENDENCIES.help}
      field="depends_on"
      options={options}
      current={current}
      labelOf={systemName}
    />
  );
  return <SettingRow name={DEPENDS_ON.label} lines={lines} forms={editWith(form, options.length > 0)} />;
}

export function MasterKeyRow({ settings }: Pick<Props, 'settings'>) {
  const { master_key: key } = settings;
  const line = key && ('secret' in key ? <code>{key.secret}</code> : VALUES.notNeeded(key.none));
  const form: Form = (props) => <MasterKeyForm {...props} settings={settings} />;
  return <SettingRow name={ROWS.masterKey} lines={[line]} empty={VALUES.noMasterKey} forms={editWith(form)} />;
}

export function PausedRow({ settings: { services, paused } }: Pick<Props, 'settings'>) {
  const form: Form = (props) => (
    <ListForm {...props} help={EDIT.paused} field="paused" options={services} current={paused} />
  );
  return <SettingRow name={ROWS.paused} lines={[paused.join(', ')]} forms={editWith(form, services.length > 0)} />;
}

export function ReasonRows({ view, settings }: Props) {
  const exclusions = settings.exclusions.map(({ id, title, reason }) => ({ name: id, label: title, value: reason }));
  const exemptions = Prerequisite.options.map((name) => ({
    name,
    label: PREREQUISITE_LABELS[name],
    value: view.not_needed[name] ?? '',
  }));
  // A check can also find that a prerequisite is not needed.
  const unneeded = exemptions.map((one) => {
    const { state, summary } = view.row.prerequisites[one.name];
    return one.value === '' && state === 'not-needed' ? { ...one, value: summary } : one;
  });
  const rowOf = (field: 'exclude' | 'not_needed', fields: TextSetting[], shown = fields) => (
    <SettingRow
      name={ROWS[field]}
      lines={shown.map(({ label, value }) => value && `${label}: ${value}`)}
      forms={editWith((props) => (
        <TextsForm
          {...props}
          help={EDIT[field]}
          other={field === 'exclude' ? EDIT.other : undefined}
          fields={fields}
          toEdit={(reasons) => ({ [field]: reasons })}
        />
      ))}
    />
  );
  return (
    <>
      {exclusions.length > 0 && rowOf('exclude', exclusions)}
      {rowOf('not_needed', exemptions, unneeded)}
    </>
  );
}

export function SandboxRow({ view: { sandbox_server: server = null }, settings: { cluster } }: Props) {
  const form: Form = (props) =>
    cluster === null ? (
      <SandboxDialog {...props} current={server} />
    ) : (
      <SandboxClusterForm {...props} cluster={cluster} />
    );
  return (
    <SettingRow
      name={ROWS.sandbox}
      lines={[cluster?.sandbox ?? server]}
      empty={cluster === null ? SANDBOX.none : EDIT.none}
      forms={editWith(form)}
    />
  );
}

export function StandbyRow({ view: { row } }: Pick<Props, 'view'>) {
  const address = row.standby?.address ?? null;
  const form: Form = (props) => <SandboxDialog {...props} isStandby current={address} />;
  return <SettingRow name={ROWS.standby} lines={[address]} empty={STANDBY.none} forms={editWith(form)} />;
}

export function ContactsRow({ view: { contacts, notify } }: Pick<Props, 'view'>) {
  const people = contactsIn(contacts);
  const form: Form = (props) => <ContactsForm {...props} saved={people} />;
  const lines = [
    ...people.map(({ name, phone, email }) => [name, phone || email].filter(Boolean).join(', ')),
    ...notify,
  ];
  return <SettingRow name={ROWS.contacts} lines={lines} forms={{ [people.length > 0 ? EDIT.edit : EDIT.add]: form }} />;
}
