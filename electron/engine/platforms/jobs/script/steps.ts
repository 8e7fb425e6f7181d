/** The printed steps that install the jobs of a host on a new server. */
import { jobsOf, releaseScriptOf } from '../paused-state.ts';
import { JOBS } from '../rebuild/tasks.ts';
import { jobsTarget } from '../steps/jobs-target.ts';
import { NOT_ROOT } from '../../../script-writer/check-script.ts';
import type { ScriptParts } from '../../../script-writer/host-scripts.ts';
import type { HostTexts } from '../../../script-writer/host-steps.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { quoteAll, shellScript } from '../../../script-writer/shell-syntax.ts';
import { systemdScripts } from '../../systemd/script/scripts.ts';
import { SystemdSteps } from '../../systemd/script/steps.ts';

function textsOf({ snapshot }: Rebuild): HostTexts {
  const needs = jobsOf(snapshot).flatMap(({ programs, mounts }) => [
    ...programs.map((program) => program.package ?? program.name),
    ...mounts.map(({ path, source }) => `${source} mounted at ${path}`),
  ]);
  return {
    software: 'a root login',
    notes: needs.length === 0 ? [] : [`To be released, the jobs also need: ${[...new Set(needs)].join(', ')}.`],
  };
}

function scriptsOf(rebuild: Rebuild): ScriptParts {
  return { ...systemdScripts(rebuild), platform: JOBS, target: jobsTarget, softwareTests: () => [NOT_ROOT] };
}

export class JobSteps extends SystemdSteps {
  constructor(rebuild: Rebuild) {
    super(rebuild, scriptsOf(rebuild), textsOf(rebuild));
  }

  override start(list: StepList): void {
    const jobs = jobsOf(this.rebuild.snapshot).map(({ name, schedule }) => `${name} (${schedule})`);
    list.say(`Nothing is started. These jobs stay paused: ${jobs.join(', ')}.`);
  }

  override compare(list: StepList): void {
    list.say('The script verifies that each job has its account and files.');
    list.run(this.statusLine());
  }

  protected override statusLine(): string {
    const lines = jobsOf(this.rebuild.snapshot).map(({ name }) => quoteAll(['sh', releaseScriptOf(name), '--verify']));
    return this.script('status.sh', () => shellScript(lines));
  }
}
