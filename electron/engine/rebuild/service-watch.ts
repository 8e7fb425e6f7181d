/** Watches the services behind a check that does not pass yet, so that it does not wait for one that has failed. */
import type { HealthCheck } from '../../contract/application.ts';
import type { Workload } from '../../contract/snapshot.ts';
import { toSentence } from '../../contract/wording.ts';
import { isUp } from '../comparison/services/judge-state.ts';
import type { MeasuredService } from '../comparison/services/measured.ts';
import { StartWatch } from '../comparison/services/start-watch.ts';
import { parentNameOf } from '../runbooks/system-file/targets/parent-name.ts';
import { isInside } from '../snapshots/sources/host-files.ts';
import { inBaseline, reportServices } from './failed-services.ts';
import { pausedServices } from './paused-workloads.ts';
import type { RebuildContext } from './context.ts';

/** Most checks pass before the first look, and then cost nothing. */
const LOOK_EVERY_MS = 2_000;
/** The time that the other services get to pass the check without a failed one. */
const GRACE_MS = 30_000;
/** Without a baseline, a service that has no port by then is taken for a worker. */
const START_SECONDS = 30;

export class ServiceWatch {
  readonly #context: RebuildContext;
  readonly #asked: string | undefined;
  readonly #isAlone: boolean;
  readonly #starts = new StartWatch();
  #nextLook: number;
  #impairedSince: number | null = null;
  #failed: MeasuredService[] = [];
  #relevant: Promise<Workload[]> | undefined;

  /**
   * @param asked The service that answers the check, if that is known.
   * @param isAlone The other services have not been started yet.
   */
  constructor(context: RebuildContext, asked: string | undefined, { isAlone = false } = {}) {
    this.#context = context;
    this.#asked = asked;
    this.#isAlone = isAlone;
    this.#nextLook = context.clock.uptime() + LOOK_EVERY_MS;
  }

  get hasGivenUp(): boolean {
    return this.#failed.length > 0;
  }

  /** Call it after each failed attempt. */
  async isHopeless(): Promise<boolean> {
    const { clock } = this.#context;
    if (clock.uptime() < this.#nextLook) return false;
    const services = await this.#list();
    this.#nextLook = clock.uptime() + LOOK_EVERY_MS;
    const isAnyStarting = services.some((service) => this.#isStarting(service));
    const failed = services.filter((service) => this.#starts.hasFailed(service, isAnyStarting));
    const isImpaired = failed.length > 0 && !isAnyStarting;
    this.#impairedSince = isImpaired ? (this.#impairedSince ?? clock.uptime()) : null;
    const applications = ((await this.#relevant) ?? []).filter(({ role }) => role === 'application');
    const hasFailed = (name: string | undefined): boolean => failed.some((service) => service.name === name);
    const isCertain =
      hasFailed(this.#asked) || (applications.length > 0 && applications.every(({ name }) => hasFailed(name)));
    const isOverdue = this.#impairedSince !== null && clock.uptime() - this.#impairedSince >= GRACE_MS;
    if (isCertain || isOverdue) this.#failed = failed;
    return this.hasGivenUp;
  }

  /** Prints the logs that can explain the failed check, and adds their gist to the problem. */
  async explain(problem: string): Promise<string> {
    const services = this.hasGivenUp ? this.#failed : await this.#list();
    const down = services.filter((service) => !isUp(service) || service.health === 'unhealthy');
    const details = await reportServices(this.#context, down.length > 0 ? down : services);
    return down.length > 0 ? `${toSentence(problem)} ${details}` : problem;
  }

  async #list(): Promise<MeasuredService[]> {
    const services = (await this.#context.services?.list()) ?? [];
    if (this.#isAlone || services.length === 0) return services.filter(({ name }) => name === this.#asked);
    this.#relevant ??= listRelevant(this.#context, this.#asked);
    return (await this.#relevant).flatMap((workload) => services.filter(({ name }) => name === workload.name));
  }

  #isStarting({ name, state, restarts, health, ports, uptime_seconds: uptime }: MeasuredService): boolean {
    if (restarts > 0) return false;
    if (state === 'starting' || health === 'starting') return true;
    if (uptime === null || ports?.length !== 0) return false;
    const production = inBaseline(this.#context, name);
    if (production !== undefined) return production.ports?.length !== 0;
    return name === this.#asked || uptime < START_SECONDS;
  }
}

/** Returns the asked service, the databases, and the services that its settings lead to. The others are side services. */
async function listRelevant(context: RebuildContext, asked: string | undefined): Promise<Workload[]> {
  const snapshot = context.snapshot();
  const paused = pausedServices(snapshot, context.settings);
  const running = snapshot.workloads.filter(({ name, is_running }) => is_running && !paused.includes(name));
  const first = running.find(({ name }) => name === asked);
  if (first === undefined) return running;
  const { files, values } = await context.open();
  const reached = new Set([first]);
  for (const { name, mounts } of reached) {
    const { command = [], environment = {} } = values.workloads[name] ?? {};
    const mounted = files.filter(({ path }) =>
      mounts.some(({ kind, source }) => kind === 'bind' && isInside(path, source)),
    );
    const texts = [
      ...command,
      ...Object.values(environment),
      ...mounted.map(({ content }) => Buffer.from(content).toString()),
    ];
    const terms = new Set(texts.flatMap((text) => text.split(/[^\w.-]+/u)));
    for (const workload of running) if (terms.has(workload.name)) reached.add(workload);
  }
  // Such a proxy finds its upstreams by label or by port.
  if (first.role === 'proxy' && reached.size === 1) return running;
  return [...new Set([...reached, ...running.filter(({ role }) => role === 'database')])];
}

export const serviceOnPort = ({ snapshot }: RebuildContext, wanted: number): string | undefined =>
  snapshot().workloads.find(({ ports }) => ports.some(({ port }) => port === wanted))?.name;

function portInCommand(command: readonly string[]): number {
  const url = URL.parse(/https?:\/\/[^\s'"]+/u.exec(command.join(' '))?.[0] ?? '');
  return url === null ? Number.NaN : Number(url.port || (url.protocol === 'https:' ? 443 : 80));
}

/** Watches the container in which the health check's command runs, the service that it requests, or else all services. */
export function watchHealthCommand(context: RebuildContext, works: HealthCheck | undefined): ServiceWatch {
  const { places = {} } = context.system;
  const target = places[works?.on ?? ''];
  const parent = target === undefined ? undefined : places[parentNameOf(target) ?? ''];
  const [service] = [target, parent].flatMap((place) =>
    typeof place === 'object' && 'container' in place ? (place.container ?? []) : [],
  );
  const command = works !== undefined && 'run' in works ? works.run : [];
  return new ServiceWatch(context, service ?? serviceOnPort(context, portInCommand(command)));
}
