/**
 * Reads a run's report from the audit log: either a frozen revision with its signatures, or a draft of the next
 * revision. Read-only.
 */
import { findKitOpening } from './share-uses.ts';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { Report } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import { readRunEvent } from '../../../contract/run/events.ts';
import { createRunState } from '../../recovery/run/state/reduce-run.ts';
import { forecastRun } from '../../recovery/run/state/forecast.ts';
import { planRun } from '../../recovery/run/state/plan.ts';
import { RunSnapshot } from '../../../contract/run/snapshot.ts';
import { SignatureState, type Runbook } from '../../../contract/runbook.ts';
import type { StepBlock } from '../../../contract/step.ts';
import { listWitnesses } from '../../audit-log/witnesses/cosign.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { escrowedKeysOfRun } from '../../keys/register/keys-of-run.ts';
import { listRunActionItems } from '../../audit-log/action-items/reduce-action-items.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { describeDeviceKeyForReport } from '../../audit-log/journal/inspect-device-key.ts';
import { hashToWords } from '../../audit-log/journal/hash-to-words.ts';
import { openNote, parseVerifier } from '../../base/signed-note/note.ts';
import { readServiceStatus } from '../../audit-log/service-status/service-status.ts';
import { withoutKeys, readPeople } from '../../audit-log/people/people.ts';
import { buildReadinessReport } from '../../checks/readiness/build-readiness-report.ts';
import { reduceReadinessEvents, READINESS_EVENTS } from '../../checks/readiness/recorded-checks.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/test-results.ts';
import { clockEventsDuring } from '../../recovery/run/manager/clock-changes.ts';
import { readTakenOverEvents } from '../../recovery/run/manager/taken-over-events.ts';
import { VERSION } from '../../base/platform/version.ts';
import type { PlannedTimes } from './build-execution.ts';
import type { RecordFacts } from './build-integrity.ts';
import type { StepBlocks } from './build-not-verified.ts';
import { buildReport, type ReportSources } from './build-report.ts';
import { outdatesRevision, readReportHistory, type ReportHistory } from './report-history.ts';
import { readRunFacts } from './run-facts.ts';
import { readActionItems } from '../../audit-log/action-items/action-items.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { ReadinessReport } from '../../../contract/readiness.ts';
import { planChecks } from '../../checks/readiness/plan-checks.ts';
import { orderAttempts } from '../../../contract/incident-summary.ts';
import { listRunsOfIncident, readIncidentFacts } from './read-incident.ts';
import { readIncidentRunViews, readRunSummaries, readRunView } from '../../recovery/run/manager/read-runs.ts';
import { readSiteScreenshot } from './site-screenshot.ts';

export interface ReportRecord {
  reader: JournalReader;
  dataDir: string;
  clock: Clock;
  /** The device's verifier key, or null if it has none yet. */
  device: string | null;
  /** Set for an audit log inside a bundle. Defaults to the latest checkpoint in the data folder. */
  checkpoint?: Report['integrity']['checkpoint'];
}

/** A run and the source data for its report. */
export interface ReportedRun {
  view: RunView;
  runbook: Runbook; // From the run's snapshot.
  events: readonly JournalEvent[];
  history: ReportHistory;
  /** Everyone who operated a run of its incident, including this one. They are all operators of the report. */
  operators: readonly string[];
}

const OPERATOR_EVENTS = ['run.created', 'run.resumed', 'run.handed-over'];

export function readReportedRun({ reader }: ReportRecord, view: RunView): ReportedRun {
  const events = [...reader.events({ run: view.id })];
  const created = createdOf(view.id, events);
  const { runbook } = RunSnapshot.parse(
    JSON.parse(readBlobText(reader.blobs, created.data.snapshot.sha256) ?? 'null'),
  ).root;
  const history = readReportHistory(events, (sha256) => readBlobText(reader.blobs, sha256));
  const otherRuns =
    view.incident === undefined ? [] : listRunsOfIncident(reader, view.incident.id).filter((id) => id !== view.id);
  const latest = history.revisions.at(-1);
  const after = events.findLast(({ type }) => type === 'report.issued')?.seq ?? 0;
  // Systems are recovered in parallel, so the run that carries the report may not be the last to end.
  if (latest?.current === true && otherRuns.some((run) => [...reader.events({ run, after })].some(outdatesRevision)))
    latest.current = readFrozen(reader, latest.sha256)?.outage?.incident === undefined;
  const ofOthers = otherRuns.flatMap((run) => [...reader.events({ run, types: OPERATOR_EVENTS })]);
  const { operators } = readRunFacts([...events, ...ofOthers], () => null);
  return { view, runbook, events, history, operators };
}

/**
 * Returns the latest revision if nothing has been recorded since it was frozen, or otherwise a draft of the next one.
 * @param revision Selects a specific revision. Throws EngineError `not-found` if it was never issued.
 */
export function readReport(record: ReportRecord, view: RunView, revision?: number): Report {
  const run = readReportedRun(record, view);
  const { revisions } = run.history;
  const wanted =
    revision === undefined
      ? revisions.findLast(({ current }) => current)
      : revisions.find(({ number }) => number === revision);
  if (revision !== undefined && wanted === undefined)
    throw new EngineError('not-found', `The report for ${view.id} has no revision ${revision}.`, {
      hint:
        revisions.length === 0
          ? 'No revision has been signed yet.'
          : `Choose a revision from 1 to ${revisions.length}.`,
    });
  const frozen = wanted === undefined ? undefined : readFrozen(record.reader, wanted.sha256);
  if (wanted !== undefined && frozen !== undefined) return withSignatures(frozen, wanted.signatures);
  if (revision !== undefined)
    throw new EngineError(
      'refused',
      `Revision ${revision} cannot be read: its stored data is missing or was written by a different version of Blackstart.`,
      {
        hint: 'To see what is missing, run: blackstart audit-log verify. The evidence bundle contains the data under outputs/.',
      },
    );
  return draftReport(record, run);
}

/**
 * Returns undefined if the revision is missing or has an incompatible schema. The caller then falls back to a draft.
 */
function readFrozen(reader: Pick<JournalReader, 'blobs'>, sha256: string): Report | undefined {
  const text = readBlobText(reader.blobs, sha256);
  return text === null ? undefined : Report.safeParse(JSON.parse(text)).data;
}

/** Combines a frozen revision with its current signatures. */
export function withSignatures(report: Report, signatures: Report['approval']['signatures']): Report {
  return {
    ...report,
    approval: {
      ...report.approval,
      signatures,
      compliance: signatures.findLast(({ role }) => role === 'compliance-officer') ?? null,
    },
  };
}

export function draftReport(record: ReportRecord, { view, runbook, events }: ReportedRun): Report {
  const { reader, clock } = record;
  const created = createdOf(view.id, events);
  const signature = SignatureState.shape.state.safeParse(created.data.signature);
  const findings = readActionItems(reader);
  const openedKit = view.mode === 'live' ? findKitOpening(reader, events.at(-1)?.wall ?? '')?.verification : undefined;
  return buildReport({
    view,
    runbook,
    live: listRunActionItems(findings, runbook, view.id, clock.now()),
    ...incidentOf(record, view),
    lastRehearsal: findLastRehearsal(record, view),
    tested: view.restored.length === 0 ? [] : readRestoreTestMarks(reader).filter(({ at }) => at <= created.wall),
    screenshot: readSiteScreenshot(events, reader.blobs),
    hotWash: findings.washes.get(view.id) ?? null,
    signature: { state: signature.data ?? 'unsigned', signers: [] },
    readiness: readinessAtStart(reader, runbook, created),
    events: [...events, ...clockEventsDuring(reader, events)].sort((a, b) => a.seq - b.seq),
    before: takenEvents(reader, created),
    people: withoutKeys(readPeople(reader)),
    enrolments: [...reader.events({ types: ['person.enrolled', 'person.revoked'] })],
    readText: (sha256) => readBlobText(reader.blobs, sha256),
    record: recordFacts(record, events),
    plan: planOf(view.id, created, reader),
    blocks: blocksOf([...takenEvents(reader, created), ...events], reader),
    // A bundle has no key register.
    escrow: record.checkpoint === undefined ? escrowedKeysOfRun(reader, view.id, openedKit) : [],
    version: VERSION,
    now: new Date(clock.now()),
  });
}

/** An unattended rehearsal has no times for the steps of people, so it is only used if there is no attended one. */
function findLastRehearsal({ reader, clock, dataDir, checkpoint }: ReportRecord, view: RunView): RunView | undefined {
  if (view.coverage?.walk === undefined || checkpoint !== undefined) return undefined;
  const runs = readRunSummaries(reader, clock, dataDir);
  const earlier = runs
    .slice(runs.findIndex(({ id }) => id === view.id) + 1)
    .filter(
      ({ mode, state, runbook }) => mode === 'rehearsal' && state === 'succeeded' && runbook.id === view.runbook.id,
    );
  const last = earlier.find(({ coverage }) => coverage?.walk !== undefined) ?? earlier[0];
  return last && readRunView(reader, last.id, clock, dataDir);
}

/**
 * A bundle contains only one run, so it has no data on the rest of the incident. A rehearsal reports on its incident
 * only if that has several systems, and only in its last run.
 */
function incidentOf(record: ReportRecord, view: RunView): Pick<ReportSources, 'outage'> {
  const { reader, clock, dataDir, checkpoint } = record;
  const id = view.incident?.id;
  if (id === undefined || checkpoint !== undefined) return {};
  const others = readIncidentRunViews(reader, clock, dataDir).filter(
    (run) => run.incident?.id === id && run.id !== view.id,
  );
  const runs = orderAttempts([view, ...others]);
  const incident = readIncidentFacts(record, id, runs);
  return view.mode === 'live' || (runs.at(-1) === view && incident.members.length > 1)
    ? { outage: { runs, incident } }
    : {};
}

/**
 * Returns the events from all laptops that previously owned the run. Report events are excluded, because those
 * signatures cover the earlier reports.
 */
function takenEvents(reader: Pick<JournalReader, 'blobs'>, { data: { taken_over } }: Created): JournalEvent[] {
  if (taken_over === undefined) return [];
  const entries = readTakenOverEvents(reader, taken_over.events).filter(({ type }) => !type.startsWith('report.'));
  const first = entries.map(readRunEvent).find((event) => event?.type === 'run.created');
  return first?.type === 'run.created' ? [...takenEvents(reader, first), ...entries] : entries;
}

type Created = NonNullable<ReturnType<typeof readRunEvent>> & { type: 'run.created' };

function createdOf(run: string, events: readonly JournalEvent[]): Created {
  for (const stored of events) {
    const event = stored.type === 'run.created' ? readRunEvent(stored) : null;
    if (event?.type === 'run.created') return event;
  }
  throw new EngineError('not-found', `Run ${run} not found.`, { hint: 'To list all runs, run: blackstart runs' });
}

/** Returns each step's planned start and end, as forecast at the start of the run. */
function planOf(run: string, created: Created, reader: JournalReader): PlannedTimes {
  const snapshot = RunSnapshot.parse(JSON.parse(readBlobText(reader.blobs, created.data.snapshot.sha256) ?? 'null'));
  const [first] = takenEvents(reader, created);
  const began = first === undefined ? null : readRunEvent(first);
  const runState = createRunState(run, planRun(snapshot), began?.type === 'run.created' ? began : created);
  return forecastRun(runState, runState.createdAt).steps;
}

/** Each step is reported with the block that it last ran, even if the runbook was edited later in the run. */
function blocksOf(events: readonly JournalEvent[], { blobs }: JournalReader): StepBlocks {
  const newest = new Map<string, StepBlock>();
  const used = new Map<string, StepBlock>();
  for (const event of events.map(readRunEvent)) {
    if ((event?.type === 'run.created' || event?.type === 'run.edited') && event.data.snapshot !== null) {
      const text = readBlobText(blobs, event.data.snapshot.sha256);
      const steps = text === null ? [] : planRun(RunSnapshot.parse(JSON.parse(text))).steps;
      for (const { path, block } of steps) newest.set(path, block);
    } else if (event?.type === 'step.intent' || event?.type === 'step.skipped' || event?.type === 'step.simulated') {
      const block = newest.get(event.data.step);
      if (block !== undefined) used.set(event.data.step, block);
    }
  }
  return new Map([...newest, ...used]);
}

function recordFacts(record: ReportRecord, events: readonly JournalEvent[]): RecordFacts {
  const { reader, device } = record;
  const first = events[0]?.seq ?? 0;
  const last = events.at(-1)?.seq ?? 0;
  const { head } = reader;
  return {
    entries: head.size,
    head,
    device: device ?? 'unknown',
    verified: null,
    ...(record.checkpoint === undefined
      ? { device_key: describeDeviceKeyForReport(record.dataDir, reader, events) }
      : {}), // Unknown for another laptop's audit log.
    checkpoint:
      record.checkpoint === undefined
        ? latestCheckpoint(join(record.dataDir, 'checkpoints'), device)
        : record.checkpoint,
    witnessed: listWitnesses(reader),
    checkpoints: [...reader.events({ after: first, types: ['record.checkpoint'] })].filter(
      ({ seq }) => seq <= last + 1,
    ),
  };
}

/** Returns the latest checkpoint signed by this device, or null if there is none. */
function latestCheckpoint(folder: string, device: string | null): Report['integrity']['checkpoint'] {
  if (device === null || !existsSync(folder)) return null;
  const sizes = readdirSync(folder)
    .flatMap((name) => /^([1-9]\d{0,14})\.note$/u.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => b - a);
  for (const size of sizes) {
    const note = readFileSync(join(folder, `${size}.note`), 'utf8');
    const hash = rootOf(note, size, device);
    if (hash !== null) return { size, hash, words: hashToWords(hash), note };
  }
  return null;
}

function rootOf(note: string, size: number, device: string): string | null {
  try {
    const [, entries, root] = openNote(note, [parseVerifier(device)]).text.split('\n');
    return entries === String(size) && root !== undefined ? Buffer.from(root, 'base64').toString('hex') : null;
  } catch (thrown) {
    if (thrown instanceof EngineError) return null; // Audit log verification reports invalid notes.
    throw thrown;
  }
}

/** Returns readiness as of the start of the run. Later checks do not reflect what the operator knew. */
function readinessAtStart(
  reader: ReportRecord['reader'],
  runbook: ReportedRun['runbook'],
  { data, seq, wall }: ReturnType<typeof createdOf>,
): ReadinessReport {
  const kept = data.checked === undefined ? null : readBlobText(reader.blobs, data.checked.sha256);
  if (kept !== null) return ReadinessReport.parse(JSON.parse(kept));
  // Earlier versions did not store the readiness report and only evaluated the root runbook's checks.
  const { scopes, checks } = planChecks(runbook);
  return buildReadinessReport(
    { runbook, scopes, checks, missing: [] },
    reduceReadinessEvents(reader.events({ types: READINESS_EVENTS, until: seq })),
    Date.parse(wall),
    data.dead ?? readServiceStatus(reader).dead,
  );
}
