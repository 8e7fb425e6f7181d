/** Queries the snapshots of a rebuild and the check of its new server or cluster. Does nothing for any other runbook. */
import type { MethodResult } from '../../../../../electron/contract/methods.ts';
import { findFailure } from '../../../../../electron/contract/place-tests.ts';
import type { RebuildCheck } from '../../../../../electron/contract/rebuild.ts';
import type { Mode } from '../../../../../electron/contract/vocabulary.ts';
import { type Query, useQuery } from '../../../engine-context.ts';
import type { ParamValues } from '../param-values.ts';

interface StartInput {
  runbook: string;
  mode: Mode;
  /** The run is live, and the parameters of its targets are valid. */
  canTest: boolean;
  copies: ParamValues;
  judged: ParamValues;
  typed: ParamValues;
}

function findCheckFailure({ result, error }: Query<RebuildCheck>) {
  if (result === null || error !== null) return 'untested' as const;
  return result.host_key === undefined ? findFailure([result]) : ('host-key' as const);
}

export function useRebuildStart(
  rebuild: MethodResult<'run.prepare'>['rebuild'],
  { runbook: id, mode, canTest, copies, judged, typed }: StartInput,
) {
  // The default address is the old site, which a rebuild must never take for the new one.
  const address = rebuild?.host?.login ?? rebuild?.cluster?.context;
  const hasAddress = (values: ParamValues): boolean => address === undefined || address in values;
  const canCheck = canTest && rebuild !== undefined && hasAddress(judged);
  const check = useQuery('run.check-target', canCheck ? { id, params: { ...copies, ...judged } } : null);
  const hasSnapshots = rebuild !== undefined && mode !== 'tabletop';
  const snapshots = useQuery('run.snapshots', hasSnapshots ? { id, mode, params: copies } : null);
  return {
    check: canCheck ? check : null,
    snapshots: hasSnapshots ? snapshots : null,
    needsAddress: !hasAddress(typed),
    failure: rebuild !== undefined && mode === 'live' ? findCheckFailure(check) : null,
  };
}
