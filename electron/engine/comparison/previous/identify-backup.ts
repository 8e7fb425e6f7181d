/** Names a tested backup and its series, from the evidence of its test. */
import { posix } from 'node:path';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { isDated, seriesPattern, untaggedPattern } from '../../backups/names/series.ts';

/**
 * Returns a key that is the same for every backup in a series, whether `prove` or a check found it.
 * @param at file pattern or repository
 */
export function identifyBackup(at: string, stanza: string | undefined, evidence: BackupFacts): string {
  const { host, paths } = evidence;
  if (Array.isArray(paths)) return JSON.stringify([at, host, seriesPattern(JSON.stringify(paths))]);
  const name = nameOfCopy(evidence);
  const series = isDated(name) ? untaggedPattern(name) : name.replace(/\d+/gu, '*');
  return JSON.stringify([at, evidence.stanza ?? [stanza, series]]);
}

export function nameOfCopy({ snapshot, label, path }: BackupFacts): string {
  const name = [snapshot, label, path].find((one) => typeof one === 'string') ?? '';
  return posix.basename(name.replaceAll('\\', '/')).replace(/^([\da-f]{8})[\da-f]{56}$/u, '$1');
}
