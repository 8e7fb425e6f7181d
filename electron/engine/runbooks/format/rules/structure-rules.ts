/** Every rule that makes a file no runbook; each looks at the whole and returns errors. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import type { RunbookDraft } from '../draft.ts';
import { checkFrontValues, checkEnvironment } from './front-rules.ts';
import { checkFormerIds, checkUniqueGapIds, checkUniqueIds, checkUniqueNames } from './identity-rules.ts';
import { checkNeedsAcyclic, checkJumpsForward, checkNeedsExist, checkStepsReachable } from './order-rules.ts';
import { checkReferencesExist, checkRpoCapture } from './reference-rules.ts';
import { checkNoSelfCall, checkRehearsalsSafe, checkChecks, checkSteps } from './step-rules.ts';
import { checkTables } from './table-rules.ts';
import { checkFrontTemplates, checkConditions, checkParamPatterns, checkTexts } from './text-rules.ts';

export type StructureRule = (draft: RunbookDraft) => Iterable<LintFinding>;

export const STRUCTURE_RULES: readonly StructureRule[] = [
  checkUniqueIds,
  checkUniqueGapIds,
  checkUniqueNames,
  checkFormerIds,
  checkNeedsExist,
  checkNeedsAcyclic,
  checkJumpsForward,
  checkStepsReachable,
  checkReferencesExist,
  checkRpoCapture,
  checkFrontValues,
  checkEnvironment,
  checkTexts,
  checkFrontTemplates,
  checkParamPatterns,
  checkConditions,
  checkSteps,
  checkTables,
  checkChecks,
  checkNoSelfCall,
  checkRehearsalsSafe,
];
