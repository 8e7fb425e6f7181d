/** The machine that throwaway hosts run on: this laptop, or a sandbox server. */
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { askProgram, type ProgramAnswer } from '../base/tool/start-attached.ts';
import type { ToolInput } from '../base/tool/tool.ts';
import { type ConnectToHost, createConnector } from './connect-to-host.ts';
import { type Laptop, runOnLaptop, SandboxServer } from './sandbox-server.ts';
import {
  enterHost,
  enterNetwork,
  type HostPlan,
  type HostSpec,
  MissingPrerequisiteError,
  startLocalHost,
  type ThrowawayHost,
} from './throwaway-host.ts';

/** The input can be the backup of a whole server. */
const FEED_MS = 48 * 3_600_000;

export class Machine {
  readonly laptop: Laptop;
  readonly server: SandboxServer | null;
  readonly name: string;

  constructor(on: HostSpec['on'], laptop: Laptop) {
    this.laptop = laptop;
    this.server = on === undefined ? null : new SandboxServer(on, laptop);
    this.name = this.server?.name ?? 'this laptop';
  }

  /** @throws MissingPrerequisiteError */
  start(plan: HostPlan): Promise<ThrowawayHost> {
    return this.server?.start(plan) ?? startLocalHost(plan, join(this.laptop.dataDir, 'scratch'), this.laptop.env);
  }

  /** Runs `sh -c` with these arguments in the host. */
  async shell(host: ThrowawayHost, ...args: string[]): Promise<ProgramAnswer> {
    const argv = [...enterHost(host), 'sh', '-c', ...args];
    if (this.server === null) return askProgram(argv, this.laptop.env);
    const { ok, stdout, stderr } = await this.server.ask(...argv.slice(1));
    return { status: ok ? 0 : 1, stdout: stdout.text, stderr: stderr.text };
  }

  /** Runs `sh` with these arguments and this input in the host. */
  async feed(host: ThrowawayHost, args: readonly string[], stdin: ToolInput): Promise<ProgramAnswer> {
    const argv = [...enterHost(host), 'sh', ...args];
    const stages = [this.server?.shell(argv.slice(1)) ?? argv];
    const { ok, reason, stdout, stderr } = await runOnLaptop(this.laptop, { stages, stdin, timeoutMs: FEED_MS });
    return { status: ok ? 0 : 1, stdout: stdout.text, stderr: stderr.text || (reason ?? '') };
  }

  /** Wraps a command of the machine so that it only has the host's network. */
  inNetwork(host: ThrowawayHost, command: readonly string[]): string[] {
    const argv = [...enterNetwork(host), ...command];
    return this.server?.shell(argv.slice(1)) ?? argv;
  }

  connectorOf(host: ThrowawayHost, project?: string): ConnectToHost {
    const inNetwork = (command: string[]): string[] => this.inNetwork(host, command);
    return createConnector(this.laptop, { inNetwork, shell: (...args) => this.shell(host, ...args) }, project);
  }

  /** A laptop falls back to restoring only the data. A server was chosen for the purpose, so it is refused. */
  toError(lacking: string): Error {
    if (this.server === null) return new MissingPrerequisiteError(lacking);
    return new EngineError('refused', `${this.name} cannot be used as a sandbox. Requires: ${lacking}`, {
      reason: 'no-sandbox',
      hint: 'Fix this, or change the server with "blackstart system set SYSTEM --sandbox ADDRESS".',
    });
  }
}
