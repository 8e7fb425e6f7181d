/** Remembers which services the comparison saw running, so that the cutover notices those that have stopped since. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import { writeFileDurably } from '../base/files/durable-file.ts';
import type { Compared, Occasion } from '../comparison/occasion.ts';
import { findExemption, isUp, pairServices } from '../comparison/services/judge-state.ts';
import { isMeasuredService, type MeasuredServices } from '../comparison/services/measured.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import { platformOf } from './registry.ts';
import type { RebuildContext } from '../rebuild/context.ts';

type Place = Pick<RebuildContext, 'runDir' | 'snapshot'>;

const fileOf = ({ runDir, snapshot }: Place): string => join(runDir, `running-${snapshot().system}.json`);

export function noteRunningServices(place: Place, services: Compared<MeasuredServices>, occasion: Occasion): void {
  const names = pairServices(services)
    .filter((pair) => isUp(pair.found) && !pair.found.is_one_shot && findExemption(pair, occasion) === null)
    .map(({ found }) => found.name);
  writeFileDurably(fileOf(place), JSON.stringify(names));
}

/** @throws EngineError if the site cannot be read */
export async function listStoppedServices(context: RebuildContext): Promise<string[]> {
  const { comparing, settings, clock, signal } = context;
  const baseline = comparing?.baseline()?.baseline;
  if (comparing === undefined || baseline === undefined || !existsSync(fileOf(context))) return [];
  const expected = z.array(z.string()).parse(JSON.parse(readFileSync(fileOf(context), 'utf8')));
  if (expected.length === 0) return [];
  const withReaders = platformOf(settings).measuring.rebuilt({ ...context, access: comparing.access });
  const request: MeasureRequest = {
    deployment: context.snapshot(),
    settings,
    key: baseline.key,
    site: 'live',
    references: [],
    addresses: new Map(),
    now: clock.now(),
    signal,
  };
  const services = await withReaders(signal, async (readers) => {
    const instances = await readers.instances(request);
    if (!('unmeasured' in instances)) return readers.states(request, instances);
    throw new EngineError('bad', `The services of the new site could not be read. ${instances.unmeasured}`, {
      hint: 'Check the target, then retry.',
    });
  });
  const running = services.filter(isMeasuredService).filter(isUp);
  return expected.filter((name) => !running.some((service) => service.name === name));
}
