/** Turns `--to` and `--snapshot` into a choice of runbook and its parameters. */
import { EngineError } from '../contract/errors.ts';
import type { Runbook } from '../contract/runbook.ts';
import { isRebuild } from '../contract/step.ts';
import type { Mode } from '../contract/vocabulary.ts';
import { withExposedParams } from '../engine/system/definition/open-values.ts';
import { paramsOfAddress } from '../engine/system/definition/rebuild/host-params.ts';

export interface RebuildOptions {
  to?: string;
  snapshot?: string;
}

/** A live recovery only rebuilds if it is told where. An exercise covers as much as it can. */
export function prefersRebuild(mode: Mode, { to, snapshot }: RebuildOptions): boolean {
  return mode !== 'live' || to !== undefined || snapshot !== undefined;
}

/** @throws EngineError `usage` */
export function readRebuildParams(
  runbook: Runbook,
  mode: Mode,
  { to, snapshot }: RebuildOptions,
): Record<string, string> {
  if (to === undefined && snapshot === undefined) return {};
  const { id, system } = runbook.front;
  const option = to === undefined ? '--snapshot' : '--to';
  if (runbook.system?.definition.snapshot === undefined)
    throw new EngineError('usage', `${option} requires a system with snapshots, and ${system} has none.`, {
      hint: `While production runs, take one with: blackstart system add ${system} --from ssh://USER@HOST. To restore only the data onto a prepared server, use --param TARGET_host=HOST.`,
    });
  if (!isRebuild(runbook))
    throw new EngineError('usage', `${option} requires a rebuild, but ${id} only restores data.`, {
      hint: `Name the rebuild runbook of ${system} instead.`,
    });
  if (to !== undefined && mode !== 'live')
    throw new EngineError('usage', '--to is only for a live recovery.', {
      hint: 'An exercise uses a sandbox. Remove --to.',
    });
  return {
    ...(to === undefined ? {} : paramsOfAddress(withExposedParams(runbook), to)),
    ...(snapshot === undefined ? {} : { snapshot }),
  };
}
