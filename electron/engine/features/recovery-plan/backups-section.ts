/** The plan's section on where the backups and their keys are, and how much a recovery transfers. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { describeKeepers } from '../../../contract/paper-alone.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { renderTable } from '../../base/document/render-part.ts';
import { describeAddress } from './plan-backups.ts';
import type { PlannedSecret, PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import { isBackupInKit, listKitFiles, sectionNumber } from './shared-parts.ts';
import { describeTransfer } from '../../../contract/transfer-forecast.ts';

function describeSizes({ id }: PlannedSystem, { rows }: PlanFacts): string[][] {
  const { transfer, disk_space: disk } = rows.get(id) ?? {};
  if (transfer === undefined && disk === undefined) return [];
  const space =
    disk &&
    `${disk.is_lower_bound ? 'At least' : 'About'} ${formatBytes(disk.target_bytes)} on the target, and ${formatBytes(disk.recovery_bytes)} on the laptop`;
  return [[transfer === undefined ? 'Not measured' : describeTransfer(transfer), space ?? 'Not measured']];
}

const describeImport = ({ snapshotBytes: bytes }: PlanFacts): string[] =>
  bytes === 0 ? [] : [`Importing the kit takes a further ${formatBytes(bytes)} on another laptop.`];

function describeBackups({ id, backups, secrets }: PlannedSystem, facts: PlanFacts): string[][] {
  return backups.flatMap(({ name, addresses, secret }) => {
    const locations = addresses.map((address) => describeAddress(address, facts.laptop));
    if (isBackupInKit(facts, id, name)) locations.push('In the kit, as of the day on which it was packed');
    const key = secret === null ? 'None recorded' : (secrets.find((one) => one.name === secret)?.title ?? secret);
    return locations.map((location) => [name, location, key]);
  });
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

export function renderBackups(facts: PlanFacts): Element[] {
  // Systems with the same cells share a row.
  const table = (
    head: readonly string[],
    rowsOf: (system: PlannedSystem, facts: PlanFacts) => string[][],
  ): Element[] => {
    const all = facts.systems.flatMap((system) =>
      rowsOf(system, facts).map((cells) => ({ cells, title: system.title })),
    );
    const groups = [...Map.groupBy(all, ({ cells }) => JSON.stringify(cells)).values()];
    const rows = groups.map((same) => [same.map(({ title }) => title).join(', '), ...(same[0]?.cells ?? [])]);
    return rows.length === 0 ? [] : [renderTable(['System', ...head], rows)];
  };
  const backups = table(['Backup', 'Location', 'Key'], describeBackups);
  return [
    ...(backups.length === 0 ? [h('p', 'No backup is recorded.')] : backups),
    ...facts.jumpHosts.map((text) => h('p', text)),
    ...table(['Key or password', 'Location'], ({ id, secrets }) =>
      secrets.map((secret) => [secret.title, describeSecret(id, secret, facts)]),
    ),
    ...table(['Transfer', 'Free disk space'], describeSizes),
    ...describeImport(facts).map((text) => h('p', text)),
  ];
}
