/** Loads the built-in runbooks as the engine does. */
import { join } from 'node:path';
import type { Runbook } from '../../electron/contract/runbook.ts';
import { ROOT } from '../../scripts/places.mjs';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';

export const SHIPPED = join(ROOT, 'runbooks');

export function shippedParts(): Runbook[] {
  return listRunbooks([SHIPPED]).flatMap(({ parts }) => parts ?? []);
}

/** @throws if a runbook cannot be read, or if two have the same ID */
export function shippedRunbooks(): Runbook[] {
  return listRunbooks([SHIPPED]).map(({ runbook, path, error }) => {
    if (runbook === null) throw new Error(`${path}: ${error?.message ?? 'unreadable'}`);
    return runbook;
  });
}
