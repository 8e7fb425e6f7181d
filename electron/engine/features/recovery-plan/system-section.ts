/** The plan's section for one system. It refers to the overview instead of repeating it. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { describeKeepers } from '../../../contract/paper-alone.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { joinWithAnd, formatBytes } from '../../../contract/wording.ts';
import { renderPairs, renderTable } from '../../base/document/render-part.ts';
import { followRunbook, type PrintedProcedure } from '../printed-steps/printed-step.ts';
import { describeAddress } from './plan-backups.ts';
import type { PlannedSecret, PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import { procedureNumber, renderProcedure } from './render-steps.ts';
import {
  isBackupInKit,
  lastSectionNumber,
  listKitFiles,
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

function describeGaps(system: string, gaps: readonly PlanGap[]): [string, string][] {
  const numbers = gaps.flatMap(({ systems }, index) => (systems.includes(system) ? String(index + 1) : []));
  return numbers.length === 0
    ? []
    : [['Known gaps', `No. ${joinWithAnd(numbers)} in section ${sectionNumber('gaps')}`]];
}

const IN_KIT = `In the kit, as of the day on which it was packed. Section ${sectionNumber('prepare')} says how to decrypt it.`;

function renderBackups({ id, backups, secrets }: PlannedSystem, facts: PlanFacts): Element {
  if (backups.length === 0) return h('p', 'No backup is recorded.');
  const rows = backups.flatMap(({ name, addresses, secret }) => {
    const locations = addresses.map((address) => describeAddress(address, facts.laptop));
    if (isBackupInKit(facts, id, name)) locations.push(IN_KIT);
    const key = secret === null ? 'None recorded' : (secrets.find((one) => one.name === secret)?.title ?? secret);
    return locations.map((location, index) => [index === 0 ? name : `${name}, other location`, location, key]);
  });
  return renderTable(['Backup', 'Location', 'Key'], rows);
}

function describeSecret(
  system: string,
  { name, escrowed, kept, hasOutdatedShares }: PlannedSecret,
  facts: PlanFacts,
): string {
  const places = [
    ...escrowed.map(
      (key) =>
        `In the key shares of “${facts.keys.find((one) => one.key === key)?.title ?? key}” (section ${sectionNumber('keys')}).`,
    ),
    ...listKitFiles(facts, system, name).map((file) => `In the kit (${file}), encrypted with the snapshot key.`),
    ...(kept.length === 0 ? [] : [`Stored ${describeKeepers(kept)}.`]),
  ];
  const doubt = hasOutdatedShares ? ' Its key shares may no longer decrypt the backups.' : '';
  return `${places.join(' ') || 'No location outside this laptop is recorded.'}${doubt}`;
}

function renderSecrets({ id, secrets }: PlannedSystem, facts: PlanFacts): Element {
  if (secrets.length === 0) return h('p', 'Its runbooks name no key or password.');
  const rows = secrets.map((secret) => [secret.title, describeSecret(id, secret, facts)]);
  return renderTable(['Key or password', 'Location'], rows);
}

function isCalled({ runbook }: PrintedProcedure, { systems }: PlanFacts): boolean {
  const stages = systems.flatMap(({ procedures }) => procedures).flatMap((procedure) => procedure.stages);
  const paragraphs = stages.flatMap(({ steps }) => steps).flatMap(({ text }) => text);
  return paragraphs.some((paragraph) => paragraph.startsWith(followRunbook(runbook)));
}

function describeNext(procedure: PrintedProcedure, system: PlannedSystem, facts: PlanFacts): string {
  const next = facts.systems[facts.systems.indexOf(system) + 1];
  return [
    procedure !== system.procedures.at(-1) && 'The next procedure is not a continuation of this one.',
    isCalled(procedure, facts) && 'If another procedure sent you here, return to it.',
    next !== undefined && `The next system is ${next.title}, in section ${sectionOfSystem(facts, next.id)}.`,
    `When all systems work, clean up with section ${lastSectionNumber(facts)}.`,
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

function describeStart({ id, dependsOn, procedures }: PlannedSystem, facts: PlanFacts): string {
  const number = sectionOfSystem(facts, id);
  const titles = procedures.map(({ title }, index) => `${procedureNumber(number, index)} “${title}”`);
  const needed = joinWithAnd(dependsOn.map((other) => titleOf(facts, other)));
  return [
    `The steps below need the shell from section ${sectionNumber('prepare')}.`,
    ...(needed === '' ? [] : [`${needed} must be working first.`]),
    ...(titles.length < 2 ? [] : [`Follow only the procedure that fits the incident: ${titles.join(' or ')}.`]),
  ].join(' ');
}

export function renderSystem(system: PlannedSystem, facts: PlanFacts, gaps: readonly PlanGap[]): Element {
  const number = sectionOfSystem(facts, system.id);
  return h('section.system', { id: `section-${number}` }, [
    h('h2', `${number}. ${system.title}`),
    renderPairs([...describeSizes(facts.rows.get(system.id)), ...describeGaps(system.id, gaps)]),
    renderBackups(system, facts),
    renderSecrets(system, facts),
    h('p.before', describeStart(system, facts)),
    ...system.procedures.flatMap((procedure, index) =>
      renderProcedure(procedure, procedureNumber(number, index), describeNext(procedure, system, facts)),
    ),
  ]);
}
