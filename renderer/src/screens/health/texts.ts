/** UI strings for the results of health checks. */
import { type HealthResult, RESULT_LABELS } from '../../../../electron/contract/health-results.ts';
import { joinWithAnd, systemName } from '../../../../electron/contract/wording.ts';
import { RESULT_STATUS, type StatusLabel } from '../../components/texts.ts';

export const RESULT_LOOKS: Readonly<Record<HealthResult, StatusLabel>> = {
  passed: RESULT_STATUS.passed,
  failed: RESULT_STATUS.failed,
  unknown: RESULT_STATUS.inconclusive,
  skipped: { word: RESULT_LABELS.skipped, shape: 'skipped', tone: 'grey' },
};

export const HEALTH = {
  results: 'Results of the health checks',
  at: (time: string) => `at ${time} UTC`,
  asClient: 'Each check ran as a client would, with the site’s own DNS.',
  showFewer: 'Show fewer',
  together: (systems: readonly string[]) =>
    `${joinWithAnd(systems.map(systemName))} share a script, so your decision applies to all of them.`,
  oldAddresses: 'Users still reach the old addresses.',
  override: 'Cut over anyway…',
  overridden: 'The cutover comes next. These checks have not passed:',
  reason: 'Reason for the override',
  continue: 'Continue to the cutover',
  notVerified: 'This recovery will end as “Recovery not verified”.',
  ranOn: (label: string, time: string) => `${label}: ${time} UTC.`,
};
