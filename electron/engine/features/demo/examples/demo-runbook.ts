/**
 * Derives the runbook of a demo from the example's. It has no targets, called runbooks, credentials or inherited
 * environment, so nothing in a run of it can name a real system.
 */
import { hash } from 'node:crypto';
import { demoIdOf, type Example, exampleOfDemo } from '../../../../contract/demo.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { Param } from '../../../../contract/front-matter.ts';
import { type Runbook, Step, type Check } from '../../../../contract/runbook.ts';
import { capturesOf } from '../../../../contract/step.ts';
import { iso, systemName } from '../../../../contract/wording.ts';
import { TEMPORARY_FOLDER } from '../../../base/shell/target-behaviour.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { findRunbook, type LibraryEntry } from '../../../runbooks/format/library.ts';
import { namesUsedIn } from '../../../runbooks/system-file/shared-values.ts';
import type { DataFolderOptions } from '../../../data-folder/open/folder-options.ts';
import { type DemoFile, readDemoFile } from './demo-file.ts';
import { type DemoLaptop, planDemoSteps } from './demo-steps.ts';
import { readSample, SAMPLE, type Sample, sampleFolder } from './sample.ts';
import { canRunPostgres, findPostgresClient } from './sample-backup.ts';
import { CheckBlock } from '../../../../contract/check.ts';
import { Prerequisite } from '../../../../contract/prerequisites.ts';
import type { Backup } from '../../../../contract/system.ts';
import { probeOfBackup } from '../../../runbooks/system-file/backups.ts';
import { latestRowQuery } from './sample-tables.ts';

type Target = Pick<DataFolderOptions, 'dataDir' | 'env'>;

export interface DerivedDemo {
  /** The example's own runbook. */
  source: LibraryEntry & { runbook: Runbook };
  runbook: Runbook;
  demo: DemoFile;
  sample: Sample;
  /** See `DemoSteps`. */
  missing: string[];
}

const DISCLAIMER = 'This is a demo on sample data. Steps that need a cluster or a cloud are simulated.';
const BUILT_INS = /^(?:run_dir|data_dir|runbook_dir|blackstart|next_update|row\..*|scratch\.place_.*)$/u;

/** Returns null if the id is not that of an example's demo. */
export function findDemoRunbook(place: Target, id: string): DerivedDemo['source'] | null {
  const example = exampleOfDemo(id);
  if (example === undefined) return null;
  const { source, runbook } = deriveDemo(place, example);
  return { ...source, id, sha256: runbook.sha256, runbook, parts: [] };
}

/** @throws EngineError `not-found` if the sample data has not been created. */
export function deriveDemo(place: Target, example: Example): DerivedDemo {
  const sample = readSample(sampleFolder(place.dataDir, example));
  if (sample === null)
    throw new EngineError('not-found', `The sample data for ${example} has not been created.`, {
      hint: `To create it, run: blackstart demo ${example}`,
    });
  const demo = readDemoFile(example);
  // Only the built-in folder is searched, because a kit may override an example with a real system's runbook.
  const source = findRunbook(demo.runbook, [findInstallation().runbooks]);
  const tools = toolEnvironment(place.env, []);
  const laptop: DemoLaptop = {
    canRestore: sample.format === 'sqlite' || canRunPostgres(place),
    hasProgram: (name) => findProgramPath(name, tools) !== null,
    findClient: (name) => findPostgresClient(place, name),
  };
  return { source, demo, sample, ...toDemoRunbook(example, source.runbook, { demo, sample, laptop }) };
}

export function toDemoRunbook(
  example: Example,
  source: Runbook,
  { demo, sample, laptop }: { demo: DemoFile; sample: Sample; laptop: DemoLaptop },
): Pick<DerivedDemo, 'runbook' | 'missing'> {
  const folder = `{{data_dir}}/${example}`;
  const { steps, scratch, missing } = planDemoSteps(source, demo, describeSampleBackup(folder, demo, sample), laptop);
  const { blackstart, title, system, owner, reviewed, severity, scenario, targets } = source.front;
  const isLossMeasured = steps.some(({ block }) => (targets?.rpo_from ?? '') in capturesOf(block));
  const usesFolder = Object.values(demo.params).some((value) => value.includes('{{scratch.work.'));
  const runbook: Runbook = {
    path: source.path,
    sha256: hash('sha256', source.sha256 + JSON.stringify(demo)),
    front: {
      blackstart,
      system,
      owner,
      reviewed,
      severity,
      scratch: usesFolder ? { ...scratch, work: TEMPORARY_FOLDER } : scratch,
      pace: 'lines',
      source: source.front.source,
      id: demoIdOf(example),
      title: `${systemName(system)} demo: ${title}`,
      scenario: `${scenario} ${DISCLAIMER}`,
      targets: { rto: targets?.rto, rpo: targets?.rpo, rpo_from: isLossMeasured ? targets?.rpo_from : undefined },
      secrets: { [demo.master_key]: { sources: [{ file: `${folder}/${SAMPLE.masterKey}` }] } },
    },
    introduction: source.introduction,
    phases: source.phases.map((phase) => ({
      ...phase,
      steps: steps.flatMap((step) => (step.phase === phase.id ? step.id : [])),
    })),
    steps,
    checks: listSampleChecks(folder, demo, sample, targets?.rpo),
    symptoms: source.symptoms,
    audiences: source.audiences,
    injects: [],
    findings: [],
  };
  // pgBackRest only selects a backup that ended in an earlier second than the recovery target.
  const afterBackup = iso(Date.parse(sample.made_at) + 1000);
  const names = { sample_backup: `${folder}/${sample.backup}`, sample_time: afterBackup };
  runbook.front.params = fixParams(source, fillValues(demo.params, names), namesUsedIn(runbook));
  return { runbook: withPlaceholders(runbook), missing };
}

function fillValues(values: DemoFile['params'], names: Readonly<Record<string, string>>): DemoFile['params'] {
  const fill = (text: string): string => text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => names[name] ?? whole);
  return Object.fromEntries(Object.entries(values).map(([name, text]) => [name, fill(text)]));
}

/**
 * Sets each value as the rehearsal value, which the operator cannot change. Paths become text, so that no file is
 * looked up, and the sample folder takes the place of the recovery kit. A parameter without a value is dropped.
 */
function fixParams(source: Runbook, values: DemoFile['params'], used: ReadonlySet<string>): Record<string, Param> {
  const captures = Object.fromEntries(source.steps.flatMap(({ block }) => Object.entries(capturesOf(block))));
  return Object.fromEntries(
    [...used].flatMap((name): [string, Param][] => {
      const param = source.front.params?.[name];
      const value = values[name] ?? param?.default?.toString().replace(/^\/media\/kit(?=\/)/u, '{{data_dir}}');
      if (value === undefined) return [];
      const fixed = { default: value, rehearsal: value, prompt: param?.prompt, leading_dash: true };
      if (param?.type === 'datetime') return [[name, { ...fixed, type: param.type, format: param.format }]];
      const type = param?.type ?? captures[name]?.type;
      return [[name, { ...fixed, type: type === 'int' || type === 'bool' ? type : 'string' }]];
    }),
  );
}

/** Shows a value that the demo will never have as `‹name›`. */
function withPlaceholders(runbook: Runbook): Runbook {
  const known = new Set([
    ...Object.keys(runbook.front.params ?? {}),
    ...runbook.steps.flatMap(({ block }) => Object.keys(capturesOf(block))),
  ]);
  const steps = runbook.steps.map((step) => {
    if (step.block.kind === 'notify') return step; // A message has placeholders of its own.
    const text = JSON.stringify(step).replace(
      /\{\{\{\{|\{\{([a-z][\w.-]*)[|a-z]*\}\}/gu,
      (whole, name: string | undefined) =>
        name === undefined || known.has(name) || BUILT_INS.test(name) ? whole : `‹${name}›`,
    );
    return Step.parse(JSON.parse(text));
  });
  return { ...runbook, steps };
}

// The checks of the sample data, one for each prerequisite. A check's id is its prerequisite.

/** Describes what `sealValue` writes. */
const CIPHER = {
  kind: 'aead',
  alg: 'aes-256-gcm',
  prefix: 'enc:v1:',
  encoding: 'base64url',
  key: { encoding: 'utf8', kdf: 'sha256' },
  layout: 'nonce:12,ct,tag:16',
};

/** @param folder A template for the sample folder. */
function describeSampleBackup(folder: string, demo: DemoFile, { backup, format }: Sample): Backup {
  const { database } = demo.backup;
  return {
    at: `${folder}/${backup}`,
    engine: format,
    ...(format === 'pgbackrest' ? { stanza: database, database } : {}),
    rows: Object.fromEntries(Object.entries(demo.tables).map(([table, { rows }]) => [table, rows])),
    newest: latestRowQuery(demo),
  };
}

function listSampleChecks(folder: string, demo: DemoFile, sample: Sample, rpo: string | undefined): Check[] {
  const tls = `${folder}/${SAMPLE.tls}`;
  const fields = {
    backups: { ...probeOfBackup(describeSampleBackup(folder, demo, sample)), title: 'Restore test', rpo },
    keys: {
      kind: 'known-answer',
      title: 'Decryption of a value from the backup',
      secret: demo.master_key,
      answer: { ...CIPHER, file: `${folder}/${SAMPLE.encryptedValue}` },
    },
    tls: {
      kind: 'tls',
      title: demo.hostname,
      cert: `${tls}/server.crt`,
      key: `${tls}/server.key`,
      ca: `${tls}/ca.crt`,
      names: [demo.hostname],
      min_validity: '14d',
    },
    images: {
      kind: 'image',
      title: 'OCI layout',
      at: `${folder}/${SAMPLE.image}`,
      format: 'oci',
      digest: sample.image_digest,
    },
    config: { kind: 'manifests', title: 'Kubernetes manifests', how: 'sums', path: `${folder}/${SAMPLE.manifests}` },
  };
  return Prerequisite.options.map((id) => {
    const block = { ...fields[id], id, severity: 'blocker', expires: '1d' };
    return { id, line: 1, block: CheckBlock.parse(JSON.parse(JSON.stringify(block))) };
  });
}
