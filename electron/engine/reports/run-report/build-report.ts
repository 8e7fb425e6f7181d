/**
 * Builds a report from a run's view and events. It is a pure function, so a report can be regenerated from the audit
 * log.
 */
import type { ActionItem, RecordedHotWash } from '../../../contract/after-action.ts';
import type { IncidentFacts } from '../../../contract/incident-summary.ts';
import { NOT_ISOLATED } from '../../../contract/isolation.ts';
import type { CheckResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { Person } from '../../../contract/audit-log.ts';
import type { EscrowedKey, Report, ReportStep } from '../../../contract/report.ts';
import { ReportActionItem } from '../../../contract/report-facts.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook, SignatureState } from '../../../contract/runbook.ts';
import { addPeriod, optionalSeconds } from '../../../contract/scalars.ts';
import { formatUtcTime } from '../../../contract/wording.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import type { RestoreTestMark } from '../../recovery/point-selection/test-results.ts';
import { backupRows, foundBackups, buildReconciliation, isAmong } from './build-data.ts';
import { programBaseName, buildExecution, buildLines, listNotExecuted, type PlannedTimes } from './build-execution.ts';
import { buildIntegrity, type RecordFacts } from './build-integrity.ts';
import { checkApprovals, type CheckedApproval } from './build-approvals.ts';
import { buildHandovers } from './build-handovers.ts';
import { buildNotVerified, type StepBlocks } from './build-not-verified.ts';
import { buildPeople } from './build-people.ts';
import { readReportHistory, toRevisionSignatures, type ReportHistory } from './report-history.ts';
import { readRunFacts, type RunFacts, type SandboxFacts } from './run-facts.ts';
import { shownSteps } from './shown-steps.ts';
import { buildResults } from './build-results.ts';
import { communications } from './build-communications.ts';
import { summariseIncident } from '../../../contract/summarise-incident.ts';
import { isLateRunEvent } from '../../../contract/run/events.ts';
import { recoveryEndOf } from '../../../contract/run/recovery-end.ts';
import { movesDueDate } from '../../../contract/tabletop/result.ts';
import { toReportActionItem } from './report-action-item.ts';
import { findingsFor } from '../../../contract/findings.ts';
import { buildWalk } from './build-walk.ts';

export interface ReportSources {
  view: RunView;
  runbook: Runbook; // From the run's snapshot.
  signature: SignatureState;
  /** Readiness at the start of the run. */
  readiness: ReadinessReport | null;
  /** The events of this run, in order. */
  events: readonly JournalEvent[];
  /** After a takeover, the events from the original run on the other laptop. */
  before?: readonly JournalEvent[];
  people: readonly Person[];
  /** All `person.enrolled` and `person.revoked` events in the journal. */
  enrolments: readonly JournalEvent[];
  /** Returns the text of a blob, or null if it is missing. */
  readText: (sha256: string) => string | null;
  record: RecordFacts;
  plan?: PlannedTimes;
  /** Defaults to the blocks of `runbook`. */
  blocks?: StepBlocks;
  /** Verifications and uses of recovery keys that belong to this run. */
  escrow?: readonly EscrowedKey[];
  /** The independently tracked action items from this run, and the known gaps of its runbook. */
  live?: readonly ActionItem[];
  screenshot?: Report['site_screenshot'];
  hotWash?: RecordedHotWash | null;
  /** The results of restore tests and backup checks from before the run, oldest first. */
  tested?: readonly RestoreTestMark[];
  /** The rehearsal that an attended one is compared with. */
  lastRehearsal?: RunView | undefined;
  /** The incident, with all its runs. */
  outage?: { runs: readonly RunView[]; incident: IncidentFacts };
  version: string;
  now: Date;
}

export function buildReport(sources: ReportSources): Report {
  const { view, runbook, events, readText } = sources;
  const facts = readRunFacts([...(sources.before ?? []), ...events], readText);
  const history = readReportHistory(events, readText);
  const checks = sources.readiness?.checks ?? [];
  const approvals = checkApprovals(sources);
  const execution = buildExecution(view, facts, sources.plan ?? new Map(), toolVersions(checks), approvals);
  const gaps = buildNotVerified(view, sources.blocks ?? new Map(runbook.steps.map(({ id, block }) => [id, block])));
  const results = buildResults(view, facts, history, gaps.not_proven?.length ?? 0);
  const spans = closedSpans(view, events);
  const items = findings(runbook, history, sources.live ?? []);
  return {
    blackstart_report: 1,
    generated_at: sources.now.toISOString(),
    generated_with: sources.version,
    ...(view.mode === 'live' || sources.outage !== undefined
      ? { outage: summariseIncident(sources.outage?.runs ?? [view], view.closing ?? null, sources.outage?.incident) }
      : {}),
    identity: identity(sources, facts, history),
    scope: scope(view, runbook, execution, facts, history),
    objectives: objectives(runbook, history),
    people: buildPeople(
      { ...view, present: [...view.present, ...listExerciseParticipants(view)] },
      facts,
      history.facts.people,
      sources.people,
    ),
    ...buildHandovers(view.id, facts, sources.people, readText),
    activation: activation(view, runbook, facts, history),
    readiness: readinessGroup(sources.readiness, facts, view),
    execution,
    not_executed: listNotExecuted(view),
    lines: buildLines({ ...view, spans }, sources.now),
    ...gaps,
    ...buildWalk(view, sources.lastRehearsal),
    ...(view.rebuild === undefined ? {} : { rebuild: view.rebuild }),
    ...(view.findings === undefined ? {} : { carried_findings: findingsFor('report', view.findings) }),
    ...(view.health_checks === undefined ? {} : { health_checks: view.health_checks }),
    ...(sources.screenshot === undefined ? {} : { site_screenshot: sources.screenshot }),
    data: dataGroup(sources, checks, execution, facts, history),
    results,
    communications: communications(view, runbook, facts, history),
    findings: items,
    ...(sources.hotWash === undefined || sources.hotWash === null ? {} : { hot_wash: sources.hotWash }),
    escrow: escrowGroup(sources, facts),
    approval: approval(sources, runbook, history),
    integrity: buildIntegrity(sources.record, view, runbook, facts, events, checks),
    deviations: deviations(view, facts, approvals),
    notes: view.notes,
    timeline: {
      spans,
      lanes: view.steps.map(({ id, lane, number }) => ({ step: id, lane, number })),
      injects: facts.injects.map((inject) => ({
        ...inject,
        title: (view.exercise ?? runbook).injects.find(({ id }) => id === inject.id)?.title ?? inject.id,
      })),
    },
    exercise: view.exercise ?? null,
    ...(view.exercise === undefined ? {} : { improvement_plan: foundInRun(items, sources, history) }),
    ...(view.taken_over === undefined ? {} : { taken_over: view.taken_over }),
    said: history.said,
  };
}

/** Returns the exercise participants who are not already listed as present. */
function listExerciseParticipants({ exercise, present }: RunView): RunView['present'] {
  return (exercise?.people ?? [])
    .filter(({ id, presence }) => presence !== 'missing' && !present.some((person) => person.id === id))
    .map(({ id, name, role }) => ({ id, name, role }));
}

/** If no process owns the run, open spans end at its last entry rather than when the report is generated. */
function closedSpans({ spans, state }: RunView, events: readonly JournalEvent[]): Report['timeline']['spans'] {
  const last = events.findLast(
    ({ type, run }) => run !== null && !type.startsWith('report.') && !isLateRunEvent(type),
  )?.wall;
  return state === 'running' || last === undefined ? spans : spans.map((span) => ({ ...span, to: span.to ?? last }));
}

function identity(
  { view, runbook, signature, now }: ReportSources,
  { created }: RunFacts,
  { facts }: ReportHistory,
): Report['identity'] {
  const started = new Date(view.outage_at ?? view.declared_at ?? now.toISOString());
  const { front } = runbook;
  const vouched = created.vouched ?? { signers: signature.signers, version: signature.version ?? null };
  return {
    run: view.id,
    type: view.mode === 'rehearsal' ? (facts.type ?? rehearsalReportType(runbook)) : view.mode,
    title: view.title,
    system: view.system,
    scenario: view.exercise?.scenario ?? front.scenario,
    severity: facts.severity ?? front.severity,
    trigger: facts.trigger ?? null,
    quarter: facts.quarter ?? `${started.getUTCFullYear()} Q${Math.floor(started.getUTCMonth() / 3) + 1}`,
    state: view.state,
    runbook: {
      id: view.runbook.id,
      owner: front.owner,
      sha256: view.runbook.sha256,
      reviewed: front.reviewed,
      version:
        vouched.version === null ? `as reviewed on ${front.reviewed}` : `version ${vouched.version} of the signed set`,
      signature: {
        ...signature,
        signers: vouched.signers,
        ...(vouched.version === null ? {} : { version: vouched.version }),
      },
    },
    blackstart: { version: created.blackstart?.version ?? null, bundle_sha256: created.blackstart?.bundle ?? null },
  };
}

/** If a runbook is only scheduled as a restore test, every rehearsal of it is reported as one. */
function rehearsalReportType({ front }: Runbook): 'rehearsal' | 'restore test' {
  const kinds = (front.drills ?? [])
    .map(({ kind }) => kind)
    .filter((kind) => kind === 'rehearsal' || kind === 'restore-test');
  return kinds.length > 0 && kinds.every((kind) => kind === 'restore-test') ? 'restore test' : 'rehearsal';
}

const ENVIRONMENT: Readonly<Record<RunView['mode'], string>> = {
  live: 'Production',
  rehearsal: 'Sandbox, separate from production',
  tabletop: 'None: no commands were run',
};

function scope(
  view: RunView,
  runbook: Runbook,
  execution: readonly ReportStep[],
  facts: RunFacts,
  history: ReportHistory,
): Report['scope'] {
  const left = shownSteps(execution)
    .filter(({ verdict: v }) => v === 'not executed')
    .map(({ title, deviation }) => ({ what: title, reason: deviation ?? 'not reached' }));
  return {
    components: (runbook.front.components ?? []).map(({ title }) => title),
    data_classes: history.facts.data_classes ?? (runbook.front.targets?.classes ?? []).map(({ title }) => title),
    third_parties: history.facts.third_parties ?? null,
    environment: isOnlyWalked(view, facts)
      ? 'None was created: people walked through the steps'
      : ENVIRONMENT[view.mode],
    segregation: [
      history.facts.segregation ?? segregation(view, facts),
      ...(view.server_isolated === false ? [NOT_ISOLATED.rehearsal] : []),
    ].join(' '),
    params: view.params,
    exclusions: [...left, ...(history.facts.exclusions ?? [])],
    compliance: runbook.front.compliance ?? [],
  };
}

function describeRemoval({ gone, checked, isKept, isShared }: SandboxFacts): string {
  const kept = isShared === true ? 'kept for the other systems of the rehearsal' : 'kept for inspection after the run';
  if (isKept === true) return `${kept}${checked ? ', then removed, removal verified' : ''}`;
  if (!gone) return 'NOT removed';
  return checked ? 'removed, removal verified' : 'removed';
}

const isOnlyWalked = (view: RunView, { scratch }: RunFacts): boolean =>
  view.coverage?.walk !== undefined && scratch.size === 0;

function segregation(view: RunView, facts: RunFacts): string {
  const { scratch } = facts;
  if (isOnlyWalked(view, facts))
    return 'People were told to change nothing in production. Commands ran only in the form that the author wrote for a rehearsal.';
  if (view.mode === 'tabletop') return 'No systems were changed.';
  if (view.mode === 'live') return 'None: the run targeted production.';
  const own = [...scratch].map(([name, resource]) => `${name} (${resource.kind}), ${describeRemoval(resource)}`);
  return own.length === 0
    ? 'The runbook defines separate targets for rehearsals.'
    : `Created for this rehearsal only: ${own.join('; ')}.`;
}

function objectives({ front }: Runbook, { facts }: ReportHistory): Report['objectives'] {
  const targets = front.targets;
  return {
    rto_s: optionalSeconds(targets?.rto),
    rpo_s: optionalSeconds(targets?.rpo),
    recommended: targets?.recommended ?? false,
    success: [...new Set((front.drills ?? []).flatMap(({ success }) => success ?? []))],
    assumptions: facts.assumptions ?? null,
    classes: (targets?.classes ?? []).map(({ title, rto, rpo }) => ({
      title,
      rto_s: optionalSeconds(rto),
      rpo_s: optionalSeconds(rpo),
    })),
  };
}

function activation(
  view: RunView,
  runbook: Runbook,
  { created, abortedBy }: RunFacts,
  { facts }: ReportHistory,
): Report['activation'] {
  return {
    outage_at: view.outage_at,
    ...(view.outage_corrections === undefined ? {} : { outage_corrections: view.outage_corrections }),
    declared_at: view.declared_at,
    declared_by: facts.declared_by ?? created.declaredBy,
    criterion: runbook.front.activation?.criterion ?? null,
    criterion_met: facts.criterion_met ?? null,
    restored_at: view.mode === 'tabletop' || view.coverage?.is_demo === true ? null : recoveryEndOf(view),
    finished_at: view.finished_at,
    deactivated_at: facts.deactivated_at ?? view.finished_at,
    deactivated_by: facts.deactivated_by ?? abortedBy,
  };
}

function readinessGroup(readiness: ReadinessReport | null, facts: RunFacts, view: RunView): Report['readiness'] {
  const begun = view.declared_at ?? view.outage_at;
  const at = facts.presence.size === 0 && begun === null ? null : begun;
  const age = ({ checked_at }: CheckResult): number | null =>
    checked_at === null || at === null
      ? null
      : Math.max(0, Math.round((Date.parse(at) - Date.parse(checked_at)) / 1000));
  return {
    state: readiness?.state ?? null,
    at,
    checks: (readiness?.checks ?? []).map((check) => ({ ...check, age_s: age(check) })),
  };
}

/** Maps the digest and the name of each tool examined by readiness checks to its version. */
function toolVersions(checks: readonly CheckResult[]): Map<string, string> {
  const versions = new Map<string, string>();
  for (const {
    kind,
    evidence: { path, sha256, version },
  } of checks) {
    if (kind !== 'tool' || typeof version !== 'string') continue;
    if (typeof path === 'string') versions.set(programBaseName(path), version);
    if (typeof sha256 === 'string') versions.set(sha256, version);
  }
  return versions;
}

function dataGroup(
  { view, readText, tested }: ReportSources,
  checks: readonly CheckResult[],
  execution: readonly ReportStep[],
  facts: RunFacts,
  history: ReportHistory,
): Report['data'] {
  const found = foundBackups(checks, execution, readText);
  const backups = backupRows(found, view, tested);
  const source = facts.dataTimes.get(view.rpo.newest_at ?? '') ?? 'row';
  return {
    backups,
    reconciliation: buildReconciliation(
      found.filter((one) => isAmong(one, backups)),
      execution,
      history.facts.reconciliation,
    ),
    newest_row: view.rpo.newest_at,
    ...(source === 'row' ? {} : { newest_of: source }),
    keys: facts.keys,
  };
}

const UNKNOWN = {
  description: null,
  severity: null,
  root_cause: null,
  action: null,
  owner: null,
  due: null,
  status: 'open',
  retest: null,
};

/**
 * Merges the runbook's known gaps with this run's action items by ID. Manually entered details take precedence, and the
 * current status is applied last.
 */
function findings(runbook: Runbook, { facts }: ReportHistory, live: readonly ActionItem[]): ReportActionItem[] {
  const all = new Map<string, ReportActionItem>();
  const known = runbook.findings.map(({ text: description, ...finding }) => ({ description, ...finding }));
  for (const finding of [...known, ...(facts.findings ?? [])]) {
    const said = Object.fromEntries(Object.entries(finding).filter(([, value]) => value !== undefined));
    all.set(finding.id, ReportActionItem.parse({ ...UNKNOWN, ...all.get(finding.id), ...said }));
  }
  for (const finding of live) all.set(finding.id, toReportActionItem(finding));
  return [...all.values()];
}

/** Excludes the gaps that the runbook already listed. */
function foundInRun(
  items: ReportActionItem[],
  { view, live = [] }: ReportSources,
  { facts }: ReportHistory,
): ReportActionItem[] {
  const own = [...live.filter(({ run }) => run === view.id), ...(facts.findings ?? [])];
  return items.filter(({ id }) => own.some((item) => item.id === id));
}

/** If the run used a recovery key that has no matching verification, only the use is reported. */
function escrowGroup({ escrow = [], view }: ReportSources, { keys }: RunFacts): EscrowedKey[] {
  const used = keys.filter(
    ({ source, secret }) =>
      source.startsWith('escrow') && !escrow.some(({ key }) => source.includes(key) || key === secret),
  );
  return [
    ...escrow,
    ...used.map(({ secret, source }): EscrowedKey => ({
      key: source.replace(/^escrow\s*/u, '') || secret,
      version: null,
      at: null,
      purpose: view.mode,
      level: null,
      strength: null,
      commitment: null,
      quorum: null,
      shares: [],
      destruction: null,
      witnesses: [],
      result: `Provided to this run as ${secret}`,
    })),
  ];
}

function approval({ now, events, view }: ReportSources, runbook: Runbook, history: ReportHistory): Report['approval'] {
  const { facts, revisions, corrections } = history;
  const over = events.find(({ type }) => type === 'run.finished')?.wall;
  return {
    author: facts.author ?? 'Blackstart, generated from the audit log',
    reviewer: facts.reviewer ?? null,
    reviewed: runbook.front.reviewed,
    compliance: null,
    retention: facts.retention ?? null,
    next_due: facts.next_due ?? nextExercise(exercisesHeld(runbook, view), over === undefined ? now : new Date(over)),
    revision: { number: revisions.length + 1, issued_at: null },
    signatures: [],
    earlier: revisions.map(toRevisionSignatures),
    corrections,
  };
}

type Exercises = NonNullable<Runbook['front']['drills']>;

/** A tabletop exercise only advances the tabletop schedule, and only if its outcome qualifies. */
function exercisesHeld({ front: { drills = [] } }: Runbook, { tabletop, coverage }: RunView): Exercises {
  if (coverage?.walk?.has_failed === true) return [];
  return tabletop === undefined
    ? drills
    : drills.filter(({ kind }) => kind === 'tabletop' && movesDueDate(tabletop.outcome));
}

/** Returns the earliest due date for the next exercise, measured from the end of the run. */
function nextExercise(drills: Exercises, from: Date): string | null {
  const dates = drills.flatMap(({ every }) => (every === undefined ? [] : [addPeriod(from, every).toISOString()]));
  return dates.sort()[0] ?? null;
}

/** Lists the steps that missed their runbook deadline, even if they succeeded. */
function missedWindows({ steps }: RunView): Report['deviations'] {
  return steps.flatMap(({ number, title, due, finished_at }) =>
    due?.met === false && due.by !== null
      ? [
          {
            at: finished_at,
            step: `${number} ${title}`,
            what: `Missed deadline: due by ${formatUtcTime(due.by)} UTC`,
            who: 'Blackstart',
          },
        ]
      : [],
  );
}

function deviations(view: RunView, facts: RunFacts, approvals: readonly CheckedApproval[]): Report['deviations'] {
  const titles = new Map(view.steps.map(({ id, number, title }) => [id, `${number} ${title}`]));
  const invalid = approvals
    .filter(({ signature }) => signature.state === 'invalid')
    .map(({ at, step, by }) => ({
      at,
      step,
      what: 'Approval without a valid signature',
      who: facts.names.get(by) ?? by,
    }));
  const said = [...facts.deviations, ...invalid].map(({ at, step, what, who }) => ({
    at,
    step: titles.get(step) ?? step,
    what,
    who,
  }));
  return [...said, ...missedWindows(view)].sort((one, other) => compareCodeUnits(one.at ?? '', other.at ?? ''));
}
