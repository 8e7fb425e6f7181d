/**
 * Extracts the report data that the run view lacks from the run's events: who did what, the tools used and the
 * deviations.
 */
import { describeOperator, type Operator } from '../../../contract/run/operator.ts';
import type { Report, ReportMessage } from '../../../contract/report.ts';
import { UNTESTED_REASON } from '../../../contract/vocabulary.ts';
import type { ClockReading } from '../../../contract/run/clock-reading.ts';
import { type RunEventOf, readRunEvent, type RunEvent } from '../../../contract/run/events.ts';
import type { TakeoverOrigin } from '../../../contract/run/summary.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import { describeClockEvent } from '../../recovery/run/manager/clock-changes.ts';

export interface SandboxFacts {
  kind: string;
  gone: boolean;
  checked: boolean;
  isKept?: true;
  isShared?: boolean | undefined;
}

export interface RunFacts {
  /** Data from the `run.created` event. */
  created: {
    declaredBy: string | null;
    vouched: { signers: string[]; version: number | null } | null;
    blackstart: { version: string; bundle: string | null } | null;
  };
  /** Display names, keyed by person ID. */
  names: Map<string, string>;
  /** First and last activity, keyed by person ID. */
  presence: Map<string, { from: string; to: string }>;
  /** The run's operators, in order. */
  operators: string[];
  /** The person who aborted the run. Null if it was not aborted, or if Blackstart aborted it. */
  abortedBy: string | null;
  /** People who gave or refused an approval, keyed by person ID. */
  approvers: Map<string, { name: string; role: string }>;
  /** The person who last started each step. */
  executors: Map<string, string>;
  /** The ids of the operators who have started or resumed the run without their passphrase. */
  unauthenticated: Set<string>;
  tools: Map<string, { program: string; sha256: string | null }[]>;
  keys: Report['data']['keys'];
  messages: ReportMessage[];
  tried: NonNullable<Report['communications']['tried']>;
  handovers: (RunEventOf<'run.handed-over'>['data'] & { at: string })[];
  /** The clock readings of each step's events, keyed by step. */
  readings: Map<string, ClockReading[]>;
  deviations: { at: string; step: string; what: string; who: string }[];
  clock: { at: string; what: string }[];
  attested: { source: string; offset_ms: number } | null;
  injects: { id: string; at: string; by: string }[];
  scratch: Map<string, SandboxFacts>;
  /** The verifier keys of this run's signing keys. */
  runKeys: string[];
  /** Steps skipped by a person. Steps skipped by a rule were never meant to run. */
  skippedByPeople: Set<string>;
  /** Steps that the runbook excludes in this mode. */
  skippedByMode: Set<string>;
  /** What each time that data loss was measured from is the time of. */
  dataTimes: Map<string, RunEventOf<'rpo.measured'>['data']['newest_of']>;
}

function noFacts(): RunFacts {
  return {
    created: { declaredBy: null, vouched: null, blackstart: null },
    names: new Map(),
    presence: new Map(),
    operators: [],
    abortedBy: null,
    approvers: new Map(),
    executors: new Map(),
    unauthenticated: new Set(),
    tools: new Map(),
    keys: [],
    messages: [],
    tried: [],
    handovers: [],
    readings: new Map(),
    deviations: [],
    clock: [],
    attested: null,
    injects: [],
    scratch: new Map(),
    runKeys: [],
    skippedByPeople: new Set(),
    skippedByMode: new Set(),
    dataTimes: new Map(),
  };
}

/** @param readText Returns the text of a blob referenced by an event, or null if it is missing. */
export function readRunFacts(events: readonly JournalEvent[], readText: (sha256: string) => string | null): RunFacts {
  const facts = noFacts();
  for (const stored of events) {
    const event = readRunEvent(stored);
    if (event === null) noteOther(facts, stored);
    else gather(facts, event, readText);
    noteReading(facts, stored);
  }
  return facts;
}

function noteReading({ readings }: RunFacts, { data: { step }, wall, boot, up }: JournalEvent): void {
  if (typeof step !== 'string') return;
  const ofStep = readings.get(step) ?? [];
  ofStep.push({ wall: Date.parse(wall), boot, up });
  readings.set(step, ofStep);
}

function noteOther(facts: RunFacts, stored: JournalEvent): void {
  if (stored.type === 'site.removed')
    for (const resource of facts.scratch.values())
      if (resource.isKept === true) resource.checked = stored.data['checked'] === true;
  const what = describeClockEvent(stored);
  if (what !== null) facts.clock.push({ at: stored.wall, what });
  const { vkey } = stored.data;
  if (stored.type === 'run.key' && typeof vkey === 'string') facts.runKeys.push(vkey);
}

function gather(facts: RunFacts, event: RunEvent, readText: (sha256: string) => string | null): void {
  if (event.actor.startsWith('person/')) markSeen(facts, event.actor.slice('person/'.length), event.wall);
  switch (event.type) {
    case 'run.created':
      if (event.data.taken_over !== undefined) return addTakeover(facts, event, event.data.taken_over);
      facts.created = {
        declaredBy: event.data.operator && describeOperator(event.data.operator),
        vouched: event.data.vouched ?? null,
        blackstart: event.data.blackstart ?? null,
      };
      addStartDeviations(facts, event);
      return addOperator(facts, event.data.operator, event.wall);
    case 'run.joined':
      return addPerson(facts, event.data, event.wall);
    case 'run.aborted': {
      const by = event.data.by ?? (event.actor.startsWith('person/') ? event.actor : null);
      facts.abortedBy = by === null ? null : nameOf(facts, by);
      return deviation(facts, event);
    }
    case 'step.released':
      facts.executors.set(event.data.step, nameOf(facts, event.actor));
      return;
    case 'step.intent':
      facts.tools.set(
        event.data.step,
        event.data.tools.flatMap(({ program, sha256 }) => (program === null ? [] : [{ program, sha256 }])),
      );
      return;
    case 'step.secret':
      return addKey(facts, {
        secret: event.data.name,
        source: event.data.source,
        fingerprint: event.data.fingerprint,
        length: event.data.length,
      });
    case 'step.approved':
    case 'step.refused':
      facts.approvers.set(event.data.by, { name: event.data.name, role: event.data.role });
      return addPerson(facts, { id: event.data.by, name: event.data.name }, event.wall);
    case 'comms.sent':
    case 'comms.told':
      facts.messages.push({
        audience: event.data.audience,
        channel: event.data.channel,
        due_at: null,
        sent_at: event.wall,
        text: readText(event.data.text.sha256) ?? '',
        reached: event.data.reached,
        ...passedOver(event.data.passed_over),
      });
      return;
    case 'status.told':
      facts.messages.push({
        audience: 'Status update',
        channel: null,
        due_at: null,
        sent_at: event.wall,
        text: event.data.text,
        reached: event.data.whom,
      });
      return;
    case 'comms.tried':
      facts.tried.push({
        audience: event.data.audience,
        channel: event.data.channel,
        whom: event.data.whom,
        at: event.wall,
        by: event.data.by,
      });
      return;
    case 'run.handed-over':
      markSeen(facts, event.data.from.id, event.wall);
      facts.handovers.push({ at: event.wall, ...event.data });
      return addOperator(facts, event.data.to, event.wall);
    case 'inject.fired':
      facts.injects.push({ id: event.data.inject, at: event.wall, by: nameOf(facts, event.data.by) });
      return;
    case 'scratch.started':
      facts.scratch.set(event.data.name, { kind: event.data.kind, gone: false, checked: false });
      return;
    case 'scratch.kept':
      facts.scratch.set(event.data.name, {
        kind: 'host',
        gone: false,
        checked: false,
        isKept: true,
        isShared: event.data.is_shared,
      });
      return;
    case 'scratch.gone':
      facts.scratch.set(event.data.name, {
        kind: facts.scratch.get(event.data.name)?.kind ?? '',
        gone: true,
        checked: event.data.checked,
      });
      return;
    case 'rpo.measured':
      facts.dataTimes.set(event.data.newest_at, event.data.newest_of);
      return;
    case 'time.attested':
      facts.attested = {
        source: `${event.data.source}, read by ${nameOf(facts, event.data.by)}`,
        offset_ms: event.data.offset_ms,
      };
      facts.clock.push({
        at: event.wall,
        what: `${nameOf(facts, event.data.by)} read ${event.data.time} from ${event.data.source}`,
      });
      return;
    default:
      if (event.type === 'run.resumed') addOperator(facts, event.data.operator, event.wall);
      return deviation(facts, event);
  }
}

function passedOver(channels: string[] | undefined): { passed_over?: string[] } {
  return channels === undefined || channels.length === 0 ? {} : { passed_over: channels };
}

/** A key that is requested more than once is listed only once. */
function addKey(facts: RunFacts, key: Report['data']['keys'][number]): void {
  const known = facts.keys.some(
    (one) =>
      one.secret === key.secret &&
      one.source === key.source &&
      one.fingerprint === key.fingerprint &&
      one.length === key.length,
  );
  if (!known) facts.keys.push(key);
}

/** Records the warnings that the operator overrode at the start, with the reasons given. */
function addStartDeviations(facts: RunFacts, { data, wall }: RunEvent & { type: 'run.created' }): void {
  const by = data.operator === null ? '' : `${describeOperator(data.operator)}: `;
  const state = data.readiness?.toLowerCase().replaceAll('_', ' ') ?? 'not ready';
  const add = (what: string, reason: string) =>
    facts.deviations.push({ at: wall, step: '', what, who: reason === UNTESTED_REASON ? reason : `${by}“${reason}”` });
  if (data.wrong_clock !== undefined) facts.clock.push({ at: wall, what: data.wrong_clock });
  if (data.acknowledged_unsigned !== null)
    add('Started with a runbook that has no trusted signature', data.acknowledged_unsigned);
  for (const { role, wanted, enrolled } of data.short_of ?? [])
    add(`Started with ${enrolled} of ${wanted} required people in the ${role} role`, data.proceeded_not_ready ?? '');
  if (data.proceeded_not_ready !== null && data.readiness?.startsWith('READY') !== true)
    add(`Started without passing the readiness checks (${state})`, data.proceeded_not_ready);
  if (data.fetch_on_target === true) {
    const what = 'Allowed the target to access the backup store and fetch the files itself';
    facts.deviations.push({
      at: wall,
      step: '',
      what,
      who: data.operator === null ? 'The operator' : describeOperator(data.operator),
    });
  }
}

/** A takeover does not replace the details recorded at the original start of the run. */
function addTakeover(
  facts: RunFacts,
  { data, wall }: RunEvent & { type: 'run.created' },
  { device, run, by, reason, acknowledged, stranger }: TakeoverOrigin,
): void {
  const why = [
    `“${reason}”`,
    ...(acknowledged === null ? [] : [`using the bundled runbook: “${acknowledged}”`]),
    ...(stranger === null ? [] : [`from a laptop with an untrusted key: “${stranger}”`]),
  ];
  facts.created = { ...facts.created, vouched: data.vouched ?? null, blackstart: data.blackstart ?? null };
  facts.deviations.push({
    at: wall,
    step: '',
    what: `Taken over from ${device}, run ${run}`,
    who: `${by}: ${why.join(', ')}`,
  });
  addOperator(facts, data.operator, wall);
}

function addOperator(facts: RunFacts, operator: Operator | null, at: string): void {
  if (operator === null) return;
  if (!facts.operators.includes(operator.id)) facts.operators.push(operator.id);
  if (operator.is_authenticated === false) facts.unauthenticated.add(operator.id);
  addPerson(facts, { id: operator.id, name: describeOperator(operator) }, at);
}

function addPerson(facts: RunFacts, person: { id: string; name: string }, at: string): void {
  facts.names.set(person.id, person.name);
  markSeen(facts, person.id, at);
}

function markSeen(facts: RunFacts, id: string, at: string): void {
  facts.presence.set(id, { from: facts.presence.get(id)?.from ?? at, to: at });
}

/** Maps `person/priya-raman` to `Priya Raman` if the name appears in the run. */
function nameOf(facts: RunFacts, actor: string): string {
  const id = actor.replace(/^person\//u, '');
  return facts.names.get(id) ?? id;
}

const BY_A_PERSON: Readonly<Partial<Record<RunEvent['type'], string>>> = {
  'step.done': 'Done manually',
  'step.deferred': 'Deferred',
  'step.overridden': 'Overridden',
  'step.retried': 'Retried',
  'step.repeated': 'Repeated',
  'step.undone': 'Undone',
  'step.stopped': 'Stopped',
};

function deviation(facts: RunFacts, event: RunEvent): void {
  if (event.type === 'run.fault')
    facts.deviations.push({ at: event.wall, step: '', what: event.data.reason, who: 'Blackstart' });
  if (event.type === 'step.skipped' && event.data.rule === 'person') facts.skippedByPeople.add(event.data.step);
  if (event.type === 'step.skipped' && event.data.rule === 'mode') facts.skippedByMode.add(event.data.step);
  const what = deviationWords(event);
  if (what === null) return;
  const { data } = event;
  const by = 'by' in data && data.by !== undefined ? nameOf(facts, data.by) : '';
  const reason = 'reason' in data && data.reason !== null && data.reason !== '' ? `“${data.reason}”` : '';
  facts.deviations.push({
    at: event.wall,
    step: 'step' in data ? (data.step ?? '') : '',
    what,
    who: [by, reason].filter((part) => part !== '').join(': '),
  });
}

function deviationWords(event: RunEvent): string | null {
  if (event.type === 'step.result')
    return event.data.ok || event.data.purpose === 'undo'
      ? null
      : event.data.purpose === 'work'
        ? 'Failed'
        : 'Post-step check failed';
  if (event.type === 'step.skipped') return event.data.rule === 'person' ? 'Skipped' : null;
  if (event.type === 'value.changed')
    return `Changed ${event.data.name} from “${event.data.was}” to “${event.data.now}”`;
  if (event.type === 'command.started')
    return `Ad-hoc ${event.data.terminal === true ? 'terminal' : 'command'} ${event.data.number} on ${event.data.target.title}${event.data.open_approvals.length === 0 ? '' : ' while an approval was pending'}`;
  if (event.type === 'step.done' && event.data.by_itself === true)
    return 'Completed despite the interruption, and its checks passed';
  if (event.type === 'step.goto') return `Continued at step ${event.data.to}`;
  if (event.type === 'step.unknown') return 'Interrupted, outcome unknown';
  if (event.type === 'run.aborted') return 'Aborted';
  if (event.type === 'run.edited')
    return event.data.snapshot === null
      ? 'Runbook edited; the previous version was used'
      : 'Runbook edited; failed and pending steps use the new version';
  if (event.type === 'run.resumed') return 'Resumed after an interruption';
  return BY_A_PERSON[event.type] ?? null;
}
