/** Compares what a rebuilt server has besides rows: settings, accounts, locales and schema objects. No side effects. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { capitalize, countOf } from '../../../contract/wording.ts';
import type { MeasuredObject, MeasuredSetting } from '../../backups/core/measured-content.ts';
import { engineOf } from '../../databases/registry.ts';
import type { Occasion } from '../occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import { judgeAbsence, latestRestoredOrder } from './judge-missing.ts';
import type { MeasuredServer } from './measured.ts';
import type { DatabasePair } from './timeline.ts';
import { LOST, rowOf, type LossVerdict } from './loss-verdict.ts';

const NO_ACCESS = 'The administrator could not log in locally, so they were not read.';
const STAND_IN_LOCALE: LossVerdict = {
  is: 'undecided',
  reason: "The rehearsal's stand-in server has only this laptop's locales.",
};

function cellsOf(item: string, production: string, found: string): Cells {
  return { part: 'databases', item, production, found };
}

/** A server outside a container is installed from a package, and a rehearsal replaces it with one from this laptop. */
const usesPackages = ({ deployment }: Occasion): boolean => deployment.runtime.kind === 'systemd';

function describeSetting(setting: MeasuredSetting | undefined, hidden: string): string {
  if (setting === undefined) return 'Not set';
  return setting.is_digest ? hidden : setting.value;
}

export function compareSettings(wanted: MeasuredServer, found: MeasuredServer, occasion: Occasion): ComparisonRow[] {
  const title = `Settings of ${wanted.name}`;
  const { measuring } = engineOf(wanted.engine);
  if (wanted.settings === null || found.settings === null || measuring.kind !== 'server')
    return [notCompared(cellsOf(title, 'Unknown', 'Unknown'), NO_ACCESS)];
  const values = new Map(found.settings.map((setting) => [setting.name, setting]));
  const changed = wanted.settings.filter(({ name, value }) => values.get(name)?.value !== value);
  const lost = changed.filter((setting) => measuring.isRestored(setting, usesPackages(occasion)));
  if (lost.length > 0)
    return lost.map((setting) => {
      const other = values.get(setting.name);
      const item = `Setting ${setting.name} of ${wanted.name}`;
      const cells = cellsOf(item, describeSetting(setting, 'Set'), describeSetting(other, 'Another value'));
      const identity = [wanted.item, 'setting', setting.name, cells.production, cells.found];
      return different(cells, { identity, effect: 'at-risk' });
    });
  const total = wanted.settings.length;
  const cells = cellsOf(title, countOf(total, 'setting', 'settings'), `${total - changed.length} equal`);
  if (changed.length === 0) return total === 0 ? [] : [matching(cells)];
  return [expected(cells, `a rebuild leaves out or adapts ${changed.map(({ name }) => name).join(', ')}`)];
}

/** An account that was tied to the address of a replaced server only works with the new one. */
function moveAccount(account: string, { addresses }: Occasion): string {
  return account.replace(/(?<=@)[^@/]+(?=(?:\/[\d.]+)?$)/u, (host) => addresses.get(host) ?? host);
}

export function compareAccounts(wanted: MeasuredServer, found: MeasuredServer, occasion: Occasion): ComparisonRow[] {
  const title = `Accounts of ${wanted.name}`;
  if (wanted.accounts === null || found.accounts === null)
    return [notCompared(cellsOf(title, 'Unknown', 'Unknown'), NO_ACCESS)];
  const present = new Set(found.accounts);
  const missing = wanted.accounts.map((name) => moveAccount(name, occasion)).filter((name) => !present.has(name));
  const amount = countOf(wanted.accounts.length, 'account', 'accounts');
  if (missing.length === 0 && wanted.accounts.length > 0) return [matching(cellsOf(title, amount, amount))];
  return missing.map((name) => {
    const cells = cellsOf(`Account ${name} of ${wanted.name}`, 'Present', 'Missing');
    return different(cells, { identity: [wanted.item, 'account', name], effect: 'at-risk' });
  });
}

/** The C library treats en_US.UTF-8 and en_US.utf8 as one locale. */
const normalizeLocale = (locale: string): string => locale.toLowerCase().replaceAll('utf-8', 'utf8');

export function compareLocale({ wanted, found, occasion }: DatabasePair): ComparisonRow[] {
  if (wanted.locale === undefined || found.locale === undefined) return [];
  if (normalizeLocale(wanted.locale) === normalizeLocale(found.locale)) return [];
  const isStandIn = occasion.subject === 'rehearsal' && usesPackages(occasion);
  const verdict = isStandIn ? STAND_IN_LOCALE : LOST;
  const cells = cellsOf(`Locale of ${wanted.name}`, wanted.locale, found.locale);
  return [rowOf(cells, verdict, { identity: [wanted.item, 'locale', wanted.locale, found.locale], effect: 'at-risk' })];
}

const idOf = ({ kind, name }: MeasuredObject): string => `${kind} ${name}`;

export function compareObjects({ wanted, found, timeline }: DatabasePair): ComparisonRow[] {
  if (wanted.objects === undefined || found.objects === undefined) {
    const cells = cellsOf(`Schema objects in ${wanted.name}`, 'Unknown', 'Unknown');
    return [notCompared(cells, 'There are more views, routines, triggers and indexes than a baseline can hold.')];
  }
  // The rebuilt application starts a new row history with its first update.
  const isRestored = ({ kind, created_by: since = 0 }: MeasuredObject): boolean =>
    kind !== 'row history' || since < (found.period?.endedMs ?? Infinity) + 1000;
  const present = new Set(found.objects.filter(isRestored).map(idOf));
  const known = new Set(wanted.objects.map(idOf));
  const surplusKinds = new Set(found.objects.filter((object) => !known.has(idOf(object))).map(({ kind }) => kind));
  const before = new Map(timeline.before?.objects?.map((object) => [idOf(object), object]));
  const restoredOrder = latestRestoredOrder(wanted, found);
  // A missing table has a row of its own, which stands for its indexes and triggers.
  const comparable = wanted.objects.filter(({ table }) => table === undefined || found.byName.has(table));
  return comparable
    .filter((object) => !present.has(idOf(object)))
    .map((missing) => {
      const id = idOf(missing);
      const mayBeRenamed = !['extension', 'row history'].includes(missing.kind) && surplusKinds.has(missing.kind);
      const verdict = judgeAbsence({ missing, earlier: before.get(id), mayBeRenamed, restoredOrder }, timeline);
      const option = verdict.is === 'lost' ? engineOf(wanted.engine).measuring.dumpOptions?.[missing.kind] : undefined;
      const absence = option === undefined ? 'Missing' : `Missing: a dump only has it with ${option}`;
      const title = missing.kind === 'row history' ? `Row history of ${missing.name}` : capitalize(id);
      const cells = cellsOf(`${title} in ${wanted.name}`, 'Present', absence);
      return rowOf(cells, verdict, { identity: [wanted.item, id], effect: 'at-risk', data_item: wanted.item });
    });
}
