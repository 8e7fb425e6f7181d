/** Selects the items of the To do list. A setup item returns when it is out of date. */
import type { ContactBook } from '../../../../electron/contract/comms.ts';
import type { HomeView, SystemRow } from '../../../../electron/contract/home.ts';
import { isKitCurrent, needsAttention } from '../../../../electron/contract/kit.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { CHECKLIST } from './texts.ts';
import type { NightlyView } from '../../../../electron/contract/nightly.ts';
import { type Finding, findingsFor, isOpen, isToDo } from '../../../../electron/contract/findings.ts';

export function splitFindings(view: HomeView): { toDo: Finding[]; settled: Finding[] } {
  // The setup item of the first kit already asks for key shares.
  const lacksKit = findKitGap(view) === CHECKLIST.kit.missing;
  const isListed = (finding: Finding): boolean =>
    lacksKit && finding.code === 'key-on-laptop' ? isOpen(finding) : isToDo(finding);
  const findings = findingsFor('status', view.all_findings);
  return { toDo: findings.filter(isListed), settled: findings.filter((finding) => !isListed(finding)) };
}

export function listUnsigned(systems: readonly SystemRow[], rows: readonly RunbookRow[]): SystemRow[] {
  const unsigned = new Set(rows.filter(({ signature }) => signature.state !== 'signed').map(({ id }) => id));
  return systems.filter(({ runbooks }) => runbooks.some((id) => unsigned.has(id)));
}

/** Returns null if the nightly run is scheduled, can work, and reports to someone. */
export function findNightlyGap({
  schedule,
  settings,
  has_webhook,
}: Pick<NightlyView, 'schedule' | 'settings' | 'has_webhook'>): string | null {
  if (schedule === null) return CHECKLIST.nightly.missing;
  const hasRecipient = has_webhook || settings.mail !== '' || settings.prometheus !== '';
  return schedule.warnings[0] ?? (hasRecipient ? null : CHECKLIST.nightly.silent);
}

/** Returns what the key shares, the drive or the printed plan lack, or null if all are current. */
export function findKitGap(view: Pick<HomeView, 'setup' | 'systems' | 'kit_status' | 'plan'>): string | null {
  const { packed = null, imported = null } = view.kit_status ?? {};
  const { setup, systems, plan } = view;
  const gaps: string[] = [];
  if (imported !== null && needsAttention(imported)) gaps.push(imported.summary);
  if (setup.kit_key?.doubt != null) gaps.push(CHECKLIST.kit.doubt(setup.kit_key.doubt));
  if (packed !== null && !isKitCurrent(packed)) gaps.push(packed.summary);
  if (plan?.state === 'outdated') gaps.push(plan.summary);
  if (gaps.length > 0) return gaps.join(' ');
  const isImported = imported?.opened_by != null && systems.every(({ system }) => imported.systems.includes(system));
  if (packed === null && !isImported) return CHECKLIST.kit.missing;
  return plan?.state === 'current' ? null : CHECKLIST.kit.unprinted;
}

export function listWithoutContacts(systems: readonly SystemRow[], books: readonly ContactBook[]): SystemRow[] {
  const usable = books.filter(({ groups }) =>
    groups.some(({ people }) => people.some(({ problem }) => problem === null)),
  );
  const covered = new Set(usable.flatMap(({ runbooks }) => runbooks.map(({ id }) => id)));
  return systems.filter(({ runbooks }) => !runbooks.some((id) => covered.has(id)));
}
