/** The demo of an example, as the window and the terminal offer it. The caller must hold the folder's lock. */
import { demoIdOf, type Example, type ExampleDemo } from '../../../../contract/demo.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { Prerequisite } from '../../../../contract/prerequisites.ts';
import { joinWithAnd } from '../../../../contract/wording.ts';
import { judgePrerequisites } from '../../status/judge-prerequisites.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../data-folder/open/run-readiness-checks.ts';
import { enrollDemoUsers } from '../open-demo.ts';
import { breakSample, listBroken, repairSample } from './break-sample.ts';
import { readDemoFile } from './demo-file.ts';
import { deriveDemo, type DerivedDemo } from './demo-runbook.ts';
import { createSample, readSample, sampleFolder } from './sample.ts';
import { SAMPLE_FORMATS } from './sample-backup.ts';

/** The shortest RPO among the examples is 15 minutes, and the demo takes up to five. */
const KEEP_MS = 5 * 60_000;

/** Creates or repairs the sample data, and checks all prerequisites. */
export async function openExample(folder: DataFolder, example: Example, fresh = false): Promise<ExampleDemo> {
  const path = sampleFolder(folder.dataDir, example);
  const sample = readSample(path);
  const isStale = sample !== null && folder.options.clock.now() - Date.parse(sample.made_at) > KEEP_MS;
  if (sample === null || ((fresh || isStale) && !isInUse(folder, example)))
    await createSample(folder.options, example, readDemoFile(example));
  for (const prerequisite of listBroken(path)) repairSample(path, prerequisite);
  await enrollDemoUsers(folder);
  return checkExample(folder, example);
}

/** Breaks or repairs a prerequisite, and checks it again. */
export async function setBroken(
  folder: DataFolder,
  example: Example,
  prerequisite: Prerequisite,
  isBroken: boolean,
): Promise<ExampleDemo> {
  const path = sampleFolder(folder.dataDir, example);
  const { demo } = deriveDemo(folder.options, example);
  if (isBroken && isInUse(folder, example))
    throw new EngineError('refused', 'A run of this demo is using the sample data.', {
      hint: 'Finish or abort that run first.',
    });
  if (isBroken) await breakSample(path, prerequisite, demo);
  else repairSample(path, prerequisite);
  return checkExample(folder, example, [prerequisite]);
}

function isInUse({ runs }: DataFolder, example: Example): boolean {
  const ids = runs.liveRuns().map(({ runState }) => runState.plan.snapshot.root.runbook.front.id);
  return ids.includes(demoIdOf(example));
}

async function checkExample(folder: DataFolder, example: Example, only?: Prerequisite[]): Promise<ExampleDemo> {
  const derived = deriveDemo(folder.options, example);
  const path = sampleFolder(folder.dataDir, example);
  const { checks } = await runReadinessChecks(folder, derived.runbook, { only });
  const backups = { lostSeconds: null, latest: '', problem: null };
  const { title, scenario } = derived.source.runbook.front;
  return {
    title,
    scenario,
    facts: listFacts(derived, path),
    prerequisites: judgePrerequisites({
      system: derived.runbook.front.system,
      comparisons: { acceptances: new Map() },
      checks,
      backups,
      notNeeded: {},
    }),
    broken: listBroken(path),
  };
}

function listFacts({ demo, sample, missing }: DerivedDemo, path: string): ExampleDemo['facts'] {
  const made = SAMPLE_FORMATS[sample.format].title;
  const wanted = SAMPLE_FORMATS[demo.backup.format].title;
  const instead = made === wanted ? '' : ` The example uses ${wanted}, which this laptop has no program to create.`;
  const lacking =
    missing.length === 0 ? '' : ` So are those that need ${joinWithAnd(missing)}, which this laptop lacks.`;
  return [
    { label: 'Sample data', text: `A master key, a certificate, an image, manifests and ${made}.${instead}` },
    { label: 'Folder', text: path },
    {
      label: 'Simulated',
      text: `Steps that need a cluster, a cloud account or other people are only shown, with their commands.${lacking} Decisions have scripted answers, and count as simulated. The other steps run on the sample data.`,
    },
    { label: 'Scope', text: 'The demo never contacts your systems, and its results do not count for them.' },
  ];
}
