/** Prints what the scan found, and the settings with the numbers that change them. */
import {
  type AddSettings,
  choiceOf,
  describeCertificate,
  describeCopy,
  describeFindings,
  describeSavedCredentials,
  describeUncovered,
  describeTls,
  isTlsSettled,
  neededData,
  type ProposedData,
  type SystemProposal,
  WITHOUT_MASTER_KEY,
  describeWithoutSandbox,
  providerSnapshotOf,
  withUsedSnapshots,
} from '../../contract/add-system.ts';
import { formatBytes, formatUtcDateTime } from '../../contract/wording.ts';
import type { Terminal } from '../terminal.ts';
import { describeLogin, describeProviderSnapshot } from '../../contract/outside-server.ts';
import { describeCheck, isSameCheck } from '../../contract/check-settings.ts';
import { describeFreeSpace } from '../../contract/disk-space.ts';
import { describeTemplate } from './ask-template.ts';

const SETTING_LABELS = [
  'Services',
  'Data',
  'Master key',
  'TLS',
  'Health check',
  'Paused',
  'RTO and RPO',
  'Depends on',
  'Output folder',
  'Sandbox',
  'Template',
] as const;
export type SettingLabel = (typeof SETTING_LABELS)[number];

export function settingLabelsOf({ source, other_systems: others, settings, template }: SystemProposal): SettingLabel[] {
  const isHidden = (label: SettingLabel): boolean =>
    (label === 'Template' && template === undefined) ||
    (label === 'Sandbox' && source !== 'kubernetes') ||
    (label === 'Depends on' && others.length + settings.depends_on.length === 0);
  return SETTING_LABELS.filter((label) => !isHidden(label));
}

export const labelOfData = ({ type, name, size }: ProposedData): string =>
  `${type} ${name}${size === null ? '' : ` (${formatBytes(size)})`}`;

function describeData(
  terminal: Terminal,
  item: ProposedData,
  proposal: SystemProposal,
  settings: AddSettings,
): string[] {
  const choice = choiceOf(item, settings);
  const reason = settings.exclude[item.id];
  const label = labelOfData(item);
  const good = terminal.paint('green', '✓');
  if (item.restored_from !== null) return [`${good} ${label}: backup ${item.restored_from}`];
  if (choice !== undefined)
    return [
      `${choice.is_match && choice.is_unverified !== true ? good : terminal.paint('amber', '?')} ${label}: ${choice.title}`,
      `    The backup of ${formatUtcDateTime(choice.made_at)} ${choice.evidence}.`,
    ];
  const snapshot = providerSnapshotOf(item, settings);
  if (snapshot !== undefined)
    return [
      `${terminal.paint('amber', '?')} ${label}: snapshot ${snapshot}`,
      `    ${describeProviderSnapshot(snapshot)}`,
    ];
  if (reason !== undefined) return [`- ${label}: excluded (${reason})`];
  const doubtful = item.choices.slice(0, 3).map(({ title, evidence }) => `    Not selected: ${title} ${evidence}.`);
  const hint = item.choices.length > 0 ? [`    To select one, use --backup-for ${item.id}=PATH.`] : [];
  if (item.server !== undefined)
    hint.push(`    For its provider's snapshot, use --backup-for ${item.name}=snapshot:NAME.`);
  return [terminal.paint('red', `✕ ${label}: ${describeUncovered(proposal)}`), ...doubtful, ...hint];
}

function describeMasterKey(key: AddSettings['master_key']): string[] {
  if (key === null) return ['None found', WITHOUT_MASTER_KEY];
  return ['none' in key ? `Not needed (${key.none})` : key.secret];
}

function listTlsLines(terminal: Terminal, proposal: SystemProposal, { no_tls: reason }: AddSettings): string[] {
  if (reason !== '') return [`Not needed (${reason})`];
  const problem = describeTls(proposal);
  if (problem === null) return proposal.certificates.map(describeCertificate);
  return [isTlsSettled(proposal) ? problem : terminal.paint('amber', problem)];
}

function describeSettings(
  terminal: Terminal,
  proposal: SystemProposal,
  settings: AddSettings,
): Record<SettingLabel, string[]> {
  const { services } = proposal;
  const { master_key: key, exclude } = settings;
  const width = Math.max(...services.map(({ name }) => name.length));
  const open = (words: string): string => terminal.paint('amber', words);
  return {
    Services: services.map(({ name, role, image }) => {
      const facts = image?.size == null ? '' : ` (${image.source}, ${formatBytes(image.size)})`;
      const about = image === null ? role : `${image.name}${facts}`;
      return `${name.padEnd(width)}  ${name in exclude ? 'excluded' : about}`;
    }),
    Data: neededData(proposal, settings).flatMap((item) => describeData(terminal, item, proposal, settings)),
    'Master key': describeMasterKey(key),
    TLS: listTlsLines(terminal, proposal, settings),
    'Health check': listCheckLines(proposal, settings),
    Paused:
      settings.paused.length === 0
        ? []
        : [`${settings.paused.join(', ')} (stopped after a rebuild until you release them)`],
    'RTO and RPO': [`${settings.rto} recovery time objective, ${settings.rpo} recovery point objective`],
    'Depends on': [settings.depends_on.join(', ') || 'No other system'],
    'Output folder': [settings.into],
    Template: describeTemplate(terminal, proposal, settings),
    Sandbox:
      settings.sandbox === ''
        ? [open('None'), describeWithoutSandbox(proposal, settings)]
        : [`Context ${settings.sandbox}, with the images from ${settings.sandbox_registry || 'this laptop'}`],
  };
}

export const describeUnusable = (backups: SystemProposal['backups']): string[] =>
  backups.flatMap(({ name, problem }) => (problem === null ? [] : `Backup ${name} cannot be used. ${problem}`));

/** @param prefix With --all, an option starts with the system and a slash. */
export function describeLogins(proposal: SystemProposal, settings: AddSettings, prefix = ''): string[] {
  return neededData(proposal, settings).flatMap(({ id, name, server }) => {
    const login =
      server === undefined || id in settings.exclude
        ? null
        : describeLogin(server, withUsedSnapshots(proposal, settings));
    return login === null
      ? []
      : `Database ${name}: ${login} To change that, use --database-login ${prefix}${name}=LOGIN with a database user or ssh://USER@HOST.`;
  });
}

export function printProposal(terminal: Terminal, proposal: SystemProposal, settings: AddSettings): void {
  const { headline, detail } = describeFindings(proposal, settings);
  terminal.line('', terminal.paint('bold', headline), detail, '');
  const described = describeSettings(terminal, proposal, settings);
  for (const [index, label] of settingLabelsOf(proposal).entries()) {
    const [first = 'None', ...rest] = described[label];
    const shown = label === 'Services' && proposal.source === 'kubernetes' ? 'Workloads' : label;
    terminal.line(
      `${String(index + 1).padEnd(3)}${shown.padEnd(15)}${first}`,
      ...rest.map((line) => `${' '.repeat(18)}${line}`),
    );
  }
  const problems = [...describeUnusable(proposal.backups), ...describeLogins(proposal, settings)];
  for (const problem of problems) terminal.line('', terminal.paint('amber', problem));
  const { amount, what, bytes } = describeCopy(proposal, settings);
  terminal.line(
    '',
    `${amount} will be copied to this laptop (${describeFreeSpace(proposal.free_bytes, bytes)}): ${what}.`,
    'Config files and secrets are encrypted. The backups stay where they are.',
    ...[describeSavedCredentials(proposal, settings) ?? []].flat(),
  );
}

function listCheckLines(proposal: SystemProposal, settings: AddSettings): string[] {
  const { health_note: note, settings: proposed, client_checks: fromClient = [] } = proposal;
  const selected = fromClient.filter((title) => settings.without_checks?.includes(title) !== true);
  const lines = selected.map((title) => `${title} (from a client)`);
  if (settings.check === 'none' && lines.length > 0) return lines;
  return [describeCheck(settings), ...(isSameCheck(settings, proposed) ? [note] : []), ...lines];
}
