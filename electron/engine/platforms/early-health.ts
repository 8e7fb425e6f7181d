/**
 * Runs the health checks of rebuilt containers ahead of their engine. Docker first runs one after its interval, which can
 * be minutes, and Podman never does without systemd.
 */
import { PATIENCE } from '../comparison/settling.ts';
import type { Instance } from '../snapshots/sources/measure/services/instance.ts';
import type { ProductionHost } from '../snapshots/sources/production-host.ts';

export const lacksHealthResult = ({ status }: Instance): boolean => status.health === 'starting';

export class EarlyHealth {
  readonly #host: ProductionHost;
  readonly #passed = new Set<string>();

  constructor(host: ProductionHost) {
    this.#host = host;
  }

  async check(instance: Instance): Promise<Instance> {
    const { id, pid, status, healthCommand = [] } = instance;
    if (!lacksHealthResult(instance) || healthCommand.length === 0) return instance;
    const attempt = `${id} ${pid}`;
    if (!this.#passed.has(attempt)) {
      const answer = await this.#host.ask('health', [id, ...healthCommand]);
      if (answer.status === 0) this.#passed.add(attempt);
    }
    if (this.#passed.has(attempt)) return { ...instance, status: { ...status, health: 'healthy' } };
    const isOverdue = (status.uptime_seconds ?? 0) >= PATIENCE.total;
    return isOverdue ? { ...instance, status: { ...status, health: 'unhealthy' } } : instance;
  }
}
