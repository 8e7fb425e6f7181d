/** Pure functions that describe what a rebuild has verified. A step only counts if it ran as written. */
import { effectOf } from '../../../../../electron/contract/production-comparison.ts';
import { HEALTH_CERTIFICATE, type SiteHandover } from '../../../../../electron/contract/rebuild.ts';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { deviationOf } from '../../../../../electron/contract/run/outcome.ts';
import { HEALTH, REHEARSAL } from './texts.ts';

const ranAsWritten = (step: StepView): boolean => step.state === 'succeeded' && deviationOf(step) === null;

/** @param step A health check that has succeeded. Any other fault of the certificate would have failed it. */
export const hasExpiredCertificate = (step: StepView): boolean => (step.captures[HEALTH_CERTIFICATE] ?? '') !== '';

/** Returns null if the runbook has no automated health check. */
export function readHealth({ steps, mode, coverage, rebuild }: RunView) {
  const step = steps.findLast(({ verb }) => verb === 'health-check');
  if (step === undefined) return null;
  const url = step.captures['health_url'];
  if (ranAsWritten(step) && hasExpiredCertificate(step))
    return { value: HEALTH.expired, note: HEALTH.answered, met: null, alert: 'amber' } as const;
  if (ranAsWritten(step)) {
    const where = HEALTH.checked(
      mode === 'live' ? (rebuild?.site ?? 'server') : null,
      url?.startsWith('https:') ?? null,
    );
    const note = coverage?.is_content_verified === true ? where : `${where}. ${HEALTH.statusOnly}`;
    return { value: HEALTH.passed, note, met: true };
  }
  if (step.by_hand === true) return { value: HEALTH.manual, note: '', met: null };
  const hasFailed = step.attempts > 0 && (step.state === 'failed' || step.state === 'overridden');
  return {
    value: hasFailed ? HEALTH.failed : HEALTH.notRun,
    note: '',
    met: null,
    alert: hasFailed ? 'red' : 'amber',
  } as const;
}

export function listVerifiedFacts({ steps, restored, coverage, rebuild }: RunView): string[] {
  const services = rebuild?.comparison?.rows.filter(({ part }) => part === 'services') ?? [];
  return steps.filter(ranAsWritten).flatMap(({ id, verb, captures }) => {
    if (verb === 'start' && effectOf(services) === 'not-ready') return [];
    if (verb === 'health-check')
      return REHEARSAL.health(captures['health_url'], coverage?.is_content_verified === true);
    if (verb !== undefined) return REHEARSAL.fact(verb, rebuild?.site) ?? [];
    return restored.filter(({ step }) => step === id).map(({ backup, amount }) => REHEARSAL.restored(backup, amount));
  });
}

/** Zone file syntax. A record that must be removed is a comment. */
export function formatDnsRecords(dns: SiteHandover['dns']): string {
  return dns
    .map(({ name, type, old, new: now }) => {
      // Without the final dot, a name server would append the zone's name.
      const value = type === 'CNAME' ? (now || old).replace(/(?<=[^.])$/u, '.') : now || old;
      return `${now === '' ? '; remove: ' : ''}${name}. IN ${type} ${value}\n`;
    })
    .join('');
}
