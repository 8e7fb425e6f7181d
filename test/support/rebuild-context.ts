/** A context for the functions of a rebuild outside a run, and a stand-in for its host. */
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import type { RebuildContext } from '../../electron/engine/rebuild/context.ts';
import { type CommandResult, Host, RebuildProblem } from '../../electron/engine/rebuild/host.ts';
import { NO_CLUSTER } from '../../electron/contract/engine-work.ts';
import { fillTemplate } from '../../electron/engine/base/shell/template.ts';
import { ResolvedTargets } from '../../electron/engine/runbooks/system-file/resolved-targets.ts';

type Answer = string | Partial<CommandResult>;

/** @param respond Returns the output of a command, or what else differs from a silent success. */
export function standInHost(
  respond: (input: string, argv: readonly string[]) => Answer | Promise<Answer> = () => '',
): Host {
  return new Host(async ({ argv, input }) => {
    const answer = await respond(
      input !== undefined && 'bytes' in input ? Buffer.from(input.bytes).toString() : '',
      argv,
    );
    const silent = { ok: true, isStarted: true, stdout: '', stderr: '', error: '' };
    return typeof answer === 'string' ? { ...silent, stdout: answer } : { ...silent, ...answer };
  });
}

type Given = Pick<RebuildContext, 'store' | 'snapshot' | 'open' | 'settings'> & Partial<RebuildContext>;

/** It is live unless `given` says otherwise. Captures are added to `values`, and every target is reached through `host`. */
export function sampleRebuildContext(given: Given): RebuildContext {
  const { host = standInHost(), system = { system: 'shop' }, settings } = given;
  const values: Record<string, string> = given.values ?? {};
  return {
    host,
    system,
    values,
    kube: NO_CLUSTER,
    targets: new ResolvedTargets({ blackstart: 1, title: 'Shop', ...system, snapshot: settings }, 'live', false),
    reach: () => host,
    fill: (template) => fillTemplate(template, values, { in: 'text' }),
    begin: async () => undefined,
    capture: (found) => void Object.assign(values, found),
    waitForOthers: async () => undefined,
    startRestores: () => undefined,
    defaults: {},
    isLive: true,
    hosts: null,
    records: null,
    env: {},
    runDir: given.store.dataDir,
    clock: systemClock(),
    signal: new AbortController().signal,
    print: () => undefined,
    findRestorePoint: async () => null,
    ...given,
  };
}

/** Returns why the work has failed its step, or undefined if it has not. */
export async function problemOf(work: Promise<unknown>): Promise<string | undefined> {
  try {
    await work;
    return undefined;
  } catch (thrown) {
    if (thrown instanceof RebuildProblem) return thrown.message;
    throw thrown;
  }
}
