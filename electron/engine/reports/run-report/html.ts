/** Lays out a run report or incident report as a page, with the report data embedded for verification. */
import { sheetHeader } from '../../base/document/sheet.ts';
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { IncidentSummary } from '../../../contract/incident-summary.ts';
import type { Report } from '../../../contract/report.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderPart } from '../../base/document/render-part.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { afterActionPages } from './after-action/pages.ts';
import { hasRunbook, afterActionTitle, isTabletopReport } from './after-action/tabletop-report.ts';
import { firstPage } from './first-page.ts';
import { incidentPage } from './incident-page.ts';
import { incidentAnnex } from './incident-annex.ts';
import { reportParts } from './parts.ts';
import { signerTitle } from './trust-parts.ts';

export function reportPaper(report: Report): Paper {
  const { identity, approval } = report;
  const isTabletop = isTabletopReport(report);
  return {
    title: `${isTabletop ? afterActionTitle(report) : runTitle(report)}, run ${identity.run}`,
    logTitle: `Report of run ${identity.run}, revision ${approval.revision.number}`,
    ...(isTabletop ? afterActionPages(report) : runPages(report)),
    signers: signersOf(report),
    source: describeSource(report),
    reportData: toCanonicalJson(report),
  };
}

/** An incident without a run has only the pages about the incident, and no personal signatures. */
export function unstartedIncidentPaper(outage: IncidentSummary): Paper {
  return { title: incidentTitle(outage), ...incidentPages(outage, null, []) };
}

const incidentTitle = ({ incident }: IncidentSummary): string => `Incident report: ${incident?.title ?? ''}`;

const runTitle = ({ outage, identity }: Report): string =>
  outage?.incident === undefined ? identity.title : incidentTitle(outage);

type Pages = Pick<Paper, 'body' | 'appendix' | 'classes'>;

function runPages(report: Report): Pages {
  const parts = reportParts(report).flatMap(renderPart);
  if (report.outage === undefined) return { body: firstPage(report), appendix: parts };
  return incidentPages(report.outage, report.identity.run, [h('div.page', [annexHeader(report), ...parts])]);
}

const annexHeader = ({ identity }: Report): Element => sheetHeader(`Annex: ${identity.title}`, `Run ${identity.run}`);

function incidentPages(outage: IncidentSummary, run: string | null, runPart: Element[]): Pages {
  return { ...incidentPage(outage), appendix: [...incidentAnnex(outage, run).flatMap(renderPart), ...runPart] };
}

function signersOf({ approval, people, identity }: Report): NonNullable<Paper['signers']> {
  // Small teams may have no witness or compliance officer, and blank lines would look like missing signatures.
  const others = ['witness', 'compliance-officer'].filter((role) =>
    people.some(({ part }) => part === role.replace('-', ' ')),
  );
  return [...new Set(['operator', ...others, ...approval.signatures.map(({ role }) => role)])].map((role) => {
    const signature = approval.signatures.find((one) => one.role === role);
    const state = signature === undefined ? 'not signed' : `signed ${formatUtcDateTime(signature.at)}`;
    return { name: signature?.name ?? '', label: `${signerTitle(role, identity.type)}, ${state}` };
  });
}

function describeSource(report: Report): string {
  const {
    approval: { revision },
    identity: { runbook },
    exercise,
    generated_at,
  } = report;
  const source = hasRunbook(report) ? `Runbook ${runbook.id}` : `Scenario ${exercise?.plan.scenario ?? ''}`;
  const status =
    revision.issued_at === null
      ? `Draft of revision ${revision.number}, generated ${formatUtcDateTime(generated_at)}`
      : `Revision ${revision.number}, issued ${formatUtcDateTime(revision.issued_at)}`;
  return `${source}, SHA-256 ${runbook.sha256.slice(0, 16)}… · ${status}`;
}
