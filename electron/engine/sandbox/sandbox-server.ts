/** Creates the throwaway host on a server that the system names, unless that server may be production. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { shellText } from '../../contract/quoting.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { createRedactor } from '../base/secrets/create-redactor.ts';
import { createTemporaryFolder } from '../base/tool/temporary-folder.ts';
import type { RunTool, ToolOutcome, ToolRequest } from '../base/tool/tool.ts';
import { startRemoteHost } from './scripts/host-scripts.ts';
import { awaitHost, hostArgs, type HostPlan, type Keeper, type ThrowawayHost } from './throwaway-host.ts';
import { HostKeyError } from '../snapshots/sources/host-access.ts';
import { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { siteOfHost } from '../runbooks/system-file/site-of.ts';

const HOST_KEYS = 'for key in /etc/ssh/ssh_host_*.pub; do ssh-keygen -l -f "$key"; done; true';
const FREE_SPACE = `df -Pk /var/tmp | awk 'NR == 2 { print "free", $4 }'`;
/** Keeps the remote script's stdin open while the folder exists. Writing makes it notice a lost connection. */
const HOLD = 'while [ -d "$0" ] && echo; do sleep 0.5; done';

export interface Laptop {
  dataDir: string;
  runTool: RunTool;
  env: Readonly<Record<string, string>>;
  /** Lists where live rebuilds have moved systems. No snapshot has the host keys of those servers until a refresh. */
  listNewSites?: () => { system: string; address: string }[];
}

export function runOnLaptop(
  { runTool, dataDir, env }: Laptop,
  request: Pick<ToolRequest, 'stages' | 'stdin' | 'onOutput' | 'timeoutMs' | 'signal'>,
): Promise<ToolOutcome> {
  return runTool({
    ...request,
    cwd: dataDir,
    env,
    marker: `sandbox/${randomUUID()}`,
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: { write() {}, ready: async () => {}, finish: async () => ({ sha256: '', size: 0 }) },
  });
}

export class SandboxServer {
  readonly name: string;
  readonly #ssh: readonly string[];
  readonly #laptop: Laptop;

  /** @param ssh The command that starts a shell there. */
  constructor(ssh: readonly string[], laptop: Laptop) {
    this.name = ssh.at(-2) ?? '';
    this.#ssh = ssh;
    this.#laptop = laptop;
  }

  /** Returns the command that runs `sh` there with these arguments. */
  shell(args: readonly string[]): string[] {
    const line = [this.#ssh.at(-1), ...args.map(shellText)].join(' ');
    return this.#ssh.with(-1, line);
  }

  /** Runs `sh` with these arguments. */
  ask(...args: string[]): Promise<ToolOutcome> {
    return runOnLaptop(this.#laptop, { stages: [this.shell(args)], timeoutMs: 120_000 });
  }

  /** @throws EngineError, which is a `HostKeyError` if the server's key must be accepted first. */
  async readFreeBytes(): Promise<number> {
    const { ok, ssh, reason, stdout } = await this.ask('-c', FREE_SPACE);
    if (ssh?.kind === 'host-key') throw new HostKeyError(ssh.key);
    const kibibytes = /^free (\d+)$/mu.exec(stdout.text)?.[1];
    if (ok && kibibytes !== undefined) return Number(kibibytes) * 1024;
    throw new EngineError('refused', `The sandbox server ${this.name} could not be checked. ${reason ?? ''}`.trim(), {
      hint: 'Check the address, and that you can log in with ssh.',
    });
  }

  /** @throws EngineError `refused` unless the host keys show that it is not production, also of any other system. */
  async refuseProduction(snapshots: readonly Snapshot[]): Promise<void> {
    const refuse = (why: string, hint: string): EngineError =>
      new EngineError('refused', `${this.name} cannot be used as a sandbox. ${why}`, { reason: 'no-sandbox', hint });
    const another =
      'Choose another server with "blackstart system set SYSTEM --sandbox ADDRESS", or "none" for this laptop.';
    const moved = this.#laptop.listNewSites?.().find(({ address }) => this.#hasAddress(address));
    if (moved !== undefined) throw refuse(`System ${moved.system} was recovered onto it.`, another);
    const production = snapshots.flatMap(({ host }) => host?.host_keys ?? []);
    if (production.length === 0)
      throw refuse("No snapshot has production's host keys, so it may be production.", another);
    const { ok, reason, stdout } = await this.ask('-c', HOST_KEYS);
    if (!ok) throw refuse(reason ?? '', 'Check that you can log in with ssh, and that its host key is known.');
    const keys: string[] = stdout.text.match(/SHA256:\S+/gu) ?? [];
    if (keys.length === 0) throw refuse('Its host keys are not in /etc/ssh, so it may be production.', another);
    const catalog = new SnapshotCatalog(this.#laptop.dataDir);
    production.push(...catalog.systems().flatMap((system) => catalog.latest(system)?.host?.host_keys ?? []));
    if (keys.some((key) => production.includes(key))) throw refuse("It has production's host key.", another);
  }

  #hasAddress(address: string): boolean {
    const port = this.#ssh.find((_, index) => this.#ssh[index - 1] === '-p');
    const site = siteOfHost(this.name, port);
    return site !== null && site === siteOfHost(address);
  }

  /** @throws MissingPrerequisiteError */
  start(plan: HostPlan): Promise<ThrowawayHost> {
    const keeper: Keeper = (onOutput) => {
      const held = createTemporaryFolder(join(this.#laptop.dataDir, 'scratch'));
      const release = (): void => rmSync(held, { recursive: true, force: true });
      const script = startRemoteHost(plan.mounts.some(([how]) => how === 'standby'));
      const stages = [['sh', '-c', HOLD, held], this.shell(['-c', script, 'sh', ...hostArgs(plan)])];
      const ended = runOnLaptop(this.#laptop, {
        stages,
        onOutput: (bytes) => onOutput(Buffer.from(bytes).toString('utf8')),
      });
      return { ended: ended.then(({ reason }) => onOutput(`\n${reason ?? ''}`)).finally(release), release };
    };
    return awaitHost(keeper, this.name, async (path) => !(await this.ask('-c', '[ ! -e "$0" ]', path)).ok);
  }
}
