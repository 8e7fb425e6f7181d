/** Prompts for what a run needs before it starts: parameters, the operator, and reasons for overriding any warnings. */
import { describeError, EngineError, toEnvelope } from '../../contract/errors.ts';
import { joinLines } from '../../contract/escape-invisible.ts';
import { NOT_ISOLATED } from '../../contract/isolation.ts';
import { TIME_EXAMPLES } from '../../contract/typed-time.ts';
import { formatDuration, formatUtcDateTime } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/console/data-folder/open-data-folder.ts';
import { parseIncidentTime } from '../../engine/recovery/incident/incident-times.ts';
import type { CopyListings } from '../../engine/recovery/copies/offer-copies.ts';
import type { StartRequest } from '../../engine/recovery/run/manager/start.ts';
import { WHY_NOT_READY } from '../../engine/recovery/run/manager/validate-start.ts';
import type { Session } from '../session.ts';
import { chooseFrom } from './choose-from.ts';
import { askPassphrase } from './terminal-prompt.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from './questions.ts';
import {
  isLateCopy,
  type OfferedCopy,
  secondsLostWith,
  warnOfNewerMatch,
  whyLossUnknown,
  describeCopyStatus,
} from '../../contract/copies.ts';
import { roundedDuration } from '../../contract/outage-words.ts';
import { findFailure } from '../../contract/place-tests.ts';
import { proveOfferedCopy } from '../../engine/console/tasks/prove-offered-copy.ts';
import { testPlaces } from '../../engine/console/tasks/test-places/test-places.ts';
import { printTargetTests } from './print-target-tests.ts';
import { chooseCopy } from './choose-copy.ts';

interface Start {
  questions: Questions;
  folder: DataFolder;
  /** Caches the restore point listing of each backup across calls. */
  prepare: (request: StartRequest) => ReturnType<DataFolder['runs']['prepare']>;
}

/** @throws EngineError `waiting` if the user cancels, in which case nothing has been started */
export async function askBeforeStart(
  session: Session,
  folder: DataFolder,
  request: StartRequest,
  { isScripted }: { isScripted: boolean },
): Promise<StartRequest> {
  const questions = new Questions(session.io);
  const listings: CopyListings = new Map();
  const start: Start = { questions, folder, prepare: (asked) => folder.runs.prepare(asked, listings) };
  return failIfCancelled(async () => {
    const known = { ...request, params: await askParams(session, start, request) };
    if (known.mode === 'rehearsal' && !isScripted) await askWithoutIsolation(start, known);
    if (known.mode !== 'live') return known;
    const operator = known.operator ?? (await askOperatorName(questions, folder));
    const passphrase = known.passphrase ?? (await passphraseOf(questions, folder, operator));
    const timed = { ...known, operator, passphrase, outage_at: await resolveIncidentStart(start, known, isScripted) };
    if (isScripted) return askReasons(start, timed);
    const withCopies = { ...timed, params: await askCopies(start, timed) };
    return askReasons(start, { ...withCopies, params: await confirmTargets(start, withCopies) });
  });
}

async function askWithoutIsolation({ questions, prepare }: Start, request: StartRequest): Promise<void> {
  if ((await prepare(request)).is_unisolated !== true) return;
  questions.say(NOT_ISOLATED.beforeRehearsal);
  if (!/^y(?:es)?$/iu.test((await questions.line('Rehearse without isolation? [y/N] ')).trim()))
    throw new QuestionCancelled('declined');
}

async function resolveIncidentStart(
  { questions, prepare }: Start,
  request: StartRequest,
  isScripted: boolean,
): Promise<string | undefined> {
  if (request.incident !== undefined) return request.outage_at;
  const { outage } = await prepare(request);
  if (outage?.is_own === true) {
    questions.say(
      `This is another attempt for the incident that started at ${formatUtcDateTime(outage.outage_at)}. The start time is unchanged.`,
    );
    return outage.outage_at;
  }
  if (request.outage_at !== undefined) return request.outage_at;
  if (!isScripted) return askOutageTime(questions);
  questions.say(
    'Without --incident-start, the time before the disaster was declared is not counted. You can set the incident start later with "incident correct".',
  );
  return undefined;
}

/** Skips the prompt if the latest restore point is verified or is the only one, and no newer backup matches. */
async function askCopies(
  { questions, folder, prepare }: Start,
  request: StartRequest,
): Promise<StartRequest['params']> {
  const params = { ...request.params };
  const outage = Date.parse(
    parseIncidentTime('--incident-start', request.outage_at, Date.now()) ?? new Date().toISOString(),
  );
  for (;;) {
    const { copies } = await prepare({ ...request, params });
    const slot = copies.find((one) => !(one.name in params) && one.chosen !== null);
    if (slot?.chosen == null) {
      for (const { title, problem } of copies)
        if (problem !== null) questions.say(`Restore points for ${title}: ${problem}`);
      return params;
    }
    const prove = async ({ name: copy }: OfferedCopy): Promise<void> => {
      questions.say(`Testing ${copy}…`);
      const asked = { id: slot.called ?? request.id, check: slot.check, copy, by: request.operator ?? '' };
      questions.say(await proveOfferedCopy(folder, asked).then(({ summary }) => summary, describeError));
    };
    const warning = warnOfNewerMatch(slot, slot.chosen);
    if (warning !== null) questions.say(joinLines(warning));
    const isSound =
      (warning ?? slot.chosen.suspect) === undefined &&
      slot.chosen.standing === 'proven' &&
      !isLateCopy(slot.chosen, outage);
    const isClear = isSound || slot.copies.length === 1;
    const copy = isClear ? slot.chosen : await chooseCopy(questions, slot, outage, prove);
    if (copy === null) continue;
    params[slot.name] = copy.value;
    const lost = secondsLostWith(copy, outage);
    const loss =
      lost === null ? whyLossUnknown(copy, outage).warning : `Estimated data loss: ${roundedDuration(lost)}.`;
    questions.say(`Restore point for ${slot.title}: ${copy.name}. ${describeCopyStatus(copy)}. ${loss}`);
  }
}

async function confirmTargets(
  { questions, folder, prepare }: Start,
  request: StartRequest,
): Promise<StartRequest['params']> {
  const params = { ...request.params };
  for (;;) {
    const tests = await testPlaces(folder, request.id, params);
    const prepared = await prepare({ ...request, params });
    printTargetTests(questions, tests, prepared.copies);
    const listed = prepared.questions
      .filter(({ name }) => prepared.of_places.includes(name))
      .map(({ name, value }) => ({ id: name, name: `${name} = ${value || '(not set)'}` }));
    if (findFailure(tests) === null || listed.length === 0) return params;
    const chosen = await chooseFrom(
      { questions, empty: null },
      listed,
      'Parameter to change (number or name; Enter to continue): ',
    );
    if (chosen === null) return params;
    const value = (await questions.line(`New value for ${chosen.id}: `)).trim();
    const { problem } =
      (await prepare({ ...request, params: { ...params, [chosen.id]: value } })).questions.find(
        ({ name }) => name === chosen.id,
      ) ?? {};
    if (problem == null) params[chosen.id] = value;
    else questions.say(`Invalid value: ${problem}.`);
  }
}

/** Authenticates the operator who resumes a live run. */
export async function askResumingOperator(
  session: Session,
  folder: DataFolder,
  named: string,
): Promise<{ operator: string; passphrase: string }> {
  return failIfCancelled(async () => ({
    operator: named,
    passphrase: await passphraseOf(new Questions(session.io), folder, named),
  }));
}

async function failIfCancelled<T>(ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (thrown) {
    if (thrown instanceof QuestionCancelled)
      throw new EngineError('waiting', 'The run was not started.', { hint: 'To start it, run the command again.' });
    throw thrown;
  }
}

async function askParams(
  { typedPath }: Session,
  { questions, prepare }: Start,
  request: StartRequest,
): Promise<StartRequest['params']> {
  const params: Record<string, string> = { ...request.params };
  for (;;) {
    const open = (await prepare({ ...request, params })).questions.find(({ problem }) => problem !== null);
    if (open === undefined) return params;
    questions.say(`${open.name}: ${open.problem ?? ''}`);
    const value = (await questions.line(`Value for ${open.name}: `)).trim();
    if (value !== '') params[open.name] = open.type === 'file' || open.type === 'directory' ? typedPath(value) : value;
  }
}

async function askReasons({ questions, prepare }: Start, request: StartRequest): Promise<StartRequest> {
  const known = { ...request };
  const { needs, signature, readiness, short_of, doubt } = await prepare(known);
  if (needs.includes('unsigned') && known.acknowledge_unsigned === undefined) {
    known.acknowledge_unsigned = await askWhy(questions, `This runbook has no trusted signature (${signature.state}).`);
  }
  if (needs.includes('not-ready') && known.proceed_not_ready === undefined) {
    const few = short_of.map(({ role, wanted, enrolled }) => `${role}: ${wanted} required, ${enrolled} enrolled`);
    known.proceed_not_ready = await askWhy(
      questions,
      [WHY_NOT_READY[readiness], doubt ?? '', ...few.map((one) => `Not enough people with the role ${one}.`)]
        .filter((words) => words !== '')
        .join(' '),
    );
  }
  return known;
}

/** There is no default, because defaulting to "now" would make the recovery look faster than it was. */
async function askOutageTime(questions: Questions): Promise<string> {
  questions.say(`Recovery time is measured from the incident start. An estimate is fine. ${TIME_EXAMPLES}`);
  for (;;) {
    const typed = (await questions.line('Incident start (UTC): ')).trim();
    const now = Date.now();
    try {
      const at = parseIncidentTime('Incident start', typed === '' ? undefined : typed, now);
      if (at === null) continue;
      const ago = formatDuration(Math.max(0, Math.round((now - Date.parse(at)) / 1000)));
      questions.say(
        `Incident started at ${formatUtcDateTime(at)}, ${ago} ago. You can change this later with "incident correct".`,
      );
      return at;
    } catch (thrown) {
      const { message, hint = '' } = toEnvelope(thrown);
      questions.say(`${message} ${hint}`);
    }
  }
}

async function askWhy(questions: Questions, what: string): Promise<string> {
  questions.say(what);
  for (;;) {
    const reason = (
      await questions.line('Reason for starting anyway (recorded in the audit log; Ctrl-C to cancel): ')
    ).trim();
    if (reason !== '') return reason;
  }
}

async function askOperatorName(questions: Questions, folder: DataFolder): Promise<string> {
  const people = folder.people.list().filter(({ revoked_at }) => revoked_at === null);
  if (people.length === 0)
    throw new EngineError(
      'usage',
      'A live run requires an enrolled operator, but no people are enrolled on this laptop.',
      {
        hint: 'To enroll yourself, run: blackstart people enroll "YOUR NAME" --role operator',
      },
    );
  for (;;) {
    const person = await chooseFrom({ questions }, people, 'Operator (number or name): ');
    if (person !== null) return person.id;
  }
}

/** Rejects a name that is not enrolled before prompting for the passphrase. */
async function passphraseOf(questions: Questions, folder: DataFolder, named: string): Promise<string> {
  const person = folder.people.findNamed(named);
  if (person === null)
    throw new EngineError('refused', `${named} is not enrolled on this laptop.`, {
      hint: 'Specify an enrolled person with --operator. To list them, run: blackstart people list',
    });
  const passphrase = await askPassphrase({ folder, questions }, person);
  if (passphrase === null)
    throw new EngineError('waiting', `The run was not started because the passphrase for ${person.name} is required.`, {
      hint: 'Run the command again and enter the passphrase.',
    });
  return passphrase;
}
