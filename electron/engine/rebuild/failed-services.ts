/** Reports the services that have failed on a rebuilt host, with their logs. */
import { toSentence } from '../../contract/wording.ts';
import { describeState } from '../comparison/services/describe-state.ts';
import { hasCompleted, isUp } from '../comparison/services/judge-state.ts';
import { lastMessage } from '../comparison/services/log-evidence.ts';
import { isMeasuredService, type MeasuredService } from '../comparison/services/measured.ts';
import type { RebuildContext } from './context.ts';
import { type CommandResult, RebuildProblem } from './host.ts';

const MAX_LOGS = 4;

/** Prints the logs into the step's output, and returns each service's state and last message. */
export async function reportServices(context: RebuildContext, services: readonly MeasuredService[]): Promise<string> {
  const sentences: string[] = [];
  for (const service of services.slice(0, MAX_LOGS)) {
    const log = (await context.services?.readLog(service.name)) ?? [];
    sentences.push(`Service ${service.name}: ${describeState(service)}.`);
    if (log.length === 0) continue;
    context.print(`Last log lines of ${service.name}:`);
    for (const line of log) context.print(`  ${line}`);
    sentences.push(toSentence(`Its log ends with: ${lastMessage(log).slice(0, 200).toWellFormed()}`));
  }
  return sentences.join(' ');
}

/** Returns the service as production ran it. If there is one, the comparison judges it at the end of the run. */
export function inBaseline({ comparing }: RebuildContext, name: string): MeasuredService | undefined {
  const measured = comparing?.baseline()?.baseline.measurement.services.filter(isMeasuredService);
  return measured?.find((service) => service.name === name);
}

/**
 * Decides whether services that are down stop the run. It continues if they are compared later, because the difference
 * may be expected or accepted. Without a baseline, a live recovery continues if other services are up.
 */
export async function judgeStopped(context: RebuildContext, stopped: readonly string[]): Promise<void> {
  if (stopped.length === 0) return;
  const services = (await context.services?.list()) ?? [];
  const details = await reportServices(
    context,
    services.filter(({ name }) => stopped.includes(name)),
  );
  const problem = [...stopped.map((name) => `${name} is not running.`), details].join(' ').trim();
  const uncompared = stopped.filter((name) => inBaseline(context, name) === undefined);
  const mayContinue = uncompared.length === 0 || (context.isLive && services.some(isUp));
  if (!mayContinue) throw new RebuildProblem(problem);
  context.print(`Warning: ${problem}`);
  context.records?.raiseActionItems(
    uncompared.map((name) => `Fix the service ${name.slice(0, 100)}, which did not start`),
  );
}

/** @throws RebuildProblem if the start command has failed, with the logs of the services that have */
export async function requireStarted(
  context: RebuildContext,
  { ok, error }: CommandResult,
  started: readonly string[],
): Promise<void> {
  if (ok) return;
  const failed = (await listNotRunning(context, started)).filter(({ state }) => state !== 'missing');
  throw new RebuildProblem(`${error} ${await reportServices(context, failed)}`.trim());
}

async function listNotRunning({ services }: RebuildContext, started: readonly string[]): Promise<MeasuredService[]> {
  const own = ((await services?.list()) ?? []).filter(({ name }) => started.includes(name));
  return own.filter((service) => service.health === 'unhealthy' || !(isUp(service) || hasCompleted(service)));
}

/**
 * The start command also fails if just one service does. The run continues unless that is a database, a proxy or an
 * initialiser, whose work the others need. A later action judges the service.
 */
export async function judgeStart(
  context: RebuildContext,
  result: CommandResult,
  started: readonly string[],
): Promise<void> {
  if (result.ok) return;
  const down = await listNotRunning(context, started);
  const failed = down.filter(({ state }) => state !== 'stopped');
  const { workloads } = context.snapshot();
  const isJudgedLater = ({ name, state }: MeasuredService): boolean => {
    const workload = workloads.find((candidate) => candidate.name === name);
    if (state === 'missing' || workload?.is_running !== true) return false;
    if (workload.role === 'proxy' || workload.role === 'database') return false;
    return context.isLive || inBaseline(context, name) !== undefined;
  };
  if (failed.length === 0 || !failed.every(isJudgedLater)) return requireStarted(context, result, started);
  context.print(`Warning: ${result.error}`);
}
