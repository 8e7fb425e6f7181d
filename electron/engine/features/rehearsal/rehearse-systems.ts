/** Rehearses newly saved systems with their dependencies. It never prompts, and leaves nothing open. */
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import type { SystemRehearsal } from '../../../contract/system-rehearsal.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { Answers } from '../../recovery/run/manager/answers.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { runWithAnswers } from '../../recovery/run/manager/run-with-answers.ts';
import { selectSystems } from '../start-incident/select-systems.ts';
import { abortUnfinished, conductRehearsal, notStarted } from './conduct-rehearsal.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import { withRecoveryTime } from '../../recovery/prepare/recovery-time-param.ts';

interface RehearsalRequest {
  /** System names, runbook ids or paths. */
  systems: string[];
  by: string;
  signal: AbortSignal;
  /** Passphrases that the user has entered, keyed by system and then by their names in its system file. */
  secrets?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Uses the last restore point before this time instead of the latest. */
  time?: string | undefined;
  onStep?(system: string, title: string): void;
}

/** Names each step once, when it starts. */
async function reportSteps(live: LiveRun, report: (title: string) => void): Promise<void> {
  const reported = new Set<string>();
  while (live.runState.finished === null && live.isOwned) {
    const started = live.runState.order.filter(({ state, plan }) => state === 'running' && !reported.has(plan.path));
    for (const { plan } of started) {
      reported.add(plan.path);
      report(plan.title);
    }
    await live.nextChange();
  }
}

/** Confirming automatically is safe, because a rehearsal only restores to temporary targets and sandboxes. */
export function confirmRestores({ steps }: Runbook): Answers {
  const restores = steps.filter(({ block }) => stageRequestOf(block) !== undefined);
  return { point_of_no_return: Object.fromEntries(restores.map(({ id }) => [id, id])) };
}

/** Returns the results in recovery order. An `EngineError` becomes the problem of each system. */
export async function rehearseSystems(folder: DataFolder, request: RehearsalRequest): Promise<SystemRehearsal[]> {
  try {
    return await folder.exclusively(() => rehearse(folder, request));
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return request.systems.map((name) => {
      const system = attempt(() => folder.library.find(name).runbook.front.system) ?? name;
      return { system, is_dependency: false, ...notStarted(thrown) };
    });
  }
}

/** A system without data has no step that restores a backup. */
const takesTime = (runbook: Runbook): boolean =>
  withRecoveryTime(runbook).front.params?.[RECOVERY_TIME]?.type === 'datetime';

async function rehearse(folder: DataFolder, request: RehearsalRequest): Promise<SystemRehearsal[]> {
  const { systems, by, signal, time } = request;
  const selected = selectSystems(folder, { systems, mode: 'rehearsal' });
  const confirmations = new Map(selected.map(({ system, runbook }) => [system, confirmRestores(runbook)]));
  const drive = (live: LiveRun) => {
    const { system } = live.runState.created;
    const env = request.secrets?.[system] ?? {};
    const declared = Object.keys(live.runState.plan.snapshot.root.runbook.front.secrets ?? {});
    const secrets = Object.fromEntries(declared.filter((name) => name in env).map((name) => [name, { env: name }]));
    void reportSteps(live, (title) => request.onStep?.(system, title));
    return runWithAnswers(
      live,
      { ...confirmations.get(system), secrets },
      { people: folder.people, folder: folder.dataDir, env, signal },
    );
  };
  const timed = selected.flatMap(({ system, runbook }) =>
    time !== undefined && takesTime(runbook) ? [[system, { [RECOVERY_TIME]: time }] as const] : [],
  );
  const start = { systems, operator: by, params: Object.fromEntries(timed) };
  const rehearsed = await conductRehearsal(folder, start, { drive, signal, isTolerant: true });
  const results = rehearsed.map(({ result }) => result);
  await abortUnfinished(
    folder,
    results.map(({ run }) => run),
    by,
  );
  return results;
}
