/**
 * Lists warnings about parameters that do not match the server, a stale snapshot, an invalid certificate, a wrong clock,
 * unexamined databases, lost file attributes and unused data on the target. They remain on the run and in its report until the cause is fixed.
 */
import { HEALTH_CERTIFICATE, UNEXAMINED } from '../../../../contract/rebuild.ts';
import { runbookOf } from '../state/plan.ts';
import { type RunState, valuesInScope } from '../state/state.ts';
import { describeHostMismatch } from '../../../runbooks/system-file/health-check-address.ts';
import { describeStaleRestorePoint, listStaleRestorePoints } from './stale-restore-points.ts';
import { describeUnusedWork } from './unused-work.ts';
import { ATTRIBUTES_LOST, ATTRIBUTES_OUTCOME } from '../../../../contract/run/lost-attributes.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { findJobsOnlyCheck } from '../state/unrestored.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

export function listOpenWarnings(runState: RunState): string[] {
  const unexamined = runState.order.flatMap(({ captures }) => captures[UNEXAMINED] ?? []);
  if (runState.mode !== 'live') return [...unexamined, ...listLostAttributes(runState)];
  const values = valuesInScope(runState, '');
  const mismatch = describeHostMismatch(runbookOf(runState.plan, ''), values);
  const certificate = findValue(values, HEALTH_CERTIFICATE) ?? findValue(values, 'certificate_warning');
  const obstacle = readValue(findJobsOnlyCheck(runState)?.captures ?? {}, 'jobs_only_warning');
  const ofCheck = [readValue(values, 'snapshot_age_warning'), readValue(values, 'clock_warning')];
  const warnings = [mismatch ?? '', ...ofCheck, certificate ?? '', obstacle];
  return [
    ...unexamined,
    ...warnings.filter((text) => text !== ''),
    ...listStaleRestorePoints(runState).map(describeStaleRestorePoint),
    ...listLostAttributes(runState),
    ...describeUnusedWork(runState),
  ];
}

function listLostAttributes({ order }: RunState): string[] {
  return order.flatMap(({ plan, state, captures }) => {
    // Until the backup has been read, it is only assumed to have attributes.
    if (state !== 'succeeded') return [];
    const request = stageRequestOf(plan.block);
    if (request === undefined || captures[`${request.prefix}_attributes`] !== 'true') return [];
    const isLost = captures[`${request.prefix}_${ATTRIBUTES_OUTCOME}`] === 'lost';
    return isLost ? `Step ${plan.number}: ${ATTRIBUTES_LOST}` : [];
  });
}
