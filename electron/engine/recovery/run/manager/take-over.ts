/**
 * Takes over a run from another laptop's evidence bundle: validates the request, creates a new snapshot and journals
 * the takeover. The original entries and their outputs are copied, so that the new run has the full history from both
 * laptops.
 */
import { describeOperator, type RunOperator } from '../../../../contract/run/operator.ts';
import { basename, join } from 'node:path';
import { EngineError, nullIfRefused } from '../../../../contract/errors.ts';
import { readRunEvent, type BlobReference, type RunPace, type RunEventBody } from '../../../../contract/run/events.ts';
import { planRun } from '../state/plan.ts';
import type { RunSnapshot, RunbookSnapshot } from '../../../../contract/run/snapshot.ts';
import type { RunState } from '../state/state.ts';
import { createRunStateWithTakeover, inheritedStepEvents, unresolvedOutcomeEvents } from '../state/take-over.ts';
import type { Runbook, SignatureState } from '../../../../contract/runbook.ts';
import type { RunIncident } from '../../../../contract/run/summary.ts';
import type { ReadinessState } from '../../../../contract/vocabulary.ts';
import { blobReferencesIn } from '../../../audit-log/journal/blob-text.ts';
import type { Journal, JournalReader, NewEvent } from '../../../audit-log/journal/journal.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import { VERSION } from '../../../base/platform/version.ts';
import type { Answers } from './answers.ts';
import { type StartContext, freezeRunbook } from './start.ts';
import { readTakenOverEvents, serializeEvents } from './taken-over-events.ts';
import { asEventData } from './live-run.ts';
import { replayRun } from './run-index.ts';
import { withParamsOfMode } from '../../prepare/open-values.ts';
import { fetchChoiceOf } from './create-run.ts';
import { hasOtherPlanVersion, PLAN_VERSION } from '../state/plan-version.ts';

/** A run from another laptop whose bundle has just been verified. */
export interface TakeOverSource {
  run: string;
  device: string; // Name of the device key.
  vkey: string;
  known: boolean; // Whether that key is trusted on this laptop.
  bundle: string; // SHA-256 of the bundle file.
  head: { size: number; hash: string };
  reader: JournalReader;
}

export interface TakeOverRequest {
  operator: string;
  passphrase?: string | undefined;
  reason: string;
  /** Parameter overrides for this laptop, such as paths. Other parameters keep their original values. */
  params?: Readonly<Record<string, string>> | undefined;
  /** The reason for using the bundled runbook if this laptop has none with the same digest. */
  use_bundle_runbook?: string | undefined;
  /** The reason for accepting a bundle from an untrusted laptop. */
  accept_unknown_laptop?: string | undefined;
  incident?: string | undefined;
  despite_dependencies?: string | undefined;
  pace: RunPace;
  answers?: Answers | undefined;
}

export interface PreparedTakeOver {
  there: RunState;
  runbook: Runbook;
  snapshot: RunSnapshot;
  signature: SignatureState;
  readiness: ReadinessState;
  from: 'same' | 'bundle';
}

interface TakeOverTarget {
  runDir: string;
  measured: Record<string, number>;
  /** Runs that this laptop has already taken over. */
  known: readonly RunState[];
}

/** @throws EngineError like `RunManager.takeOver`, before anything is written. */
export function prepareTakeOver(
  sources: StartContext,
  source: TakeOverSource,
  request: TakeOverRequest,
  place: TakeOverTarget,
): PreparedTakeOver {
  if (request.reason.trim() === '')
    throw new EngineError('usage', 'A reason is required for the takeover.', {
      hint: 'Add --reason TEXT. The reason is recorded in the audit log.',
    });
  if (request.operator.trim() === '')
    throw new EngineError('usage', 'An operator is required for the takeover.', { hint: 'Add --operator NAME.' });
  const before = place.known.find(
    ({ created: { taken_over } }) =>
      taken_over !== undefined && taken_over.run === source.run && taken_over.vkey === source.vkey,
  );
  if (before !== undefined)
    throw new EngineError(
      'refused',
      `This laptop has already taken over run ${source.run} from ${source.device} as run ${before.id}.`,
      { hint: `To resume it, run: blackstart resume ${before.id}` },
    );
  const there = replaySourceRun(source);
  if (there.finished !== null)
    throw new EngineError(
      'refused',
      `Run ${source.run} cannot be taken over: it already ended on ${source.device} (${there.finished.state}).`,
      { hint: 'Start a new run instead.' },
    );
  if (hasOtherPlanVersion(there))
    throw new EngineError(
      'refused',
      `Run ${source.run} cannot be taken over: another version of Blackstart started it.`,
      {
        hint: 'Start a new run instead.',
      },
    );
  if (there.mode === 'tabletop')
    throw new EngineError('refused', `Run ${source.run} cannot be taken over: it is a tabletop exercise.`, {
      hint: 'Start the exercise again on this laptop.',
    });
  if (!source.known && (request.accept_unknown_laptop ?? '').trim() === '') {
    throw new EngineError(
      'waiting',
      `The key of ${source.device} is not trusted on this laptop, so the bundle could be forged.`,
      {
        hint: 'Verify the key against a copy from another source and add it to the trust folder. To continue anyway, add --accept-unknown-laptop REASON. The reason is recorded in the audit log.',
      },
    );
  }
  return { ...createLocalSnapshot(sources, there, request, place), there };
}

function replaySourceRun({ run, reader }: TakeOverSource): RunState {
  const runState = replayRun(run, reader.events({ run }), reader);
  if (runState === null)
    throw new EngineError('refused', `The start of run ${run} is missing from the bundle.`, {
      hint: 'Export the bundle again on the other laptop.',
    });
  return runState;
}

/** Uses the local runbook if it is identical. Otherwise uses the bundled one, provided the user accepts that. */
function createLocalSnapshot(
  sources: StartContext,
  there: RunState,
  request: TakeOverRequest,
  { runDir, measured }: TakeOverTarget,
): Pick<PreparedTakeOver, 'runbook' | 'snapshot' | 'signature' | 'readiness' | 'from'> {
  const { root, calls } = there.plan.snapshot;
  const missing: string[] = [];
  const here = (frozen: RunbookSnapshot): { runbook: Runbook; signature: SignatureState } => {
    const { front, sha256 } = frozen.runbook;
    const found = nullIfRefused(() => sources.findRunbook(front.id)); // Null if missing or invalid.
    if (found?.runbook.sha256 === sha256) return { runbook: found.runbook, signature: found.signature };
    missing.push(front.id);
    const path = join(runDir, basename(frozen.runbook.path));
    return { runbook: { ...frozen.runbook, path }, signature: { state: 'unsigned', signers: [] } };
  };
  const [main, ...called] = [root, ...Object.values(calls)].map((frozen) => ({ frozen, ...here(frozen) }));
  if (main === undefined) throw new Error('the snapshot has no root runbook');
  if (missing.length > 0 && (request.use_bundle_runbook ?? '').trim() === '') {
    throw new EngineError(
      'waiting',
      `This laptop does not have the version of runbook ${[...new Set(missing)].join(', ')} that the run was using.`,
      {
        hint: 'Import the same recovery kit on this laptop, or use the bundled runbook with --use-bundle-runbook REASON. The reason is recorded in the audit log. The bundled runbook looks for its files in the run folder.',
      },
    );
  }
  const freeze = (one: typeof main, given: Readonly<Record<string, string>>, complete: boolean): RunbookSnapshot =>
    freezeRunbook(
      sources,
      { ...withParamsOfMode(one.runbook, there.mode), steps: one.frozen.runbook.steps },
      { given, mode: there.mode, runDir, complete },
    );
  const copiesOf = ({ params }: RunbookSnapshot, scope: string): Record<string, string> =>
    Object.fromEntries(Object.entries(params).filter(([name]) => there.chosenCopies.has(`${scope}/${name}`)));
  const snapshot: RunSnapshot = {
    format: 1,
    root: freeze(main, { ...ownValues(root), ...changedAtTop(there), ...request.params }, true),
    measured,
    calls: Object.fromEntries(
      Object.keys(calls).flatMap((path, index): [string, RunbookSnapshot][] => {
        const one = called[index];
        return one === undefined ? [] : [[path, freeze(one, copiesOf(one.frozen, path), false)]];
      }),
    ),
  };
  return {
    runbook: main.runbook,
    snapshot,
    signature: main.signature,
    readiness: sources.readiness(main.runbook, request.params ?? {}),
    from: missing.length === 0 ? 'same' : 'bundle',
  };
}

/**
 * Returns the parameter values to carry over. Defaults that depend on local paths are omitted, so that they are
 * resolved again.
 */
function ownValues({ runbook: { front }, params, open }: RunbookSnapshot): Record<string, string> {
  return Object.fromEntries(
    Object.entries(params).filter(
      ([name]) => !open.includes(name) && variablesIn(front.params?.[name]?.default?.toString() ?? '').length === 0,
    ),
  );
}

const changedAtTop = ({ ownValues: changed }: RunState): Record<string, string> =>
  Object.fromEntries([...changed].filter(([path]) => !path.includes('/')));

export interface TakeOverRecord {
  checked: { checked?: BlobReference };
  run: string;
  run_dir: string;
  prepared: PreparedTakeOver;
  source: TakeOverSource;
  request: TakeOverRequest;
  operator: RunOperator | null;
  engine: { pid: number; start_time: string | null; boot: string };
  bundle: string | null; // SHA-256 of the Blackstart package manifest.
  incident: RunIncident | null;
}

/** Maximum number of blobs referenced by one event. */
const MAX_BLOBS_PER_EVENT = 100;

/** Stores the entries and outputs as blobs, then journals the run and its step states atomically. */
export function recordTakeOver(journal: Journal, record: TakeOverRecord): void {
  const { run, source, operator } = record;
  const entries = [...source.reader.events({ run: source.run })];
  const outputs = keepOutputs(
    journal,
    source.reader,
    entries.flatMap(({ data }) => blobReferencesIn(data)),
  );
  const events = journal.blobs.put(serializeEvents(entries));
  const created = createdEvent(journal, record, { sha256: events.sha256, size: events.size });
  const actor = operator === null ? 'engine' : `person/${operator.id}`;
  const runState = createStateHere(
    record,
    created,
    entries.flatMap((entry) => readRunEvent(entry) ?? []),
    source.reader,
  );
  const chunks = Array.from({ length: Math.ceil(outputs.length / MAX_BLOBS_PER_EVENT) }, (_, index) =>
    outputs.slice(index * MAX_BLOBS_PER_EVENT, (index + 1) * MAX_BLOBS_PER_EVENT),
  );
  const bodies: RunEventBody[] = [
    created,
    ...chunks.map((blobs): RunEventBody => ({ type: 'run.evidence', data: { blobs } })),
    ...inheritedStepEvents(record.prepared.there, source),
    ...unresolvedOutcomeEvents(runState),
  ];
  journal.appendAll(bodies.map(({ type, data }): NewEvent => ({ type, run, actor, data: asEventData(data) })));
}

/**
 * Builds a provisional initial state to derive the step events from. The journal assigns the real sequence number and
 * time.
 */
function createStateHere(
  { run, prepared }: TakeOverRecord,
  created: RunEventBody & { type: 'run.created' },
  there: readonly NonNullable<ReturnType<typeof readRunEvent>>[],
  reader: JournalReader,
): RunState {
  const { last } = prepared.there;
  const at = { seq: 1, wall: new Date(last.wall).toISOString(), boot: last.boot, up: last.up, actor: 'engine' };
  return createRunStateWithTakeover(run, planRun(prepared.snapshot), { ...created, ...at }, (blob) =>
    blob.sha256 === created.data.taken_over?.events.sha256
      ? there
      : readTakenOverEvents(reader, blob).flatMap((entry) => readRunEvent(entry) ?? []),
  );
}

/** Copies the outputs from the bundle. Outputs that are too large to read stay in the bundle. */
function keepOutputs(journal: Journal, reader: JournalReader, named: readonly BlobReference[]): BlobReference[] {
  const distinct = new Map(named.map((blob) => [blob.sha256, blob]));
  return [...distinct.values()].flatMap((blob) => {
    const bytes = nullIfRefused(() => reader.blobs.read(blob.sha256));
    if (bytes === null) return [];
    const { sha256, size } = journal.blobs.put(bytes);
    return [{ sha256, size }];
  });
}

function createdEvent(
  journal: Journal,
  { run_dir, prepared, source, request, operator, engine, bundle, incident, checked }: TakeOverRecord,
  events: BlobReference,
): RunEventBody & { type: 'run.created' } {
  const { there, snapshot, signature, readiness, from, runbook } = prepared;
  const { created } = there;
  const text = (given: string | undefined): string | null =>
    given === undefined || given.trim() === '' ? null : given.trim();
  const stored = journal.blobs.put(Buffer.from(JSON.stringify(snapshot)));
  return {
    type: 'run.created',
    data: {
      mode: there.mode,
      runbook: created.runbook,
      title: runbook.front.title,
      system: runbook.front.system,
      snapshot: { sha256: stored.sha256, size: stored.size },
      plan_version: PLAN_VERSION,
      signature: signature.state,
      vouched: { signers: [...signature.signers], version: signature.version ?? null },
      blackstart: { version: VERSION, bundle },
      outage_at: created.outage_at,
      declared_at: created.declared_at,
      operator,
      pace: request.pace,
      engine,
      readiness,
      ...checked,
      run_dir,
      acknowledged_unsigned:
        signature.state === 'signed' ? null : (created.acknowledged_unsigned ?? text(request.use_bundle_runbook)),
      proceeded_not_ready: created.proceeded_not_ready,
      ...fetchChoiceOf(created),
      ...(created.dead === undefined ? {} : { dead: created.dead }),
      ...(created.what === undefined ? {} : { what: created.what }),
      ...(incident === null ? {} : { incident }),
      taken_over: {
        run: source.run,
        device: source.device,
        vkey: source.vkey,
        known: source.known,
        bundle: source.bundle,
        head: source.head,
        events,
        at: new Date(there.last.wall).toISOString(),
        operator: there.operator && describeOperator(there.operator),
        by: operator === null ? request.operator : describeOperator(operator),
        reason: request.reason.trim(),
        runbook: from,
        acknowledged: from === 'bundle' ? text(request.use_bundle_runbook) : null,
        stranger: source.known ? null : text(request.accept_unknown_laptop),
        params: Object.keys(request.params ?? {}),
      },
    },
  };
}
