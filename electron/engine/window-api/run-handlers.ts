/** IPC handlers for runs and operators. */
import { readStockInjects } from '../recovery/tabletop/stock-injects.ts';
import { resumeAndExecute, createPageRunView } from './resume-run.ts';
import type { Handlers } from './serve-page.ts';
import { systemsByRole } from '../audit-log/people/known-roles.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { decideChecks } from '../recovery/run/manager/decide-checks.ts';
import { cutOver } from '../recovery/run/manager/cut-over.ts';
import { toSlot } from '../recovery/point-selection/chosen-restore-points.ts';
import { testTargets } from '../features/test-targets/test-targets.ts';
import { exercisePaper, paperSourceOf } from '../recovery/tabletop/exercise-handouts.ts';
import { acceptHostKey } from '../audit-log/journal/host-keys.ts';
import { offerSnapshots } from '../features/start-incident/offer-snapshots.ts';
import { readRestoreTimeline } from '../features/start-incident/restore-timeline.ts';
import { provideLoginKey } from '../features/server-login/login-key.ts';
import { locateBackups } from '../features/test-and-restore/locate-backups.ts';
import { setUpLogin } from '../features/server-login/set-up-login.ts';
import { dateRehearsedData } from '../features/after-incident/date-restored-data.ts';

export function runHandlers(folders: RealAndDemoFolders, runbookDirs: readonly string[]) {
  return {
    'run.prepare': async (request) => (await folders.openForWrite(request.id)).runs.prepare(request),
    'run.start': async ({ continuous, attended, ...request }) => {
      const { runs } = await folders.openForWrite(request.id);
      const { id } = await runs.start({ ...request, isContinuous: continuous, isAttended: attended }, 'step');
      return { run: id };
    },
    'run.test-places': async ({ id, params, run }) => ({
      tests: await testTargets(folders.ofRunbook(id), id, params, run),
    }),
    'run.snapshots': (request) => offerSnapshots(folders.ofRunbook(request.id), request),
    'incident.timeline': (request) => readRestoreTimeline(folders.ofRunbook(request.runbooks[0] ?? ''), request),
    'run.accept-host-key': ({ key, by }) => {
      acceptHostKey(folders.real.journal, key, { by, unattended: false });
      return {};
    },
    'ssh.public-key': () => provideLoginKey(folders.real),
    'ssh.log-in': async ({ login, credential }) => ({ file: await setUpLogin(folders.real, login, credential) }),
    'run.locate-backups': ({ folder }) => locateBackups(folders.real, folder),
    'run.copies': async ({ run }) => ({
      copies: ((await folders.ofRun(run).runs.live(run)?.offerRestorePoints()) ?? []).map(toSlot),
    }),
    'run.correct-outage': (request) => folders.ofRun(request.run).runs.correctOutageTime(request),
    'run.date-data': (request) => {
      dateRehearsedData(folders.ofRun(request.run), request);
      return {};
    },
    'run.list': () => ({ runs: folders.listRunSummaries() }),
    'run.view': ({ run }) => createPageRunView(folders.ofRun(run).runs, run),
    'run.resume': async ({ run, operator, passphrase, runbook }) => {
      const { runs } = folders.ofRun(run);
      await runs.resume(run, { operator, passphrase, pace: 'step', runbook });
      return createPageRunView(runs, run);
    },
    'run.command': ({ run, command }) => resumeAndExecute(folders.ofRun(run).runs, run, command),
    'run.decide-checks': async ({ runs, reason }) => {
      await decideChecks(folders.ofRun(runs[0] ?? '').runs, runs, reason);
      return {};
    },
    'run.cut-over': async ({ runs }) => {
      await cutOver(folders.ofRun(runs[0] ?? '').runs, runs);
      return {};
    },
    'tabletop.paper': ({ run, paper }) => {
      const { runs, exportPaper } = folders.ofRun(run);
      return { html: exportPaper(exercisePaper(paper, paperSourceOf(runs.view(run)))) };
    },
    'tabletop.stock': () => ({ injects: readStockInjects(runbookDirs) }),
    'run.output': ({ run, step, offset, length }) => {
      const found = folders.ofRun(run).runs.readOutput(run, step, offset, length);
      return { ...found, bytes: Uint8Array.from(found.bytes) };
    },
  } satisfies Partial<Handlers>;
}

export function peopleHandlers(folders: RealAndDemoFolders, changed: () => void) {
  const { people } = folders.real;
  return {
    'people.list': ({ run }) => ({ people: (run === undefined ? people : folders.ofRun(run).people).list() }),
    'people.roles': () => ({ roles: systemsByRole(folders.real.library.inUse.runbooks()) }),
    'people.enroll': async (enrolment) => people.enroll(enrolment).finally(changed),
    'people.endorse': async ({ id, by, passphrase }) => {
      await people.endorse(id, by, passphrase);
      return {};
    },
    'people.revoke': async ({ id }) => {
      await people.revoke(id);
      changed();
      return {};
    },
  } satisfies Partial<Handlers>;
}
