/** Pure functions that describe what a rebuild has verified. A step only counts if it ran as written. */
import { effectOf } from '../../../../../electron/contract/production-comparison.ts';
import { isNameRecord, type SiteHandover } from '../../../../../electron/contract/rebuild.ts';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { deviationOf } from '../../../../../electron/contract/run/outcome.ts';
import { REHEARSAL } from './texts.ts';

const ranAsWritten = (step: StepView): boolean => step.state === 'succeeded' && deviationOf(step) === null;

export function listVerifiedFacts({ steps, restored, coverage, rebuild }: RunView): string[] {
  const services = rebuild?.comparison?.rows.filter(({ part }) => part === 'services') ?? [];
  const lastCheck = steps.findLast(({ verb }) => verb === 'health-check');
  return steps.filter(ranAsWritten).flatMap(({ id, verb, captures }) => {
    if (verb === 'start' && effectOf(services) === 'not-ready') return [];
    if (verb === 'health-check')
      return REHEARSAL.health(captures['health_url'], id === lastCheck?.id && coverage?.is_content_verified === true);
    if (verb !== undefined) return REHEARSAL.fact(verb, rebuild?.site) ?? [];
    return restored.filter(({ step }) => step === id).map(({ backup, amount }) => REHEARSAL.restored(backup, amount));
  });
}

/** Zone file syntax. A record that must be removed is a comment. */
export function formatDnsRecords(dns: SiteHandover['dns']): string {
  return dns
    .filter(isNameRecord)
    .map(({ name, type, old, new: now }) => {
      // Without the final dot, a name server would append the zone's name.
      const value = type === 'CNAME' ? (now || old).replace(/(?<=[^.])$/u, '.') : now || old;
      return `${now === '' ? '; remove: ' : ''}${name}. IN ${type} ${value}\n`;
    })
    .join('');
}
