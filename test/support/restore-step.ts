/** Runs runbooks with `restore` steps through the CLI. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { TargetTest } from '../../electron/contract/target-tests.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testTargets } from '../../electron/engine/features/test-targets/test-targets.ts';
import type { CommandResult } from '../integration/command-line.ts';
import { type CommandFolder, commandFolder } from './command-folder.ts';
import { runbookText, writeSystem } from './system-folder.ts';
import { START_COMMAND } from './start-command.ts';

const Step = z.looseObject({ state: z.string(), reason: z.string().nullish() });
const Answer = z.object({
  run: z.object({ steps: z.array(Step), rpo: z.looseObject({ newest_at: z.string().nullable() }) }),
});
const Line = z.looseObject({ type: z.string(), data: z.record(z.string(), z.unknown()) });

export type RestoreRun = z.infer<typeof Answer>['run'] & {
  status: CommandResult['status'];
  /** Reason why the run did not succeed. */
  why: string;
  events(type: string): Record<string, unknown>[];
};

export class RestoreBench {
  readonly cli: CommandFolder;
  readonly runbooks: string;
  #isEnrolled = false;

  constructor(env: Readonly<Record<string, string>> = {}) {
    this.cli = commandFolder({ PASS: 'a long passphrase of kim', ...env });
    this.runbooks = join(this.cli.folder, 'shop');
  }

  at(name: string): string {
    return join(this.cli.folder, name);
  }

  /** @param steps a step without a `kind` defaults to a restore step */
  write(system: object, steps: readonly object[], more = ''): void {
    const whole = steps.map((step) =>
      'kind' in step ? step : { id: 'restore', kind: 'restore', point_of_no_return: true, ...step },
    );
    writeSystem(this.runbooks, system, { whole: runbookText('whole', whole, {}, more) });
    const typed = whole.flatMap((step) => ('point_of_no_return' in step && 'id' in step ? [[step.id, step.id]] : []));
    this.cli.write('answers.yaml', JSON.stringify({ point_of_no_return: Object.fromEntries(typed) }));
  }

  async run(mode: 'live' | 'rehearsal', ...more: string[]): Promise<RestoreRun> {
    if (mode === 'live' && !this.#isEnrolled)
      await this.cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
    this.#isEnrolled ||= mode === 'live';
    const reasons = mode === 'live' ? ['--acknowledge-unsigned', 'a test', '--proceed-not-ready', 'a test'] : [];
    return this.#carry(START_COMMAND[mode], 'whole', ...reasons, ...more);
  }

  retry(): Promise<RestoreRun> {
    return this.#carry('resume', 'last', '--retry');
  }

  /** Runs the readiness checks and returns the result of the one with this ID. */
  async check(id: string, ...more: string[]): Promise<{ outcome: string; summary: string } | undefined> {
    const said = await this.cli.run('ready', 'whole', '--runbooks', this.runbooks, '--json', ...more);
    if (said.stdout === '') throw new Error(said.stderr);
    const Check = z.object({ id: z.string(), outcome: z.string(), summary: z.string() });
    const { checks } = z.object({ checks: z.array(Check) }).parse(said.json());
    return checks.find((one) => one.id === id);
  }

  /** Runs the pre-flight check of a live run. */
  testTargets(): Promise<TargetTest[]> {
    const folder = openDataFolder({
      dataDir: this.cli.data,
      runbookDirs: [this.runbooks],
      clock: systemClock(),
      nodePath: process.execPath,
      launcher: 'blackstart',
      env: process.env,
    });
    return testTargets(folder, 'whole', {}).finally(() => folder.close());
  }

  /** Lists the contents of the temporary folder for decrypted data. */
  staged(): string[] {
    const scratch = join(this.cli.data, 'scratch');
    return existsSync(scratch) ? readdirSync(scratch) : [];
  }

  async #carry(...words: string[]): Promise<RestoreRun> {
    const common = ['--runbooks', this.runbooks, '--operator', 'Kim', '--answers', this.at('answers.yaml')];
    const said = await this.cli.run(...words, ...common, '--json-lines');
    const lines = said.stdout.split('\n').flatMap((line): unknown[] => (line === '' ? [] : [JSON.parse(line)]));
    const answer = Answer.safeParse(lines.at(-1));
    if (!answer.success) throw new Error(`${said.stdout.slice(-2000)}\n${said.stderr}`);
    const events = lines.flatMap((line) => Line.safeParse(line).data ?? []);
    const of = (type: string) => events.filter((one) => one.type === type).map(({ data }) => data);
    const why = of('step.result').map(({ reason, said: words }) => JSON.stringify([reason, words]));
    return { ...answer.data.run, status: said.status, why: [...why, said.stderr].join('\n'), events: of };
  }
}
