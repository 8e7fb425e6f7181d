/** Prints the progress of the runs that this process executes. */
import type { RunStepDocument } from '../../contract/run.ts';
import { describeCreatedRole } from '../../contract/run/created-roles.ts';
import { isWithinStep } from '../../contract/run/events.ts';
import { hasStages } from '../../engine/recovery/run/state/stage-pace.ts';
import { isRebuild } from '../../contract/step.ts';
import { systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { JournalEvent } from '../../engine/audit-log/journal/journal.ts';
import { listOpenWarnings } from '../../engine/recovery/run/rules/open-warnings.ts';
import type { RunState } from '../../engine/recovery/run/state/state.ts';
import { toJsonLine, toOneLine } from '../printable.ts';
import { formatStepLines } from '../run-text.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession, type Terminal } from '../terminal.ts';
import { readAdvice } from '../../engine/snapshots/image-server/server-host.ts';
import { STORE_IS_SILENT, TRANSFER_LINE, WAITING_FOR_HOST, WAITING_LINE } from '../../contract/transfer-progress.ts';
import type { Questions } from './questions.ts';
import type { StepProgress } from '../../engine/recovery/run/state/view-step.ts';
import { plainText } from '../../engine/base/tool/terminal-text.ts';
import { indent, showCommands, type TerminalPrompt } from './terminal-prompt.ts';

const isOfStep = ({ type }: JournalEvent): boolean => type.startsWith('step.') || type === 'comms.sent';

const isClientChecks = ({ steps }: RunState, step: string): boolean =>
  steps.get(step)?.plan.block.at?.verb === 'client-checks';

export interface WatchOptions {
  jsonLines?: boolean;
  /** See `TerminalPrompt`. */
  isBrief?: boolean;
  /** Shows commands and their output even if the run is unattended or a rebuild. */
  verbose?: boolean;
  /** Several systems run at once, so each line names its own. */
  namesSystems?: boolean;
}

const EVERY_MS = 10_000;
const LONGEST_LINE = 100;

/** Prints the progress of transfers. Each line names its step, because several run at once. */
class TransferLines {
  readonly #questions: Pick<Questions, 'print'>;
  readonly #shownAt = new Map<string, number>();

  constructor(questions: Pick<Questions, 'print'>) {
    this.#questions = questions;
  }

  /** Returns false if the output is not a progress line, which the engine always publishes by itself. */
  show(step: string, output: Uint8Array, title: string): boolean {
    if (output.length > LONGEST_LINE) return false;
    const line = Buffer.from(output).toString().trimEnd();
    if (line === WAITING_FOR_HOST || WAITING_LINE.test(line) || line.endsWith(STORE_IS_SILENT))
      this.#shownAt.delete(step);
    else if (!TRANSFER_LINE.test(line)) return false;
    const now = performance.now();
    if (now - (this.#shownAt.get(step) ?? -Infinity) < EVERY_MS) return true;
    // The first line has no time left yet, so the second follows at once.
    this.#shownAt.set(step, this.#shownAt.has(step) ? now : -Infinity);
    this.#questions.print(`      ${toOneLine(`${title}: ${line}`)}`);
    return true;
  }
}

/**
 * With `--json-lines`, prints each event once it is committed. Otherwise prints a line for each step that changes
 * state.
 */
export function watchRuns(
  session: Session,
  folder: DataFolder,
  { jsonLines, isBrief = false, verbose: isVerbose = false, namesSystems = false }: WatchOptions,
  questions: Questions,
): () => void {
  const { io, terminal } = session;
  const seen = new Map<string, string>();
  if (jsonLines === true)
    return folder.journal.subscribe((events) => {
      for (const event of events) io.stdout.write(toJsonLine(eventLine(event)));
    });
  const isAsked = isInteractiveSession(session);
  const progress = new StageProgress({ terminal, questions, isBrief });
  const warned = new Set<string>();
  const keyOf = (run: string, step: string): string => (namesSystems ? `${run} ${step}` : step);
  const transfers = new TransferLines(questions);
  const titles = new Map<string, string>();
  /** The steps whose results are printed as a table, when the run stops or ends. */
  const tabulated = new Set<string>();
  const showOutput = (key: string, bytes: Uint8Array): void => {
    const isTransfer = transfers.show(key, bytes, titles.get(key) ?? key);
    if (!isTransfer && (isVerbose || !(namesSystems || tabulated.has(key)))) progress.showOutput(key, bytes);
  };
  const showWarnings = (run: RunState, { type }: JournalEvent, prefix: string): void => {
    const roles = type === 'step.row-done' ? run.createdRoles.map(describeCreatedRole) : [];
    for (const warning of [...roles, ...listOpenWarnings(run)].map((text) => `Warning: ${prefix}${text}`)) {
      if (!warned.has(warning)) questions.say(terminal.paint('amber', warning));
      warned.add(warning);
    }
  };
  // The output of a step is often hidden, but the run cannot continue without the operator.
  const stopAdvising = folder.journal.subscribe((events) => {
    for (const line of readAdvice(events).flat()) questions.say(terminal.paint('amber', toOneLine(line)));
  });
  const stopWatching = folder.runs.subscribe((news) => {
    if (news.kind === 'output') showOutput(keyOf(news.run, news.step), news.bytes);
    if (news.kind === 'fault') questions.say(news.message);
    if (news.kind !== 'event' || !isOfStep(news.event)) return;
    const run = folder.runs.live(news.run)?.runState ?? folder.runs.stateOf(news.run);
    const prefix = namesSystems ? `${systemName(run.created.system)}: ` : '';
    if (!isWithinStep(news.event) || 'captures' in news.event.data) showWarnings(run, news.event, prefix);
    if (isWithinStep(news.event)) return;
    const step = news.event.data['step'];
    const own = typeof step === 'string' ? folder.runs.stepProgress(news.run, step) : null;
    if (own === null) return;
    const changed = { ...own, id: keyOf(news.run, own.id), title: `${prefix}${own.title}` };
    titles.set(changed.id, changed.title);
    if (isClientChecks(run, own.id)) tabulated.add(changed.id);
    // A rebuild has dozens of long ssh commands, which would bury its progress. So would those of several runs.
    const withCommands = isVerbose || !(namesSystems || isRebuild(run.plan));
    if (isBrief || isVerbose || namesSystems || (isAsked && hasStages(run))) progress.showChange(changed, withCommands);
    else if (news.event.type === 'step.looked' && changed.state === 'running' && changed.looked !== undefined)
      questions.say(`      ${toOneLine(`${changed.title}: ${changed.looked.words}`)}`);
    else
      for (const line of changeLines(terminal, changed, { outageAt: run.created.outage_at, seen, tabulated, isAsked }))
        questions.say(toOneLine(line));
  });
  return () => {
    stopAdvising();
    stopWatching();
  };
}

function eventLine({ seq, type, wall, actor, run, data }: JournalEvent) {
  const step = data['step'];
  return { seq, type, ...(typeof step === 'string' ? { step } : {}), run, wall, actor, data };
}

interface ChangeContext {
  outageAt: string | null;
  seen: Map<string, string>;
  tabulated: ReadonlySet<string>;
  isAsked: boolean;
}

/**
 * Returns nothing if the step's state is unchanged. In an interactive session, waiting states and failure details are
 * left to the next prompt.
 */
function changeLines(
  terminal: Terminal,
  changed: RunStepDocument,
  { outageAt, seen, tabulated, isAsked }: ChangeContext,
): string[] {
  if (seen.get(changed.id) === changed.state) return [];
  seen.set(changed.id, changed.state);
  if (isAsked && (changed.state === 'waiting' || changed.state === 'pending')) return [];
  const elapsed = outageAt === null ? undefined : (Date.now() - Date.parse(outageAt)) / 1000;
  const lines = formatStepLines(terminal, changed, elapsed);
  const isExplainedLater = isAsked || tabulated.has(changed.id);
  return isExplainedLater && (changed.state === 'failed' || changed.state === 'unknown') ? lines.slice(0, 1) : lines;
}

const LINE_FEED = 10;
/** Flush a partial line once it exceeds this size, because progress bars never print a newline. */
const HELD_BYTES = 4096;

/** Prints each command, its output and its result while a stage runs. */
class StageProgress {
  readonly #at: Pick<TerminalPrompt, 'terminal' | 'questions' | 'isBrief'>;
  readonly #shownStates = new Map<string, string>();
  /** Buffered output after the last newline, keyed by running step. */
  readonly #held = new Map<string, Buffer>();
  #looked = '';

  constructor(at: Pick<TerminalPrompt, 'terminal' | 'questions' | 'isBrief'>) {
    this.#at = at;
  }

  /** @param withCommands If false, a step that starts is printed without its commands. */
  showChange(step: StepProgress, withCommands: boolean): void {
    const { id, looked } = step;
    if (step.state === 'running' && looked !== undefined && looked.words !== this.#looked) {
      this.#looked = looked.words;
      this.#at.questions.say(indent(looked.words, '      '));
    }
    if (this.#shownStates.get(id) === step.state) return;
    this.#shownStates.set(id, step.state);
    this.#print(this.#held.get(id));
    this.#held.delete(id);
    if (step.off_path !== true && step.state !== 'waiting' && step.state !== 'pending')
      this.#showStep(step, withCommands);
  }

  showOutput(step: string, bytes: Uint8Array): void {
    const before = this.#held.get(step);
    if (before === undefined) return;
    const all = Buffer.concat([before, bytes]);
    const whole = all.lastIndexOf(LINE_FEED) + 1;
    const end = all.length - whole > HELD_BYTES ? all.length : whole;
    this.#print(all.subarray(0, end));
    this.#held.set(step, all.subarray(end));
  }

  #showStep(step: StepProgress, withCommands: boolean): void {
    if (step.state === 'running' && this.#at.isBrief === true) return;
    const rows = formatStepLines(this.#at.terminal, { ...step, id: step.title });
    // After a failure, the next prompt shows the reason.
    for (const row of step.waiting_for === null ? rows : rows.slice(0, 1)) this.#at.questions.say(`  ${row}`);
    // A simulated step has no output, so its commands are all there is to show.
    if (step.simulated && step.walked === undefined && withCommands && (step.rows ?? step.commands).length > 0)
      showCommands({ questions: this.#at.questions }, step, '      ');
    if (step.state !== 'running') return;
    if (withCommands) showCommands(this.#at, step, '      ');
    this.#held.set(step.id, Buffer.alloc(0));
  }

  #print(bytes: Buffer | undefined): void {
    const text = bytes === undefined ? '' : plainText(bytes).trimEnd();
    if (text !== '') this.#at.questions.print(indent(text, '      │ '));
  }
}
