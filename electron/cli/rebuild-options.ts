/** Turns `--to`, `--snapshot` and the options of a cluster into a choice of runbook and its parameters. */
import { resolve } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import type { Runbook } from '../contract/runbook.ts';
import { isRebuild } from '../contract/step.ts';
import type { Mode } from '../contract/vocabulary.ts';
import { withExposedParams } from '../engine/system/definition/open-values.ts';
import { paramsOfAddress, siteParamsOf } from '../engine/system/definition/rebuild/host-params.ts';

export interface RebuildOptions {
  to?: string;
  snapshot?: string;
  registry?: string;
  kubeconfig?: string;
}

/** A live recovery only rebuilds if it is told where. An exercise covers as much as it can. */
export function prefersRebuild(mode: Mode, { to, snapshot }: RebuildOptions): boolean {
  return mode !== 'live' || to !== undefined || snapshot !== undefined;
}

/** @throws EngineError `usage` */
export function readRebuildParams(
  runbook: Runbook,
  mode: Mode,
  { to, snapshot, registry, kubeconfig }: RebuildOptions,
): Record<string, string> {
  const isOfCluster = (registry ?? kubeconfig) !== undefined;
  if (isOfCluster && !/^kubernetes:/iu.test(to ?? ''))
    throw new EngineError('usage', '--registry and --kubeconfig are only for a rebuild on a cluster.', {
      hint: 'Add --to kubernetes://CONTEXT/NAMESPACE.',
    });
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
  const exposed = to === undefined ? runbook : withExposedParams(runbook);
  const { cluster } = siteParamsOf(exposed);
  return {
    ...(to === undefined ? {} : paramsOfAddress(exposed, to)),
    ...(registry === undefined ? {} : { registry }),
    ...(kubeconfig === undefined || cluster === undefined ? {} : { [cluster.kubeconfig]: resolve(kubeconfig) }),
    ...(snapshot === undefined ? {} : { snapshot }),
  };
}
