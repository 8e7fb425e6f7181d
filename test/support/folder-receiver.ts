/** Receives a restore of files into a local folder, with the real load actions. Its link can be cut. */
import { spawnSync } from 'node:child_process';
import { STAGE_FACTS } from '../../electron/contract/stage-request.ts';
import type { StepAction } from '../../electron/contract/step.ts';
import { applies, directTarget, fillArgs } from '../../electron/engine/databases/load-commands.ts';
import {
  type DataReceiver,
  type ReceiverCommand,
  ReceiverFailed,
  type SentData,
  type StageFacts,
} from '../../electron/engine/backups/core/data-receiver.ts';
import { planLoad } from '../../electron/engine/databases/plan-load.ts';

export class FolderReceiver implements DataReceiver {
  sentBytes = 0;
  /** The link is cut after this number of bytes. */
  cutAt = Infinity;
  /** Changes the input of each command on its way, without any error. */
  garble = (input: Buffer): Buffer => input;
  /** The account on the target, if it is not the test's. */
  account: { uid?: number; gid?: number } = {};
  readonly values: Record<string, string> = { new: 'new_1', kept: 'before_1' };
  readonly #actions: StepAction[];
  readonly #path: string | undefined;

  /** @param path The target's PATH. */
  constructor(folder: string, path = process.env['PATH']) {
    this.#actions = planLoad(directTarget({ into: 'folder', mode: 'replace', name: folder }));
    this.#path = path;
  }

  async open(facts: StageFacts): Promise<Record<string, string>> {
    for (const fact of STAGE_FACTS) this.values[fact] ??= '';
    Object.assign(this.values, { transfer: '' }, facts);
    this.#runActions(this.#actions.slice(0, this.#actions.findIndex(readsData)));
    return this.values;
  }

  async send(data: SentData): Promise<void> {
    this.#runActions(this.#actions.filter(readsData), await this.#transport(data));
  }

  async run({ script, args, input, onOutput }: ReceiverCommand): Promise<void> {
    const output = this.#execute(['sh', '-c', script, 'sh', ...args], input && (await this.#transport(input)));
    onOutput?.(output);
  }

  /** Runs the actions that follow a verified backup. */
  swap(facts: StageFacts): void {
    Object.assign(this.values, facts);
    this.#runActions(this.#actions.slice(this.#actions.findLastIndex(readsData) + 1));
  }

  async #transport({ stream }: SentData): Promise<Buffer> {
    const chunks: Buffer[] = [];
    for await (const chunk of stream) {
      const passed = Buffer.from(chunk.subarray(0, this.cutAt - this.sentBytes));
      chunks.push(passed);
      this.sentBytes += passed.length;
      if (this.sentBytes === this.cutAt) break;
    }
    return this.garble(Buffer.concat(chunks));
  }

  #runActions(actions: readonly StepAction[], input?: Buffer): void {
    for (const { run = [], capture = {} } of actions.filter((action) => applies(action, this.values))) {
      const output = this.#execute(fillArgs(run, this.values), input).toString();
      for (const [name, rule] of Object.entries(capture)) {
        const found = rule.regex === undefined ? null : new RegExp(rule.regex, 'mu').exec(output);
        this.values[name] = found?.at(-1) ?? '';
      }
    }
  }

  #execute([program = '', ...args]: string[], input: Buffer = Buffer.of()): Buffer {
    const { status, stdout, stderr } = spawnSync(program, args, {
      ...this.account,
      cwd: '/',
      input,
      env: { PATH: this.#path },
    });
    if (this.sentBytes === this.cutAt) throw new ReceiverFailed('The link was cut.');
    if (status !== 0) throw new ReceiverFailed(stderr.toString());
    return stdout;
  }
}

const readsData = ({ stdin }: StepAction): boolean => stdin !== undefined;
