/** A live rebuild on a cluster only starts once it is known where the nodes get their images. */
import { EngineError } from '../../../contract/errors.ts';
import { parseServedRegistry } from '../../../contract/image-server.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { sendsImagesToCluster } from '../../../contract/step.ts';
import { HOW_TO_SELECT, parseRegistry } from '../../platforms/kubernetes/rebuild/registry.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import { parseAddress, PORTS } from '../../snapshots/image-server/address.ts';

/** Returns the parameter `registry`, or null if the runbook sends no images to a cluster. */
export function imageSourceOf({ steps, front }: Runbook, params: Readonly<Record<string, string>>): string | null {
  const isNeeded = steps.some(({ block }) => sendsImagesToCluster(block));
  return isNeeded ? (params['registry'] ?? defaultsOf(front)['registry'] ?? '') : null;
}

/** @throws EngineError `usage` */
export function requireImageSource(source: string | null): void {
  if (source === null || parseRegistry(source) !== null) return;
  const address = parseServedRegistry(source);
  if (address === null)
    throw new EngineError(
      'usage',
      source === '' ? 'No source is selected for the images.' : 'The registry is invalid.',
      {
        hint: HOW_TO_SELECT,
      },
    );
  if (address !== '') parseAddress(address, PORTS.live);
}
