/** Creates an empty host in its own namespaces, with no route out. It lives no longer than this process. */
import { existsSync, mkdirSync } from 'node:fs';
import { EngineError } from '../../contract/errors.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import { makeOwnedFolder } from '../base/tool/owned-folder.ts';
import { startHeld } from '../base/tool/start-attached.ts';
import { HOST_FOLDER, removeLeftoverHosts } from '../base/tool/subordinate-ids.ts';
import { START_HOST } from './scripts/host-scripts.ts';
import type { SandboxSpec } from '../../contract/front-matter.ts';
import { howToChooseSandbox } from '../../contract/setup-commands.ts';

/** Thrown if a rehearsal cannot run here. The message names the missing prerequisite. */
export class MissingPrerequisiteError extends Error {
  override readonly name = 'MissingPrerequisiteError';
}

/**
 * `ro` and `rw` share a path, `link` creates a symlink, and `disk` or `memory` says where a folder is stored. `ids` is a
 * range of the host's id map: its first id, and OFFSET:COUNT among the ids that the host has on the machine.
 * `standby` shares the data of a standby.
 */
export type HostMount = [
  how: 'ro' | 'rw' | 'link' | 'disk' | 'memory' | 'ids' | 'standby',
  source: string,
  target: string,
];

export type HostSpec = Extract<SandboxSpec, { kind: 'host' }>;

export interface HostPlan {
  /** A list is what the systems of one host need. A `network` is no host, but is kept and removed like one. */
  kind: HostSpec['runs'] | HostSpec['runs'][] | 'command' | 'network';
  /** The `path` of the network that it joins. */
  network?: string | undefined;
  mounts: readonly HostMount[];
}

export interface ThrowawayHost {
  /** The folder with its `enter` script. */
  path: string;
  /** As `uname -m` reports it. */
  processor: string;
  freeBytes: number;
  /** @throws EngineError if anything is left. */
  stop: () => Promise<void>;
}

/** Runs the script that keeps a host until it is released. */
export type Keeper = (onOutput: (text: string) => void) => { ended: Promise<unknown>; release(): void };

export const hostArgs = ({ kind, network = '', mounts }: HostPlan): string[] => [
  [kind].flat().join('+'),
  network,
  ...mounts.flat(),
];
export const enterHost = ({ path }: Pick<ThrowawayHost, 'path'>): string[] => ['/bin/sh', `${path}/enter`, '--'];
export const enterNetwork = (host: Pick<ThrowawayHost, 'path'>): string[] => enterHost(host).with(-1, '--network');

/** @throws MissingPrerequisiteError */
export async function startLocalHost(
  plan: HostPlan,
  scratchDir: string,
  env: Readonly<Record<string, string | undefined>>,
): Promise<ThrowawayHost> {
  if (process.platform !== 'linux')
    throw new MissingPrerequisiteError(`A Linux laptop, or a Linux sandbox server. ${howToChooseSandbox()}`);
  mkdirSync(scratchDir, { recursive: true, mode: 0o700 });
  removeLeftoverHosts(scratchDir);
  const argv = ['/bin/sh', '-c', START_HOST, makeOwnedFolder(scratchDir, HOST_FOLDER), ...hostArgs(plan)];
  return awaitHost(
    (onOutput) => startHeld(argv, env, onOutput),
    'this laptop',
    async (path) => existsSync(path),
  );
}

/** @throws MissingPrerequisiteError */
export async function awaitHost(
  keeper: Keeper,
  where: string,
  isLeft: (path: string) => Promise<boolean>,
): Promise<ThrowawayHost> {
  const answered = Promise.withResolvers<RegExpExecArray | null>();
  let output = '';
  const kept = keeper((text) => {
    output = `${output}${text}`.slice(-8192);
    const ready = /^ready (\S+) (\d+) (\/.*)\n/mu.exec(output);
    if (ready !== null) answered.resolve(ready);
    else if (/^needs /mu.test(output)) kept.release();
  });
  const [, processor, freeKib, path] = (await Promise.race([answered.promise, kept.ended.then(() => null)])) ?? [];
  if (processor === undefined || path === undefined) {
    const last = nonEmptyLines(output).at(-1) ?? 'no response';
    const need = /^needs (.*)$/mu.exec(output)?.[1] ?? `A working sandbox on HERE. Error: ${last}`;
    throw new MissingPrerequisiteError(
      `${need
        .replaceAll('HERE', () => where)
        .slice(0, 800)
        .replace(/[.:\s]+$/u, '')}.`,
    );
  }
  const stop = async (): Promise<void> => {
    kept.release();
    await kept.ended;
    if (await isLeft(path))
      throw new EngineError('disk', `The folder ${path} on ${where} may still exist.`, {
        hint: 'Delete it as root, or start another rehearsal.',
      });
  };
  return { path, processor, freeBytes: Number(freeKib) * 1024, stop };
}
