/** Builds the disaster recovery plan, for the command line, the window, a kit and an audit pack. */
import { EngineError } from '../../../contract/errors.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import type { Paper } from '../../base/document/paper.ts';
import { signPaper } from '../../reports/signed-pages/paper.ts';
import { writeReport } from '../../reports/run-report/write-report.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../../data-folder/open/read-data-folder.ts';
import { digestPlan } from './compare-plans.ts';
import { saveOrganisation } from './organisation.ts';
import { listPlannedRunbooks, type PlanSources } from './plan-content.ts';
import { readPlanFacts } from './plan-facts.ts';
import { listGaps } from './plan-gaps.ts';
import type { PlanKit } from './plan-kit.ts';
import { planPaper } from './plan-paper.ts';
import { type PlanDigests, recordPrintedPlan } from './printed-plan.ts';
import { viewPaperAlone } from './paper-alone.ts';

interface PlanOptions {
  /** The kit that the plan is built for. Defaults to the last one. */
  kit?: PlanKit;
}

export interface RecoveryPlan {
  /** Equal in two plans that differ only in their measurements. */
  id: string;
  /** The ids, in recovery order. */
  systems: string[];
  gaps: PlanGap[];
  digests: PlanDigests;
  paper: Paper;
}

/** Changes nothing, and does not count as printing the plan. */
export async function buildRecoveryPlan(
  { options }: Pick<DataFolder, 'options'>,
  { kit }: PlanOptions = {},
): Promise<RecoveryPlan> {
  const reader = readDataFolder(options);
  try {
    return await reader.library.withOneListing(async () => {
      const now = options.clock.now();
      const read = await readPlanFacts(reader, now, viewPaperAlone(reader, now).warnings);
      const facts = { ...read, kit: kit ?? read.kit };
      const digests = digestPlan(facts);
      const gaps = listGaps(facts);
      const systems = facts.systems.map(({ id }) => id);
      return { id: digests.id, systems, gaps, digests, paper: planPaper(facts, digests.id, gaps) };
    });
  } finally {
    reader.close();
  }
}

/**
 * Does not count as printing the plan.
 * @throws EngineError `waiting` if the device key is locked.
 */
export async function signRecoveryPlan(
  folder: DataFolder,
  options: PlanOptions = {},
): Promise<RecoveryPlan & { html: string }> {
  const plan = await buildRecoveryPlan(folder, options);
  return { ...plan, html: signPaper(folder.journal, plan.paper) };
}

/** @throws EngineError `not-found` */
export function requireOwnSystem(folder: Pick<PlanSources, 'library'>): void {
  if (listPlannedRunbooks(folder).length === 0)
    throw new EngineError(
      'not-found',
      'There are no systems to plan for. Built-in examples are not part of the plan.',
      {
        hint: 'Add a system first. To see how, run: blackstart status',
      },
    );
}

/** @param organisation Is remembered for later plans. */
export async function signPlanForPrinting(
  folder: DataFolder,
  organisation: string | undefined,
): Promise<RecoveryPlan & { html: string }> {
  requireOwnSystem(folder);
  if (organisation !== undefined) saveOrganisation(folder, organisation);
  return signRecoveryPlan(folder);
}

interface SaveRequest {
  path: string;
  organisation?: string | undefined;
  /** Converts the page to the file's format. */
  convert?(html: string): Promise<string | Uint8Array>;
}

/** Records the plan as printed only after its file is written, so that a failure never hides an outdated copy. */
export async function savePlanForPrinting(folder: DataFolder, request: SaveRequest): Promise<RecoveryPlan> {
  const plan = await signPlanForPrinting(folder, request.organisation);
  writeReport(request.path, (await request.convert?.(plan.html)) ?? plan.html);
  recordPrintedPlan(folder.journal, plan.digests);
  return plan;
}
