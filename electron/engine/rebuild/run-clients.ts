/** What a run provides for the health checks that run from a client's position. */
import type { HealthReport, HealthRow } from '../../contract/health-results.ts';
import type { ToolOutcome, ToolRequest } from '../base/tool/tool.ts';
import type { SandboxClient } from '../sandbox/host-group.ts';

/** Another system of the same incident. */
export interface CompanySystem {
  system: string;
  /** A system is `later` if it cannot start before this run has moved on, and `stopped` if it needs the operator. */
  state: 'serving' | 'starting' | 'later' | 'stopped';
  /** What its run has captured so far. */
  values: Readonly<Record<string, string>>;
}

/** Runs a program on this laptop. */
export type RunProgram = (
  request: Pick<ToolRequest, 'stages' | 'stdin' | 'timeoutMs' | 'stopsWhenFull' | 'endsLeftovers'>,
) => Promise<ToolOutcome>;

export interface RunClients {
  /** Null in a live run, and if the sandbox has no network for a client. */
  sandbox: SandboxClient | null;
  listCompany(): CompanySystem[];
  /** Lets the systems of a site run a common check once. */
  share(key: string, work: () => Promise<HealthRow[]>): Promise<HealthRow[]>;
  /** Returns null if no source has it. */
  readSecret(name: string): Promise<Uint8Array | null>;
  run: RunProgram;
  /** Writes the results to the audit log. */
  record(report: HealthReport): Promise<void>;
}
