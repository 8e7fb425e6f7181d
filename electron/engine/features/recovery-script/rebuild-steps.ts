/** Chooses the printed steps for each standard step of a rebuild. */
import { describeRdsRestore } from '../../../contract/rds.ts';
import { listRdsSources } from '../../runbooks/system-file/cluster/provider-snapshots.ts';
import type { RebuildVerb } from '../../../contract/rebuild.ts';
import type { Step } from '../../../contract/runbook.ts';
import { describeChange } from '../../../contract/snapshot-changes.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { describePlace } from '../../runbooks/system-file/resolved-targets.ts';
import { hostNames } from '../../rebuild/on-host.ts';
import { changesSinceAccepted } from '../../rebuild/select-snapshot.ts';
import { addAccounts, addPreparation, databasesOf } from '../../script-writer/database-steps.ts';
import { addClientChecks, addRebuildHealthChecks } from '../../script-writer/health-check.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import { type Rebuild, requireSnapshot } from '../../script-writer/recorder.ts';
import type { SiteSteps } from '../../script-writer/site-steps.ts';
import { type StepList, type PrintedStep, printedStep, continuedTitle } from '../../script-writer/printed-step.ts';
import { platformKindOf, runtimeFacts, modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { withOwnPage } from '../../runbooks/system-file/health-check.ts';
import { mainUrlOf } from '../../runbooks/system-file/health-check-address.ts';
import { SITE_STEPS } from '../../platforms/scripts.ts';

const isLoad = ({ block }: Step): boolean => ['load-database-images', 'load-images'].includes(block.at?.verb ?? '');

/**
 * Returns the steps that replace a `rebuild` step. It may be none.
 * @throws NoPrintedCommand
 */
export function rebuildSteps(procedure: Procedure, list: StepList, step: Step, verb: RebuildVerb): PrintedStep[] {
  const rebuild = requireSnapshot(procedure);
  const site = new SITE_STEPS[platformKindOf(rebuild.snapshot)](rebuild);
  switch (verb) {
    case 'check-target':
      site.check(list);
      return retitled(list, 'Check the target');
    case 'check-old-site':
      site.checkOldSite(list);
      return list.steps.map((one) => ({ ...one, where: null }));
    case 'load-database-images':
    case 'load-images': {
      // A run loads the database's image first, to restore while the others load. A person does one thing at a time.
      const loads = procedure.runbook.steps.filter(isLoad);
      if (step !== loads[0]) return [];
      site.load(list);
      return loads.length === 1 ? list.steps : retitled(list, 'Load the images');
    }
    case 'install':
      site.install(list);
      return list.steps;
    case 'start-database':
      site.startDatabase(list);
      addPreparation(rebuild, list);
      return list.steps;
    case 'verify-data':
      // Only Blackstart can sample the restored data. The health check and the cutover ask a person to look instead.
      return [];
    case 'provision':
    case 'switch-dns':
      // The script is given its target, and its cutover lists the records for a person.
      return [];
    case 'restore-rds':
      list.say(...[...listRdsSources(procedure.system?.snapshot).values()].map(describeRdsRestore));
      return list.mark({ isManual: true }).steps;
    case 'unseal':
      list.say(
        'On the new server, let one custodian after another run "vault operator unseal", until Vault is unsealed.',
      );
      return list.mark({ isManual: true }).steps;
    case 'import':
      site.importBackups?.(list);
      return list.steps;
    case 'start':
      if (databasesOf(rebuild).length > 0)
        list.say('The accounts are applied again, because a grant on a table needs the restored table.');
      addAccounts(rebuild, list);
      site.start(list);
      return list.steps;
    case 'health-check':
      addRebuildHealthChecks({ ...rebuild, system: withOwnPage(rebuild.system, step.written) }, list);
      return list.steps;
    case 'compare':
      site.compare(list);
      return list.steps;
    case 'hand-over':
      // Jobs have neither data nor a host name.
      return modelOf(rebuild.snapshot).hasOnlyJobs ? [] : [listCutover(rebuild)];
    case 'client-checks':
      addClientChecks(rebuild, list);
      return list.steps;
    case 'update-system-file':
      return releaseSteps(site, list.steps[0]?.where ?? null);
  }
}

const retitled = ({ steps }: StepList, title: string): PrintedStep[] =>
  steps.map((one, index) => ({ ...one, title: index === 0 ? title : continuedTitle(title) }));

export function describeOldSite({ runbook, resolver, values }: Procedure): string[] {
  const { snapshot: settings, places } = runbook.system?.definition ?? {};
  if (settings === undefined) return [];
  const place = places?.[settings.on];
  // The procedure's own cluster target is the new one.
  const site =
    typeof place === 'object' && 'kubernetes' in place
      ? `the cluster ${place.kubernetes}`
      : describePlace(resolver.place(settings.on));
  return [`The old site is ${values.show(site)}.`];
}

/** @throws NoPrintedCommand */
export function addReview(procedure: Procedure, list: StepList): void {
  const { snapshot } = requireSnapshot(procedure);
  const file = procedure.file('snapshot.txt', () => {
    const changes = changesSinceAccepted(procedure.facts.store, snapshot);
    const review =
      changes === null
        ? ['No person has reviewed a snapshot of this system.']
        : changes.length === 0
          ? ['Nothing has changed since the last review.']
          : ['Changed since the last review:', ...changes.map(describeChange)];
    const lines = [`Snapshot ${snapshot.id}, taken on ${formatUtcDateTime(snapshot.taken_at)}.`, ...review];
    return `${lines.map((line) => line.replace(/\p{C}/gu, '?')).join('\n')}\n`;
  });
  list.run(procedure.line(['cat', file]));
}

function listCutover({ procedure, system, snapshot }: Rebuild): PrintedStep {
  const { master_key: key } = system;
  const { routes = [] } = runtimeFacts(snapshot);
  const url = procedure.values.show(mainUrlOf(system) ?? '');
  const routed = routes.map(({ name }) => name);
  const names = [...new Set([...routed, ...hostNames(snapshot, url, procedure.facts.store.dataDir)])];
  return printedStep('List the DNS changes', {
    text: [
      `Point ${names.length === 0 ? "the system's host names" : names.join(', ')} at this address. Remove any other A or AAAA record that leads to the old site.`,
      ...(key !== undefined && 'secret' in key ? [`First open data that is encrypted with ${key.secret}.`] : []),
    ],
    commands: ['echo "$ADDRESS"'],
  });
}

function releaseSteps(site: SiteSteps, where: string | null): PrintedStep[] {
  return site
    .releases()
    .map(({ name, line }) => printedStep(`Release ${name}`, { where, commands: [line], isManual: true }));
}
