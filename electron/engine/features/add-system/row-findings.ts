/** Lists the findings of the rows of a proposal, with the ways to decide them. No side effects. */
import type { Decision, ProposedFinding } from '../../../contract/add-server.ts';
import {
  describeTls,
  hasLockedBackup,
  hasSearched,
  isTlsSettled,
  uncoveredData,
} from '../../../contract/add-system.ts';
import { describeError } from '../../../contract/errors.ts';
import type { Finding, FindingCode } from '../../../contract/findings.ts';
import { titleOfCheck } from '../../../contract/health-checks.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { createFinding, type FindingDraft } from '../../findings/create-finding.ts';
import { LEVELS } from '../../findings/of-check.ts';
import { findingsOfExclusions } from '../status/exclusions.ts';
import { systemIdOf } from '../system-plan/own-systems.ts';
import { type Details, listIncomplete, type RowContext } from './describe-rows.ts';
import { listOpenNeeds } from './row-links.ts';
import { isSelected, nameOfRow, type Row, type SelectedRow } from './server-rows.ts';
import { describeAddresses } from '../../snapshots/links/describe-need.ts';
import { findUncovered } from '../health-checks/check-findings.ts';
import { listDatabaseNotes } from '../../snapshots/links/outside-findings.ts';

type Undecided = FindingDraft & { title: string; decision: Decision };

function listOfData(row: SelectedRow, details: Details): Undecided[] {
  const { proposal, settings } = details;
  const about = (item: string) => ({ level: 'not-ready', decision: { kind: 'data', row: row.id, item } }) as const;
  const uncovered = hasSearched(proposal) ? uncoveredData(proposal, settings) : [];
  return [
    ...uncovered.map(({ id, type, name, size, choices, warning = '' }): Undecided => {
      const label = `${type} ${name}${size === null ? '' : ` (${formatBytes(size)})`}`;
      if (hasLockedBackup(proposal)) {
        const text = `${label} may be in a backup that is still locked.`;
        return { ...about(id), code: 'not-checked', level: 'not-checked', title: 'backup locked', text };
      }
      const text =
        `${label} ${choices.length === 0 ? 'is in' : 'clearly matches'} none of the backups. ${warning}`.trim();
      return { ...about(id), code: 'backup-missing', title: 'data not backed up', text };
    }),
    ...listIncomplete(row, details).map(({ id, text }): Undecided => ({
      ...about(id),
      code: 'backup-differs',
      title: 'backup differs from production',
      text: `The backup differs from production. ${text}`,
    })),
  ];
}

function listOfRebuild(row: SelectedRow, { proposal, settings }: Details, { rows, links }: RowContext): Undecided[] {
  const needs = listOpenNeeds(row, rows, links).map(({ provider, exclusion, title, ...own }): Undecided => {
    const decision: Decision = { kind: 'need', row: row.id, provider: provider?.id ?? null, exclusion };
    return { code: 'unmet-need', level: 'at-risk', ...own, title: `needs ${title}`, decision };
  });
  const decision: Decision = { kind: 'problem', row: row.id };
  const gaps = row.addition.openGaps().map(({ severity, text, exclusion }): Undecided => ({
    code: 'prerequisite',
    level: LEVELS[severity],
    title: 'incomplete',
    text,
    decision: { ...decision, exclusion },
  }));
  const text = settings.no_tls === '' && needs.length === 0 && !isTlsSettled(proposal) ? describeTls(proposal) : null;
  if (text === null) return [...needs, ...gaps];
  return [...gaps, { code: 'not-checked', level: 'not-checked', prerequisite: 'tls', title: 'TLS', text, decision }];
}

function listNotes({ addition }: SelectedRow, { proposal, settings }: Details, { links }: RowContext): Finding[] {
  const { system } = addition;
  const notes = (code: FindingCode, texts: readonly string[]): Finding[] =>
    texts.map((text) => createFinding(system, { code, level: 'note', text, is_shared: true }));
  const ofExcluded = proposal.data.flatMap(({ id, type, name, warning }) =>
    warning !== undefined && Object.hasOwn(settings.exclude, id) ? `${type} ${name} is excluded. ${warning}` : [],
  );
  const folders = proposal.config_folders.join(', ');
  const ofFolders = `Mounted folders stored as config: ${folders}. A rebuild restores them from the snapshot, not from a backup.`;
  return [
    ...notes('dependency', links.get(system)?.covered.map(({ text }) => text) ?? []),
    ...listDatabaseNotes(system, links.get(system)),
    ...notes('outside-address', describeAddresses(links.get(system)?.outside_addresses)),
    ...notes('prerequisite', addition.notes()),
    ...notes('prerequisite', folders === '' ? [] : [ofFolders]),
    ...notes('prerequisite', ofExcluded),
    ...findingsOfExclusions(system, settings.exclude),
    ...listCheckNotes(addition),
  ];
}

const NO_EVIDENCE: FindingDraft = {
  code: 'not-rehearsed',
  level: 'not-rehearsed',
  subject: 'Health check',
  text: 'No rehearsal can make it Ready, because it has neither a complete baseline of production nor a health check that finds its data. Add a page with an expected text, a query, or a command with an expected output.',
};

function listCheckNotes(addition: SelectedRow['addition']): Finding[] {
  const { system, reading } = addition;
  const checks = addition.clientChecks();
  const text = `These health checks pass on production, and are added: ${checks.map(titleOfCheck).join('; ')}.`;
  const proposed = checks.length === 0 ? [] : [createFinding(system, { code: 'prerequisite', level: 'note', text })];
  const unready = addition.canBecomeReady() ? [] : [createFinding(system, NO_EVIDENCE)];
  const image = addition.findMissingImage();
  if (image !== null)
    unready.push(
      createFinding(system, { ...NO_EVIDENCE, subject: 'Rehearsal', text: `A full rehearsal requires: ${image}` }),
    );
  return [...unready, ...proposed, ...findUncovered(system, reading.deployment, checks)];
}

export function listRowFindings(row: Row, details: Details | null, context: RowContext): ProposedFinding[] {
  const name = nameOfRow(row);
  const create = ({ title, decision, ...draft }: Undecided): ProposedFinding => {
    const identity = JSON.stringify([decision, draft.text]);
    const finding = createFinding(row.addition?.system ?? systemIdOf(name), { ...draft, subject: identity });
    return { ...finding, subject: `${name}: ${title}`, decision };
  };
  if (isSelected(row) && details !== null) {
    const undecided = [...listOfData(row, details), ...listOfRebuild(row, details, context)];
    return [...undecided.map(create), ...listNotes(row, details, context)];
  }
  if (row.failure === undefined) return [];
  const text = describeError(row.failure);
  const decision: Decision = { kind: 'problem', row: row.id };
  return [create({ code: 'refresh-failed', level: 'not-ready', title: 'could not be read', text, decision })];
}

/** A backup is only left over if no selected system has a use for it, and no earlier one restores it. */
export function describeUnusedBackups(selected: readonly Details[], inUse: readonly { at: string }[]): string[] {
  const unused = selected.map(({ proposal, settings }) =>
    proposal.unmatched_backups
      .filter(({ choices }) => !Object.values(settings.covers).some((id) => choices.includes(id)))
      .map(({ title }) => title),
  );
  const titles = unused[0]?.filter((title) => unused.every((own) => own.includes(title))) ?? [];
  return titles
    .filter((title) => !inUse.some(({ at }) => at.endsWith(`/${title}`)))
    .map((title) => `Backup ${title} matches no data of the selected systems.`);
}
