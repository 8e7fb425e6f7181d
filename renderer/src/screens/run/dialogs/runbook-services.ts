import type { Runbook } from '../../../../../electron/contract/runbook.ts';

export interface RunbookService {
  name: string;
  /** Numbers of the steps that require the service. Steps that have a fallback are in `otherwise`. */
  needed: number[];
  otherwise: number[];
  /** Titles of the audiences that are notified through the service. */
  tells: string[];
}

/**
 * Returns all services that the runbook or run can mark as down, starting with those that the scenario assumes are
 * lost.
 */
export function servicesOfRunbook(runbook: Runbook, down: readonly string[]): RunbookService[] {
  const steps = runbook.steps.map((step, index) => ({
    number: index + 1,
    needs: step.block.needs_alive ?? [],
    otherwise: step.block.alternate?.when_dead ?? [],
  }));
  const checks = runbook.checks.flatMap((check) => check.block.needs_alive ?? []);
  const audiences = runbook.audiences.map(({ id, title = id, channels }) => ({
    title,
    kinds: channels.map((channel): string => (typeof channel === 'string' ? channel : channel.kind)),
  }));
  const names = new Set([
    ...(runbook.front.lost ?? []),
    ...down,
    ...steps.flatMap(({ needs, otherwise }) => [...needs, ...otherwise]),
    ...checks,
    ...audiences.flatMap(({ kinds }) => kinds),
  ]);
  return [...names].map((name) => ({
    name,
    needed: steps.filter(({ needs }) => needs.includes(name)).map(({ number }) => number),
    otherwise: steps.filter(({ otherwise }) => otherwise.includes(name)).map(({ number }) => number),
    tells: audiences.filter(({ kinds }) => kinds.includes(name)).map(({ title }) => title),
  }));
}
