/** Selects the built-in scenario that is closest to what a runbook is for. The user can select another. */
import type { RunbookRow } from '../../../../../electron/contract/methods.ts';

const TOPICS = [
  { scenario: 'ransomware', words: /ransom|malware|attack|breach|compromis|security incident/iu },
  { scenario: 'supplier-down', words: /supplier|vendor|third.party|saas/iu },
];

/** In this one, the team has to rebuild its system, which any recovery plan covers. */
const TOTAL_LOSS = 'region-lost';

export function fitScenario({ title, scenario = '' }: Pick<RunbookRow, 'title' | 'scenario'>): string {
  return TOPICS.find(({ words }) => words.test(`${title} ${scenario}`))?.scenario ?? TOTAL_LOSS;
}
