/** Connects the client checks to a run: its secrets, its sandbox, the other systems of its incident and its journal. */
import type { RunClients } from '../../../rebuild/run-clients.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { recordHealth } from './record-health.ts';
import { processMarker, type RunContext, type StepExecution } from './run-context.ts';
import { discardOutput } from './run-helper.ts';

export function clientsOfRun(context: RunContext, { step, signal }: StepExecution): RunClients {
  const { path, scope } = step.plan;
  return {
    sandbox: context.sandboxClient(),
    listCompany: () => context.company?.list() ?? [],
    share: (key, work) => context.company?.share(key, work) ?? work(),
    readSecret: async (name) => (await fetchFromSources(context, step, name))?.bytes() ?? null,
    run: (request) =>
      context.runTool({
        ...request,
        cwd: context.runDir,
        env: context.toolEnvironment(scope),
        // Stopping a tool kills every process with the same marker.
        marker: `${processMarker(context.id, path, step.attempts + 1)}.${crypto.randomUUID()}`,
        okExitCodes: [0],
        redactor: context.redactor(),
        output: discardOutput(),
        signal,
      }),
    record: (report) => recordHealth(context, path, report),
  };
}
