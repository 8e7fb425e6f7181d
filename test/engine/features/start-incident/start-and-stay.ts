/** Starts an incident in a process that a test can kill: `start-and-stay.ts SETTINGS REQUEST`, both as JSON. */
import { z } from 'zod';
import { IncidentStart } from '../../../../electron/contract/incident-start.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { IncidentConductor } from '../../../../electron/engine/features/start-incident/conductor.ts';

const Settings = z.object({
  dataDir: z.string(),
  runbookDirs: z.array(z.string()),
  nodePath: z.string(),
  launcher: z.string(),
  env: z.record(z.string(), z.string()),
});

const [settings, request] = process.argv.slice(2).map((text): unknown => JSON.parse(text));
const folder = openDataFolder({ ...Settings.parse(settings), clock: systemClock() });
folder.runs.subscribe((update) => {
  if (update.kind === 'event' && update.event.type === 'step.waiting') process.stdout.write('waiting\n');
});
await new IncidentConductor(folder, { pace: 'step', isContinuous: true }).start(IncidentStart.parse(request));
setInterval(() => undefined, 1000);
