/** The plan's section for one system. It repeats what the operator needs, so that it can be handed to one person. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { describeKeepers } from '../../../contract/paper-alone.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { joinWithAnd, formatBytes } from '../../../contract/wording.ts';
import { renderPairs, renderTable } from '../../base/document/render-part.ts';
import { describeAddress } from './plan-backups.ts';
import type { PlannedSecret, PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import { renderProcedures } from './render-steps.ts';
import {
  describeDataLoss,
  describeKit,
  describeRecoveryTime,
  formatObjective,
  listKeysOf,
  listKitFiles,
  renderGap,
  renderKey,
  sectionNumber,
  sectionOfSystem,
  titleOf,
} from './shared-parts.ts';
import { describeTransfer } from '../../../contract/transfer-forecast.ts';
import type { SystemRow } from '../../../contract/home.ts';

function describeSizes(row: SystemRow | undefined): [string, string][] {
  const { transfer, disk_space: disk } = row ?? {};
  const pairs: [string, string][] = transfer === undefined ? [] : [['Transfer', describeTransfer(transfer)]];
  if (disk === undefined) return pairs;
  const target = `${disk.is_lower_bound ? 'At least' : 'About'} ${formatBytes(disk.target_bytes)}`;
  return [
    ...pairs,
    ['Free disk space', `${target} on the target, and ${formatBytes(disk.recovery_bytes)} on the laptop`],
  ];
}

function renderSummary({ id, dependsOn, site }: PlannedSystem, facts: PlanFacts): Element {
  const row = facts.rows.get(id);
  return renderPairs([
    ['Production host', site ?? 'Not recorded'],
    ['Depends on', joinWithAnd(dependsOn.map((other) => titleOf(facts, other))) || 'Nothing'],
    ['RTO', `${formatObjective(row?.rto_s)}. Recovery time: ${describeRecoveryTime(row)}`],
    ['RPO', `${formatObjective(row?.rpo_s)}. Data loss: ${describeDataLoss(row)}`],
    ...describeSizes(row),
    ['Recovery kit', describeKit(facts.kit)],
  ]);
}

function renderBackups({ backups, secrets }: PlannedSystem, { laptop }: PlanFacts): Element {
  if (backups.length === 0) return h('p', 'No backup is recorded.');
  const rows = backups.flatMap(({ name, addresses, secret }) =>
    addresses.map((address, index) => [
      index === 0 ? name : `${name}, second location`,
      describeAddress(address, laptop),
      secret === null ? 'None recorded' : (secrets.find((one) => one.name === secret)?.title ?? secret),
    ]),
  );
  return renderTable(['Backup', 'Location', 'Key'], rows);
}

function describeSecret(
  system: string,
  { name, escrowed, kept, hasOutdatedShares }: PlannedSecret,
  facts: PlanFacts,
): string {
  const places = [
    ...escrowed.map((key) => `In the key shares of “${facts.keys.find((one) => one.key === key)?.title ?? key}”.`),
    ...listKitFiles(facts, system, name).map((file) => `In the kit (${file}), encrypted with the snapshot key.`),
    ...(kept.length === 0 ? [] : [`Stored ${describeKeepers(kept)}.`]),
  ];
  const doubt = hasOutdatedShares ? ' Its key shares may no longer decrypt the backups.' : '';
  return `${places.join(' ') || 'No location outside this laptop is recorded.'}${doubt}`;
}

function renderSecrets(system: PlannedSystem, facts: PlanFacts): Element[] {
  const rows = system.secrets.map((secret) => [secret.title, describeSecret(system.id, secret, facts)]);
  return [
    rows.length === 0
      ? h('p', 'Its runbooks name no key or password.')
      : renderTable(['Key or password', 'Location'], rows),
    ...listKeysOf(system, facts).flatMap(renderKey),
  ];
}

export function renderSystem(system: PlannedSystem, facts: PlanFacts, gaps: readonly PlanGap[]): Element {
  const number = sectionOfSystem(facts, system.id);
  const own = gaps.filter(({ systems }) => systems.includes(system.id));
  const titles = system.procedures.map(({ title }) => `“${title}”`);
  const choice = titles.length < 2 ? '' : ` Follow only the procedure that fits the incident: ${titles.join(' or ')}.`;
  return h('section.system', { id: `section-${number}` }, [
    h('h2', `${number}. ${system.title}`),
    renderSummary(system, facts),
    h('h3', 'Backups'),
    renderBackups(system, facts),
    h('h3', 'Keys'),
    ...renderSecrets(system, facts),
    ...(own.length === 0 ? [] : [h('h3', 'Known gaps'), ...own.map(renderGap)]),
    h('p.before', `The steps below need the shell from section ${sectionNumber('prepare')}.${choice}`),
    ...renderProcedures(system.procedures, number),
  ]);
}
