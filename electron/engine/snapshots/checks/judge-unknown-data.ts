/** A search that finds no data does not show that there is none. No side effects. */
import type { ProbeOf } from '../../../contract/check.ts';
import { needsOf } from '../../../contract/links.ts';
import { NO_DATA_FOUND } from '../../../contract/prerequisites.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { type Statement, notChecked } from './statement.ts';
import { isExcluded } from './judge-coverage.ts';

/** A database server lists its own data, and the data of its client is in that server. */
export function isDataUnknown(deployment: Deployment, excluded: readonly string[]): boolean {
  const { data, workloads } = deployment;
  if (modelOf(deployment).searchesForData !== true || workloads.every(({ role }) => role === 'database')) return false;
  if (needsOf(deployment).some(({ kind }) => kind === 'database')) return false;
  return data.every((item) => isExcluded(deployment, excluded, item));
}

export function judgeUnknownData(snapshot: Deployment, probe: ProbeOf<'snapshot'>): Statement[] {
  const { system, restores = [], excluded = [] } = probe;
  if (restores.length > 0 || !isDataUnknown(snapshot, excluded)) return [];
  const naming = `name its data folders (blackstart system set ${system} --data PATH)`;
  const stating = `state that it has none (blackstart system set ${system} --not-needed backups=REASON)`;
  const text = `No data to back up was found, so a rebuild restores none. In the system’s settings, ${naming}, or ${stating}.`;
  return [notChecked(NO_DATA_FOUND, text)];
}
