/** Turns `--snapshot` and the options of a cluster into a choice of runbook and its parameters. */
import { resolve } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import type { Runbook } from '../contract/runbook.ts';
import { isRebuild } from '../contract/step.ts';
import { withExposedParams } from '../engine/recovery/prepare/open-values.ts';
import { siteParamsOf } from '../engine/runbooks/system-file/rebuild/host-params.ts';
import { formatServedRegistry } from '../contract/image-server.ts';

export interface RebuildOptions {
  to?: string[];
  snapshot?: string;
  registry?: string;
  serveImages?: boolean;
  serveAddress?: string;
  kubeconfig?: string;
}

/** @throws EngineError `usage` */
function readRegistry({ registry, serveImages = false, serveAddress }: RebuildOptions): string | undefined {
  if (!serveImages && serveAddress === undefined) return registry;
  if (registry === undefined) return formatServedRegistry(serveAddress);
  throw new EngineError('usage', '--registry cannot be combined with --serve-images or --serve-address.', {
    hint: 'Remove one of them.',
  });
}

/** @throws EngineError `usage` */
export function refuseStrayClusterOptions(options: RebuildOptions): void {
  const { to = [], kubeconfig } = options;
  const registry = readRegistry(options);
  if ((registry ?? kubeconfig) !== undefined && !to.some((address) => /(?:^|=)kubernetes:[^=]*$/iu.test(address)))
    throw new EngineError('usage', '--serve-images, --registry and --kubeconfig are only for a rebuild on a cluster.', {
      hint: 'Add --to kubernetes://CONTEXT/NAMESPACE.',
    });
}

/** Returns nothing for a runbook that does not rebuild a namespace. */
export function readClusterParams(runbook: Runbook, options: RebuildOptions): Record<string, string> {
  const { kubeconfig } = options;
  const registry = readRegistry(options);
  if ((registry ?? kubeconfig) === undefined || !isRebuild(runbook)) return {};
  const { cluster } = siteParamsOf(withExposedParams(runbook));
  if (cluster === undefined) return {};
  return {
    ...(registry === undefined ? {} : { registry }),
    ...(kubeconfig === undefined ? {} : { [cluster.kubeconfig]: resolve(kubeconfig) }),
  };
}

/** @throws EngineError `usage` */
export function readSnapshotParam(runbook: Runbook, { snapshot }: RebuildOptions): Record<string, string> {
  if (snapshot === undefined) return {};
  const { id, system } = runbook.front;
  if (runbook.system?.definition.snapshot === undefined)
    throw new EngineError('usage', `--snapshot requires a system with snapshots, and ${system} has none.`, {
      hint: `While production runs, take one with: blackstart system add ${system} --from ssh://USER@HOST`,
    });
  if (!isRebuild(runbook))
    throw new EngineError('usage', `--snapshot requires a rebuild, but ${id} only restores data.`, {
      hint: `Name the rebuild runbook of ${system} instead.`,
    });
  return { snapshot };
}
