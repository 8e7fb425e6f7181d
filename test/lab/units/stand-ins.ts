/**
 * Stand-ins for programs that the runbooks start but that are not available here. Each identifies itself as a stand-in.
 */
import { chmodSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unitFolder } from '../place.ts';
import type { LabPlace, LabUnit } from '../unit.ts';

const NAMES = ['k3d'] as const;

export const unit: LabUnit = {
  name: 'stand-ins',
  fidelity: 'stand-in',
  needs: [],
  what: 'a stand-in for k3d',
  missing: async () => null,
  async up(place) {
    unitFolder(place, unit.name);
    const folder = toolFolder(place);
    mkdirSync(folder, { recursive: true });
    for (const name of NAMES) {
      writeFileSync(
        join(folder, name),
        `#!/bin/sh\nexec ${process.execPath} --no-warnings ${join(import.meta.dirname, '..', 'stand-ins', `${name}.ts`)} "$@"\n`,
      );
      chmodSync(join(folder, name), 0o755);
    }
  },
  async down(place) {
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  async status(place) {
    return NAMES.every((name) => existsSync(join(toolFolder(place), name))) ? { programs: toolFolder(place) } : null;
  },
};

/** Returns the folder to add to a run's PATH. */
export function toolFolder(place: LabPlace): string {
  return join(place.state, unit.name, 'bin');
}
