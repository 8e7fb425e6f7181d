/** The demo of an example, as the window and the terminal offer it. The caller must hold the folder's lock. */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { demoIdOf, type Example, type ExampleDemo } from '../../../../contract/demo.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { Prerequisite } from '../../../../contract/prerequisites.ts';
import { joinWithAnd, DAY_MS } from '../../../../contract/wording.ts';
import { judgePrerequisites } from '../../status/judge-prerequisites.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../data-folder/open/run-readiness-checks.ts';
import { enrollDemoUsers } from '../open-demo.ts';
import { readDemoFile, type DemoFile } from './demo-file.ts';
import { deriveDemo, type DerivedDemo } from './demo-runbook.ts';
import { createSample, readSample, sampleFolder, createMasterKey, SAMPLE } from './sample.ts';
import { SAMPLE_FORMATS } from './sample-backup.ts';
import { renameWithRetry } from '../../../base/files/durable-file.ts';
import { CERTIFICATE_DAYS, filesBelow } from '../sample-folder.ts';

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

// Breaks one file of the sample data. The intact file is set aside, so that a repair is exact.

interface Damage {
  /** Returns the path of the file to damage, relative to the sample folder. */
  file(folder: string): string;
  change(intact: Buffer, demo: DemoFile): Promise<Uint8Array | string> | Uint8Array | string;
}

function largestFile(folder: string, part: string): string {
  const size = (name: string): number => statSync(join(folder, part, name)).size;
  return join(part, filesBelow(join(folder, part)).toSorted((a, b) => size(b) - size(a))[0] ?? '');
}

/** The layer is the only compressed blob. */
function imageLayer(folder: string): string {
  const isGzip = (name: string): boolean => readFileSync(join(folder, SAMPLE.image, name))[0] === 0x1f;
  return join(SAMPLE.image, filesBelow(join(folder, SAMPLE.image)).find(isGzip) ?? '');
}

async function expiredCertificate({ hostname }: DemoFile): Promise<string> {
  const { makeServerCertificate } = await import('../../../base/secrets/certificates.ts');
  const now = Date.now() - (CERTIFICATE_DAYS + 3) * DAY_MS;
  return (await makeServerCertificate({ names: [hostname], addresses: [], days: CERTIFICATE_DAYS, now })).certificate;
}

const DAMAGES: Readonly<Record<Prerequisite, Damage>> = {
  backups: {
    file: (folder) => largestFile(folder, 'backup'),
    change: (intact) => intact.subarray(0, intact.length * 0.8),
  },
  keys: { file: () => SAMPLE.masterKey, change: () => `${createMasterKey()}\n` },
  tls: { file: () => join(SAMPLE.tls, 'server.crt'), change: (_, demo) => expiredCertificate(demo) },
  images: { file: imageLayer, change: (intact) => Buffer.from(intact).fill(0, intact.length - 8) },
  config: {
    file: () => join(SAMPLE.manifests, 'deployment.yaml'),
    change: (intact) => intact.toString().replace(/@sha256:\w+/u, ':latest'),
  },
};

/** The intact file is stored in here, under its own relative path. */
const asideFolder = (folder: string, prerequisite: Prerequisite): string => join(folder, 'intact', prerequisite);

function listBroken(folder: string): Prerequisite[] {
  return Prerequisite.options.filter((prerequisite) => existsSync(asideFolder(folder, prerequisite)));
}

/** Does nothing if the prerequisite is already broken. */
async function breakSample(folder: string, prerequisite: Prerequisite, demo: DemoFile): Promise<void> {
  if (listBroken(folder).includes(prerequisite)) return;
  const { file, change } = DAMAGES[prerequisite];
  const name = file(folder);
  const path = join(folder, name);
  const aside = join(asideFolder(folder, prerequisite), name);
  const damaged = await change(readFileSync(path), demo);
  mkdirSync(dirname(aside), { recursive: true });
  renameWithRetry(path, aside);
  writeFileSync(path, damaged, { mode: statSync(aside).mode });
}

/** Does nothing if the prerequisite is not broken. */
function repairSample(folder: string, prerequisite: Prerequisite): void {
  const aside = asideFolder(folder, prerequisite);
  if (!existsSync(aside)) return;
  for (const name of filesBelow(aside)) renameWithRetry(join(aside, name), join(folder, name));
  rmSync(aside, { recursive: true });
}
