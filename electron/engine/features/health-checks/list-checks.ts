/** Lists a system's health checks with their results on production. */
import type { CheckListing } from '../../../contract/check-edits.ts';
import { checkSettingsOf } from '../../../contract/check-settings.ts';
import {
  isDirectCheck,
  isSafeOnProduction,
  type ListedCheck,
  listHealthChecks,
  programsOfCheck,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import { originOf, type ProductionHealth } from '../../../contract/health-results.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { digestOfCheck } from '../../health/check-digest.ts';

function expectedTextOf(check: ListedCheck): string | undefined {
  if ('expect' in check) return check.expect?.contains;
  return 'contains' in check ? check.contains : undefined;
}

function toListing(check: ListedCheck, health: ProductionHealth | null): CheckListing {
  const title = titleOfCheck(check);
  const description = titleOfCheck({ ...check, name: undefined });
  const text = expectedTextOf(check);
  const common = {
    title,
    ...(description !== title && { description }),
    ...(text !== undefined && { expected_text: text }),
    origin: originOf(check),
  };
  if (isDirectCheck(check))
    return {
      ...common,
      position: 'direct',
      settings: { ...checkSettingsOf(check), query_database: 'sql' in check ? check.on : '' },
      is_safe: false,
      systems: [],
      programs: [],
      production: [],
    };
  const isSafe = isSafeOnProduction(check);
  return {
    ...common,
    position: 'client',
    is_safe: isSafe,
    systems: check.systems ?? [],
    programs: programsOfCheck(check),
    production: (isSafe ? health?.results[digestOfCheck(check)] : undefined) ?? [],
  };
}

export const listChecks = (system: Pick<SystemFile, 'works'>, health: ProductionHealth | null): CheckListing[] =>
  listHealthChecks(system).map((check) => toListing(check, health));
