/** Describes the state of a service in a table cell. */
import { formatDuration } from '../../../contract/wording.ts';
import { isCrashLooping } from './judge-state.ts';
import type { MeasuredService } from './measured.ts';

const HEALTH_LABELS = { healthy: 'Healthy', unhealthy: 'Unhealthy', starting: 'Health check pending' } as const;

export function describeState(service: MeasuredService): string {
  const { state, health, restarts, exit_status: status, uptime_seconds: uptime } = service;
  if (state === 'missing') return 'Missing';
  if (state === 'stopped') return 'Not running';
  if (state === 'exited') return status === null ? 'Exited' : `Exited with status ${status}`;
  if (isCrashLooping(service)) return `Restarted ${restarts} times`;
  if (state === 'restarting') return 'Restarting';
  if (state === 'starting') return 'Still starting';
  if (health !== null) return HEALTH_LABELS[health];
  return uptime === null ? 'Running' : `Running for ${formatDuration(Math.round(uptime))}`;
}
