/** The only printer of actions. It turns the list that a run executes into the body of a bash function. */
import type { Assertion, WaitUntil } from '../../contract/assertion.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import type { Capture, StepAction } from '../../contract/step.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { isTaskName, type TaskName } from '../runbooks/system-file/rebuild/declared-tasks.ts';
import type { ActionValues } from './action-values.ts';
import { unprintable } from './printed-step.ts';
import type { Procedure } from './procedure.ts';
import { quote } from './shell-syntax.ts';

const ACTION_FUNCTIONS = scriptFile(new URL('./action-functions.sh', import.meta.url));

/** Receives the action's command line. */
export type Substitute = (command: string) => string[];

/** Stands in for the work that Blackstart does itself in a run. An action whose work is missing here is a gap. */
export interface Substitutes {
  stage?: () => string[];
  tasks?: Partial<Record<TaskName, Substitute>>;
  /** See `ManualStaging`. */
  summary?: string | undefined;
}

/** Fails to compile when the contract gains a field that the printer does not take. */
function requireAllPrinted(rest: Record<string, never>): void {
  const [field] = Object.keys(rest);
  if (field !== undefined) throw unprintable(`the field ${field}`);
}

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const CLASSES: Readonly<Record<string, string>> = { d: '0-9', w: 'A-Za-z0-9_', s: '[:space:]' };
const TOKEN = /\[(?:\\.|[^\]\\])*\]|\\.|[(*+?}]\?|./gsu;

function translateToken(token: string): string | null {
  if (token.startsWith('[')) {
    const set = token.replace(/\\(.)/gu, (escape, letter: string) => CLASSES[letter] ?? escape);
    return /\\|^\[\^?\]$/u.test(set) ? null : set;
  }
  if (token.startsWith('\\')) {
    const members = CLASSES[token.slice(1)];
    if (members !== undefined) return `[${members}]`;
    return /\w/u.test(token) ? null : token;
  }
  const isLazyOrSpecialGroup = token.length === 2 && token.endsWith('?');
  return isLazyOrSpecialGroup || token === '\n' ? null : token;
}

/**
 * Translates the regular expression of an action for bash, which applies it to one line at a time.
 * Returns null if POSIX has no equivalent.
 */
function toPosixPattern(pattern: string): string | null {
  const tokens = (pattern.match(TOKEN) ?? []).map(translateToken);
  return tokens.includes(null) ? null : tokens.join('');
}

function match(pattern: string): string {
  const translated = toPosixPattern(pattern);
  if (translated === null) throw unprintable(`the pattern /${pattern}/`);
  return `_match ${quote(translated)}`;
}

export class ActionPrinter {
  readonly #procedure: Procedure;
  readonly #values: ActionValues;
  readonly #substitutes: Substitutes;
  #onFailure = '_on_failure';

  constructor(procedure: Procedure, values: ActionValues, substitutes: Substitutes = {}) {
    this.#procedure = procedure;
    this.#values = values;
    this.#substitutes = substitutes;
  }

  /** @throws NoPrintedCommand */
  print(actions: readonly StepAction[]): string[] {
    const lines = actions.flatMap((action) => ['', ...this.#action(action)]);
    this.#procedure.include(ACTION_FUNCTIONS);
    return ['_begin', ...lines];
  }

  #word(template: string): string {
    return quote(this.#values.fill(template));
  }

  #line(argv: readonly string[]): string {
    return this.#procedure.line(this.#values.fillAll(argv));
  }

  #action({ title, only_if: condition, on_failure: failure, ...work }: StepAction): string[] {
    const handler = this.#failureHandler(failure);
    const lines = [`_action ${this.#word(title)}`, ...this.#work(work)];
    if (condition === undefined) return [...handler, ...lines];
    const value = this.#word(`{{${condition.name}}}`);
    return [...handler, `if [ ${value} = ${quote(condition.is)} ]; then`, ...indent(lines), 'fi'];
  }

  /** A handler stays in force until the next one, so it is only printed when it changes. */
  #failureHandler(failure: StepAction['on_failure']): string[] {
    const words = ['_on_failure'];
    if (failure !== undefined) {
      const { left, run, ...rest } = failure;
      requireAllPrinted(rest);
      words.push(this.#word(left));
      if (run !== undefined) words.push(this.#line(run));
    }
    const previous = this.#onFailure;
    this.#onFailure = words.join(' ');
    return previous === this.#onFailure ? [] : [this.#onFailure];
  }

  #work(work: Omit<StepAction, 'title' | 'only_if' | 'on_failure'>): string[] {
    // by_hand only describes a stage or a task, which a substitute performs. The script sends every dump itself.
    const { stage, task, rds, team_script: script, by_hand: _byHand, run_with_feeder: _withFeeder, ...others } = work;
    if (rds !== undefined) throw unprintable('a restore on RDS');
    if (script !== undefined) throw unprintable('a stored script');
    const { verify = [], capture = {}, wait_until: wait, hides_rows: hidesRows, ...program } = others;
    const { run, pipe, stdin, env, cwd, ok_exit_codes: statuses, health_check: _check, ...rest } = program;
    requireAllPrinted(rest);
    if (statuses !== undefined) throw unprintable('its own list of exit statuses');
    if (stage !== undefined) {
      if (this.#substitutes.stage === undefined) throw unprintable('a staged backup');
      return this.#substitutes.stage();
    }
    const command = this.#command({ run, pipe, stdin, env, cwd });
    const isRead = verify.length + Object.keys(capture).length > 0;
    const lines: string[] = [];
    if (task !== undefined) {
      const substitute = isTaskName(task.name) ? this.#substitutes.tasks?.[task.name] : undefined;
      if (substitute === undefined || isRead) throw unprintable(`the task ${task.name}`);
      lines.push(...substitute(command));
    } else if (command !== '') lines.push(this.#withOutput(command, isRead, hidesRows !== undefined));
    if (wait !== undefined) lines.push(...this.#wait(wait));
    for (const assertion of verify) {
      const title = this.#word(assertion.title ?? 'The output is as expected');
      lines.push(...this.#tests(assertion).map((test) => `${test} || _unexpected ${title}`));
    }
    return [...lines, ...Object.entries(capture).map(([name, source]) => this.#capture(name, source))];
  }

  #command({ run = [], pipe = [run], stdin, env = {}, cwd }: Partial<StepAction>): string {
    const secretFile = (name: string): string => quote(this.#procedure.values.secretFile(name));
    const stages = pipe.map((argv) => this.#line(argv));
    if (stdin !== undefined && 'text' in stdin) stages.unshift(`printf %s ${this.#word(stdin.text)}`);
    else if (stdin !== undefined)
      stages[0] += ` < ${'file' in stdin ? this.#word(stdin.file) : secretFile(stdin.secret)}`;
    const settings = Object.entries(env).map(([name, value]) => {
      const word = typeof value === 'string' ? this.#word(value) : `$(cat ${secretFile(value.secret)})`;
      return `${name}=${word} && export ${name}`;
    });
    if (cwd !== undefined) settings.push(`cd -- ${this.#word(cwd)}`);
    const line = stages.join(' | ');
    return settings.length === 0 ? line : ` (${[...settings, line].join(' && ')})`;
  }

  #withOutput(command: string, isRead: boolean, hidesRows: boolean): string {
    if (!isRead) return `${command} > /dev/null`;
    if (!hidesRows) return `_output=$(${command})`;
    const { summary } = this.#substitutes;
    if (summary === undefined) throw unprintable("a summary of the client's messages");
    return `_output=$(${command} 2>&1 | _summarize ${quote(summary)})`;
  }

  #wait({ run, expect, every, within, ...rest }: WaitUntil): string[] {
    requireAllPrinted(rest);
    return [
      `_deadline=$((SECONDS + ${Math.ceil(durationSeconds(within))}))`,
      `until ${this.#tests({ run, expect }).join(' && ')}; do`,
      `  [ "$SECONDS" -lt "$_deadline" ] || _fail ${quote(`The wait timed out after ${within}.`)}`,
      `  sleep ${durationSeconds(every)}`,
      'done',
    ];
  }

  /** Returns commands that all succeed if the assertion holds. */
  #tests(assertion: Assertion): string[] {
    const tests: string[] = [];
    if ('run' in assertion) {
      const expected = [assertion.expect ?? []].flat().flatMap((inner) => this.#tests(inner));
      tests.push(`(${[`_output=$(${this.#line(assertion.run)})`, ...expected].join(' && ')})`);
    } else if ('number' in assertion) {
      const { min, max, equals, ...rest } = assertion.number;
      requireAllPrinted(rest);
      for (const [operator, bound] of Object.entries({ ge: min, le: max, eq: equals })) {
        if (typeof bound === 'number' && !Number.isInteger(bound)) throw unprintable('a comparison with a fraction');
        if (bound !== undefined) tests.push(`[ "$_output" -${operator} ${this.#word(String(bound))} ]`);
      }
    } else if ('stdout' in assertion) {
      const { equals, contains, matches, not_matches: forbidden, version, ...rest } = assertion.stdout;
      requireAllPrinted(rest);
      if (version !== undefined) throw unprintable('a comparison of versions');
      if (equals !== undefined) tests.push(`[ "$_output" = ${this.#word(equals)} ]`);
      if (contains !== undefined) tests.push(`[[ $_output == *${this.#word(contains)}* ]]`);
      if (matches !== undefined) tests.push(`${match(matches)} > /dev/null`);
      if (forbidden !== undefined) tests.push(`! ${match(forbidden)} > /dev/null`);
    } else throw unprintable('an assertion on JSON, a file or error messages');
    return tests;
  }

  #capture(name: string, { json, regex, stdout: _stdout, type, ...rest }: Capture): string {
    requireAllPrinted(rest);
    // A run converts the other types to a canonical form.
    if (json !== undefined || (type !== 'string' && type !== 'int')) throw unprintable(`the capture ${name}`);
    const own = this.#values.declare(name);
    if (regex === undefined) return `${own}=$_output`;
    return `${own}=$(${match(regex)}) || _unexpected 'The output has the expected form'`;
  }
}
