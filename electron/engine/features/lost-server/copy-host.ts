/** The throwaway host on which a backup of a server's root is started. */
import { EngineError } from '../../../contract/errors.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { Machine } from '../../sandbox/machine.ts';
import {
  type HostMount,
  type ThrowawayHost,
  MissingPrerequisiteError,
  enterHost,
} from '../../sandbox/throwaway-host.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { parseSandboxServer, loginCommandOf } from '../editing/choose-sandbox.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { formatBytes } from '../../../contract/wording.ts';
import type { ToolInput } from '../../base/tool/tool.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { type Session, startSession } from '../../base/tool/start-session.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { createHostKeyReader } from '../../audit-log/journal/host-keys.ts';
import { startSshSession } from '../../base/tool/ssh/ssh-session.ts';
import { loginTo } from '../../snapshots/sources/host-access.ts';
import { shellCommand } from '../../../contract/quoting.ts';

export class CopyHost {
  /** Empty for the usual map. */
  readonly idMap: readonly HostMount[];
  readonly #folder: DataFolder;
  readonly #machine: Machine;
  readonly #host: ThrowawayHost;
  readonly #server: TargetOf<'ssh'> | null;

  private constructor(
    folder: DataFolder,
    machine: Machine,
    host: ThrowawayHost,
    server: TargetOf<'ssh'> | null,
    idMap: readonly HostMount[],
  ) {
    this.idMap = idMap;
    this.#folder = folder;
    this.#machine = machine;
    this.#host = host;
    this.#server = server;
  }

  /**
   * @param sandbox The address of a server to use instead of this laptop.
   * @throws EngineError, which is a `HostKeyError` if that server's key must be accepted first.
   */
  static async start(
    folder: DataFolder,
    sandbox: string | null,
    bytes: number,
    idMap: readonly HostMount[] = [],
  ): Promise<CopyHost> {
    const server = parseSandboxServer({ address: sandbox });
    const machine = new Machine(server === null ? undefined : loginCommandOf(server), folder.runs.sandboxAccess());
    const refuse = (need: string): EngineError =>
      new EngineError('refused', `The backup cannot be started on ${machine.name}. Requires: ${need}`, {
        hint: 'Fix this, or name a Linux server as the sandbox (--sandbox ssh://USER@HOST).',
      });
    const free = (await machine.server?.readFreeBytes()) ?? freeBytes(folder.dataDir);
    if (bytes > free) throw refuse(`${formatBytes(bytes)} of free disk space (${formatBytes(free)} is free).`);
    try {
      return new CopyHost(folder, machine, await machine.start({ kind: 'server', mounts: idMap }), server, idMap);
    } catch (thrown) {
      throw thrown instanceof MissingPrerequisiteError ? refuse(thrown.message) : thrown;
    }
  }

  ask(script: string, args: readonly string[] = [], input: ToolInput | string = ''): Promise<ProgramAnswer> {
    const stdin = typeof input === 'string' ? { bytes: Buffer.from(input) } : input;
    return this.#machine.feed(this.#host, ['-c', script, 'sh', ...args], stdin);
  }

  /**
   * Returns the lines that the script prints.
   * @throws EngineError if it fails
   */
  async run(script: string, args: readonly string[] = [], input: ToolInput | string = ''): Promise<string[]> {
    const { status, stdout, stderr } = await this.ask(script, args, input);
    if (status === 0) return stdout.match(/.+/gu) ?? [];
    throw new EngineError(
      'refused',
      `The backup could not be started on ${this.#machine.name} (${lastWords(stderr)}).`,
      {
        hint: "The sandbox needs room for the whole backup, and the server's processor type. To only get the files, run: blackstart restore",
      },
    );
  }

  /** A file that cannot be read is empty. */
  async read(...paths: string[]): Promise<string> {
    return (await this.ask('for path; do [ ! -f "$path" ] || head -c 60000 "$path"; echo; done', paths)).stdout;
  }

  startShell(): Session {
    const { journal, options } = this.#folder;
    const argv = [...enterHost(this.#host), 'sh'];
    if (this.#server === null) return startSession('/bin/sh', argv.slice(1), toolEnvironment(options.env, []));
    const login = { withoutAgent: false, processEnv: options.env, accepted: createHostKeyReader(journal)() };
    return startSshSession({ ...loginTo(this.#server), ...login }, shellCommand(argv));
  }

  stop(): Promise<void> {
    return this.#host.stop();
  }
}
