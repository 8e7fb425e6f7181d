/** The commands of the steps that a runbook's author has written out. */
import type { OutputAssertion } from '../../../contract/assertion.ts';
import { describeAssertion, describeExpectation } from '../../../contract/describe-assertion.ts';
import type { StepBlock } from '../../../contract/step.ts';
import { capitalize } from '../../../contract/wording.ts';
import type { Expected, WrittenStep, WrittenStepOf } from '../../../contract/written-step.ts';
import { kindOf } from '../../runbooks/system-file/targets/behaviour-of.ts';
import { composeProgram, switchCommand } from '../../runbooks/system-file/targets/compose.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { expectations } from '../../runbooks/system-file/step-placer.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import { quote, toIdentifier, variable } from '../../script-writer/shell-syntax.ts';
import type { StepList } from '../../script-writer/printed-step.ts';
import type { StepSettings } from '../../script-writer/targets.ts';

/** A step without a target has no separate source form. */
export type SourceStep = WrittenStep | StepBlock;
type ProgramStep = Extract<SourceStep, { kind: 'run' | 'secret' }>;
type Row = Readonly<Record<string, string>>;
type Question =
  | { run: string[]; on?: string | undefined; expect?: OutputAssertion | OutputAssertion[] | undefined }
  | { sql: string | string[]; on?: string | undefined; expect?: Expected | undefined };

export class ProgramSteps {
  readonly #procedure: Procedure;
  readonly #list: StepList;
  readonly #step: SourceStep;
  readonly #place: ResolvedTarget | null;

  constructor(procedure: Procedure, list: StepList, step: SourceStep) {
    this.#procedure = procedure;
    this.#list = list;
    this.#step = step;
    this.#place = 'on' in step && step.on !== undefined ? procedure.resolver.place(step.on) : null;
  }

  /** A secondary program only runs on the step's target if it applies to it, as in a run. */
  #beside(argv: readonly string[], on: string | undefined, row: Row, settings?: StepSettings): string[] {
    const { resolver, targets, values } = this.#procedure;
    const place =
      on === undefined ? (this.#place?.behaviour.takes(argv) === true ? this.#place : null) : resolver.place(on);
    return targets.on(place, values.fillCommand(argv, row), settings);
  }

  #question(question: Question, row: Row): { line: string; expected: string[] } {
    const procedure = this.#procedure;
    const describe = (all: readonly OutputAssertion[]): string[] =>
      all.map((one) => procedure.values.show(describeExpectation(one)));
    if ('run' in question)
      return {
        line: procedure.line(this.#beside(question.run, question.on, row)),
        expected: describe([question.expect ?? []].flat()),
      };
    const place = question.on === undefined ? this.#place : procedure.resolver.place(question.on);
    const argv = place?.behaviour.ask?.([question.sql].flat()) ?? [];
    return {
      line: procedure.line(procedure.targets.on(place, procedure.values.fillCommand(argv, row))),
      expected: describe(expectations(question.expect ?? {})),
    };
  }

  #program(step: ProgramStep, row: Row): string {
    const procedure = this.#procedure;
    const { values, targets } = procedure;
    const { run, stdin, env = {}, cwd } = step;
    const hasSettings = cwd !== undefined || Object.keys(env).length > 0;
    const isPlaced = this.#place !== null && this.#place.definition !== 'laptop';
    const label = `${this.#place?.name ?? ''}:${step.id}`;
    const settings = hasSettings && isPlaced ? { label, env, cwd } : undefined;
    const stages =
      run === undefined
        ? ((step.kind === 'run' ? step.pipe : undefined) ?? []).map((stage) =>
            Array.isArray(stage)
              ? this.#beside(stage, undefined, row, settings)
              : this.#beside(stage.run, stage.on, row),
          )
        : [targets.on(this.#place, values.fillCommand(run, row), settings)];
    if (stdin !== undefined && 'text' in stdin)
      stages.unshift(['printf', String.raw`%s\n`, ...values.fill(stdin.text, row).replace(/\n$/u, '').split('\n')]);
    const file =
      stdin === undefined || 'text' in stdin
        ? undefined
        : 'file' in stdin
          ? values.fill(stdin.file, row)
          : values.secretFile(stdin.secret);
    const stdout = step.kind === 'secret' ? { stdout: values.secretFile(step.secret) } : {};
    const line = procedure.line({ pipe: stages, ...(file === undefined ? {} : { stdin: { file } }), ...stdout });
    if (settings !== undefined) this.#list.say(`${label} is the target with this step's folder and environment.`);
    if (!hasSettings || (isPlaced && run !== undefined)) return line;
    const variables = Object.entries(env).map(([name, value]) =>
      typeof value === 'string'
        ? `${name}=${quote(values.fill(value, row))}`
        : `${name}="$(cat ${quote(values.secretFile(value.secret))})"`,
    );
    const before = [
      ...(cwd === undefined || isPlaced ? [] : [`cd ${quote(values.fill(cwd, row))}`]),
      ...(variables.length === 0 ? [] : [`export ${variables.join(' ')}`]),
    ];
    return `(${[...before, line].join(' && ')})`;
  }

  /** Adds the step's own command and its assertions, for each row of its table. */
  addCommands(): void {
    const step = this.#step;
    const { values } = this.#procedure;
    const table = ('for_each' in step ? step.for_each : undefined) ?? [{}];
    const rows = table.map((row) =>
      Object.fromEntries(Object.entries(row).map(([column, cell]) => [`row.${column}`, values.fill(cell)])),
    );
    const expected = new Set(rows.flatMap((row) => [...this.#addOwn(row), ...this.#addChecks(row)]));
    for (const text of expected) this.#list.expect(text);
  }

  #addOwn(row: Row): string[] {
    const step = this.#step;
    const list = this.#list;
    if (step.kind === 'sql') list.run(this.#question({ sql: step.query }, row).line);
    if (step.kind !== 'run' && step.kind !== 'secret') return [];
    if ((step.run ?? (step.kind === 'run' ? step.pipe : undefined)) === undefined) return [];
    const background = step.kind === 'run' ? step.background : undefined;
    list.run(`${this.#program(step, row)}${background === undefined ? '' : ' &'}`);
    if (background !== undefined)
      list.say(`It keeps running. To stop it, run: ${this.#question({ run: background.stop }, row).line}`);
    const others = (step.ok_exit_codes ?? []).filter((code) => code !== 0);
    return others.length === 0 ? [] : [`Exit status ${others.join(' or ')} is not a failure here.`];
  }

  #addChecks(row: Row): string[] {
    const step = this.#step;
    const list = this.#list;
    const { values } = this.#procedure;
    const own = 'expect' in step && step.expect !== undefined ? expectations(step.expect) : [];
    const sentences = own.map((one) => `${capitalize(values.show(describeAssertion(one)))}.`);
    const ask = (question: Question, frame: (expected: string) => string): void => {
      const { line, expected } = this.#question(question, row);
      list.run(`# ${frame(expected.join(', and ') || 'it succeeds').replace(/\s+/gu, ' ')}`, line);
    };
    const wait = 'wait_until' in step ? step.wait_until : undefined;
    if (wait !== undefined) ask(wait, (text) => `Repeat the next command for up to ${wait.within}, until ${text}.`);
    for (const one of step.verify ?? [])
      if ('run' in one || 'sql' in one) ask(one, (text) => `Verify with the next command that ${text}.`);
      else sentences.push(`${capitalize(values.show(describeExpectation(one)))}.`);
    return sentences;
  }

  lineOf(run: string[], on?: string): string {
    return this.#question({ run, on }, {}).line;
  }

  addStopOrStart(step: WrittenStepOf<'stop' | 'start'>): void {
    const procedure = this.#procedure;
    const list = this.#list;
    const place = this.#place;
    const names = procedure.values.fillAll([step.what].flat());
    const there = (...argv: string[]): string => procedure.line(procedure.targets.on(place, argv));
    const definition = place?.definition ?? 'laptop';
    if (typeof definition === 'object' && 'compose' in definition) {
      // Unlike up, start does not create a container that a rebuild has left paused.
      const withFiles = [...composeProgram(definition), step.kind, ...names];
      list.run(there(...(definition.find_by === undefined ? withFiles : switchCommand(definition, step.kind, names))));
      return;
    }
    if (kindOf(definition) !== 'kubernetes') {
      list.run(there('systemctl', step.kind, ...names));
      return;
    }
    const cronJobs = names.filter((name) => name.startsWith('cronjob/'));
    const scaled = names.filter((name) => !cronJobs.includes(name));
    const suspend = JSON.stringify({ spec: { suspend: step.kind === 'stop' } });
    const patches = cronJobs.map((name) => there('kubectl', 'patch', name, '-p', suspend));
    if (step.kind === 'stop') {
      list.say('kubectl get shows the replica counts. Write them down.');
      list.run(there('kubectl', 'get', ...names), ...patches);
      list.run(...scaled.map((name) => there('kubectl', 'scale', name, '--replicas=0')));
      list.run(there('kubectl', 'get', 'pods')).expect('Repeat the last command until their pods are gone.');
      return;
    }
    const sizeOf = (name: string): string => `REPLICAS_${toIdentifier(name.replace(/^\w+\//u, '')).toUpperCase()}`;
    if (step.size === undefined)
      for (const name of scaled) list.ask(sizeOf(name), `the replica count that ${name} had`, '1');
    for (const name of scaled) {
      const size = step.size === undefined ? variable(sizeOf(name)) : procedure.values.fill(String(step.size));
      list.run(there('kubectl', 'scale', name, `--replicas=${size}`), there('kubectl', 'rollout', 'status', name));
    }
    list.run(...patches);
  }
}
