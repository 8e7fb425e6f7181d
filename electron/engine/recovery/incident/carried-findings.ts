/** A rebuilt system carries its findings until each is fixed or accepted, although the new site no longer shows them. */
import type { Finding, FindingCode } from '../../../contract/findings.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { applyAcceptances, readAcceptances } from '../../findings/acceptances.ts';
import { createFinding } from '../../findings/create-finding.ts';
import { listPausedJobs, type NewSite, readNewSites, type SiteJournal } from './new-sites.ts';

/** The checks of the new site find these again for as long as they apply. */
const REMEASURED: ReadonlySet<FindingCode> = new Set([
  'prerequisite',
  'unmet-need',
  'outside-store',
  'outside-address',
]);
/** These stay in the old backups, or on the old server. */
const LEFT_BEHIND: ReadonlySet<FindingCode> = new Set(['unrestored-files', 'not-protected']);

/** The id of the item of "Return to normal". */
export const FINDINGS_ITEM = 'differences';

export const itemOfFinding = ({ id }: Finding): string => `finding ${id}`;

export const isAboutItem = ({ code, id }: Finding, item: string): boolean =>
  code === 'not-protected' && id.startsWith(`${item}@`);

interface Rebuild {
  system: string;
  /** The old server, if the incident takes all systems from it. */
  lostServer: string | null;
  /** The target still holds the system, and so presumably everything else. */
  isOccupied: boolean;
  /** It restores the backups that the checks have examined. */
  isOfLatest: boolean;
}

/** Leaves out what was found in the latest backups and rehearsals, because a run has its own restore points and comparison. */
export function selectKnownFindings(
  all: readonly Finding[],
  { system, lostServer, isOccupied, isOfLatest }: Rebuild,
): Finding[] {
  return all
    .filter(({ systems, server }) => systems.includes(system) || server === lostServer)
    .flatMap(({ server, cause: _cause, ...finding }): Finding[] => {
      const { id, code, level, subject } = finding;
      const own = { ...finding, systems: [system] };
      if (code === 'prerequisite' && !isOfLatest && finding.action?.action !== 'add-backup') return [];
      if (!LEFT_BEHIND.has(code)) {
        const isFound = level === 'not-ready' || level === 'at-risk' || level === 'note';
        return isFound && (REMEASURED.has(code) || code === 'excluded') ? [own] : [];
      }
      if (isOccupied) return [];
      if (server === undefined) return [{ ...own, level: 'at-risk' }];
      const text = `Not recovered: ${subject}, which no system protected on ${server}.`;
      return [{ ...own, id: `${id}@${server}`, text, is_shared: true }];
    });
}

/** From now on it is a fact about the new site, which a person can accept, and which no backup job can correct. */
export function toCarried(found: Finding, system: string, at: string): Finding {
  const { prerequisite, ...finding } = found;
  const { code, since } = finding;
  return {
    ...finding,
    // Accepting a changed backup would make it the reference for later ones.
    code: code === 'backup-changed' ? 'backup-test' : code,
    ...(REMEASURED.has(code) && prerequisite !== undefined && { prerequisite }),
    systems: [system],
    since: since ?? at,
    action: null,
    ...(isLasting(found) && { can_accept: true }),
  };
}

/** Data that had no backup is lost, even if the new site backs up what took its place. */
const isLasting = ({ code, level, prerequisite }: Finding): boolean =>
  !REMEASURED.has(code) || (prerequisite === 'backups' && level === 'not-ready');

/** Has today's acceptances. */
export function findingsOfSite(journal: SiteJournal, { system, findings, results, refresh }: NewSite): Finding[] {
  const isDone = (item: string): boolean => results.get(item)?.state === 'done';
  if (findings.length === 0 || isDone(FINDINGS_ITEM)) return [];
  const left = findings.filter((one) => !isDone(itemOfFinding(one)) && (isLasting(one) || refresh?.error !== null));
  return applyAcceptances(left, readAcceptances(journal, system));
}

/** Returns the rebuilds whose findings a person has ended. */
export function listSettledRebuilds(journal: SiteJournal): string[] {
  const settled = readNewSites(journal).filter(({ results }) => results.get(FINDINGS_ITEM)?.state === 'done');
  return settled.map(({ rebuild }) => rebuild);
}

/** @param dataAt The time of the data that a further rebuild has restored. Earlier data did not come from the new site. */
export function listCarriedFindings(journal: SiteJournal, system: string, dataAt = Infinity): Finding[] {
  const site = readNewSites(journal).find((one) => one.system === system);
  if (site === undefined || dataAt < Date.parse(site.opened_at)) return [];
  return findingsOfSite(journal, site).filter(isLasting);
}

/** The old restore points may still pass their tests, but none will have what the new site writes. */
export function findPausedBackups(journal: SiteJournal, system: string): Finding[] {
  const site = readNewSites(journal).find((one) => one.system === system);
  if (site === undefined) return [];
  const names = listPausedJobs(site)
    .filter(({ id, job }) => job.backup !== undefined && site.results.get(id)?.state !== 'done')
    .map(({ job }) => job.name);
  if (names.length === 0) return [];
  const finding = createFinding(system, {
    code: 'backups-paused',
    level: 'at-risk',
    subject: 'Backup jobs',
    text: `New data is not backed up until you release ${joinWithAnd(names)} in the return to normal.`,
    since: site.opened_at,
  });
  return [finding];
}

/** The old restore points may have the only copy of what it is about. */
export const needsOldBackups = ({ code, level }: Finding): boolean =>
  LEFT_BEHIND.has(code) || code === 'backup-differs' || (level === 'not-ready' && !REMEASURED.has(code));
