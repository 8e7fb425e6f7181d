/** IPC handlers for incidents and for taking over a run from another laptop. Both use the main audit log. */
import { offerFailovers } from '../features/start-incident/failover/offer-failovers.ts';
import { EngineError } from '../../contract/errors.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { isDemoId } from '../../contract/demo.ts';
import { withOwner } from './resume-run.ts';
import type { Handlers } from './serve-page.ts';
import { checkIncident } from '../features/start-incident/check-incident.ts';
import type { IncidentConductor } from '../features/start-incident/conductor.ts';
import { prepareIncident } from '../features/start-incident/prepare-incident.ts';
import { concludeIncident } from '../features/after-incident/close-incident.ts';
import { mergeHandovers } from '../../contract/cutover.ts';
import { resolveRecord } from '../rebuild/resolve-record.ts';
import { correctDns } from '../recovery/run/manager/correct-dns.ts';
import type { LongTasks } from './long-tasks.ts';

/** @param changed Called after every incident update. */
export function incidentHandlers(
  folder: DataFolder,
  conductor: IncidentConductor,
  tasks: LongTasks,
  changed: () => void,
) {
  const { incidents, imported } = folder;
  const said = <T>(view: T): T => {
    // A removed dependency may let a system start.
    conductor.advance();
    changed();
    return view;
  };
  return {
    'incident.list': () => ({ incidents: conductor.list() }),
    'incident.view': ({ id }) => conductor.show(id),
    'incident.prepare': (request) => prepareIncident(folder, request),
    'incident.check': (request) => checkIncident(folder, request),
    'incident.standbys': ({ systems }) => offerFailovers(folder, systems),
    'incident.provision': async (request) => {
      const { provision } = await import('../features/start-incident/provision/provision.ts');
      if (tasks.find('provision') !== undefined)
        throw new EngineError('refused', 'A provisioning script is already running.', {
          hint: 'Wait for it to finish.',
        });
      const stages = ['Run the script'];
      return tasks.run({ kind: 'provision', title: 'Provisioning the new machines', stages }, (task) => {
        const print = (text: string): void => task.report({ doing: text.trim().split('\n').at(-1) ?? '' });
        return provision(folder, request, { pace: 'step', signal: task.signal, print }).finally(changed);
      });
    },
    'incident.start': (request) => {
      refuseExercise(request.systems);
      return conductor.start(request);
    },
    'incident.resume': (request) => conductor.resume(request),
    'incident.start-system': (request) => conductor.startSystem(request),
    'incident.hand-over': (request) => conductor.handOver(request),
    'incident.remove': ({ id, ...what }) => said(incidents.remove(id, what)),
    'incident.close': async (closing) => said(await concludeIncident(folder, closing)),
    'incident.mark-up': ({ system, by }) => said(incidents.markUp(system, by)),
    'incident.runs': ({ id }) => ({ runs: incidents.runs(id).map((view) => withOwner(folder.runs, view)) }),
    'incident.summary': ({ id }) => folder.reports.summaryOfIncident(id),
    'incident.resolve-record': async ({ id, name, type }) => {
      // The page must not be able to send anything else to the network.
      const isListed = mergeHandovers(incidents.runs(id)).dns.some((record) => record.name === name);
      return { values: (isListed ? await resolveRecord(name, type) : null) ?? [] };
    },
    'incident.correct-dns': async ({ id }) => {
      await correctDns(folder.runs, incidents.runs(id));
      return {};
    },
    'run.takeover': async ({ run, ...request }) => ({
      run: (await imported.takeOver(run, { ...request, pace: 'step' })).id,
    }),
  } satisfies Partial<Handlers>;
}

function refuseExercise(runbooks: readonly string[]): void {
  if (runbooks.some(isDemoId))
    throw new EngineError('refused', 'The demo cannot be part of an incident because it uses a separate data folder.', {
      hint: 'Select runbooks for your own systems.',
    });
}
