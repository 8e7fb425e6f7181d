/** Steps of stock commands, for what the `restore` step cannot do: MongoDB, the recovery of pgBackRest, and all of a server at once. */
import { join } from 'node:path';
import { holdsNow } from '../../../contract/proposed-check.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import { BACKUP_SECRET } from '../../backup/core/spec.ts';
import { isRemoteAddress } from '../../backup/sources/remote/remote-address.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { checkIdOfBackup } from '../../runbooks/format/system/backups.ts';
import { listIn } from './offer-parts.ts';
import type { PlannedBackup } from './plan-backup.ts';
import { planInput } from './plan-input.ts';
import { planMariaDb, planMongoDb, planPgBackRest, planPostgres } from './plan-servers.ts';
import { toAssertions } from './propose-checks.ts';
import { budgetOf, type RestoreFacts, type RestorePlan } from './restore-plan.ts';
import type { Setting, SystemPlan } from './system-plan.ts';
import { Param } from '../../../contract/front-matter.ts';
import { WrittenStep } from '../../../contract/written-step.ts';

export function needsCommands(proof: BackupProof): boolean {
  const { engine, pattern, layers } = proof.backup;
  if (engine === 'mongodump' || engine === 'pgbackrest') return true;
  const hasSeveral = (engine === 'postgres-plain' || engine === 'mysqldump') && listIn(proof, 'databases').length > 0;
  return (engine === 'postgres-dumpall' || hasSeveral) && !isRemoteAddress(pattern) && !layers.includes('split');
}

/** The check still proves the backup every night. The person adds the commands. */
const BY_HAND: RestorePlan = {
  steps: [
    {
      title: 'Restore the backup',
      id: 'restore',
      prose: 'Replace this step with the commands of the program that made the backup.',
      confirm: 'I restored the newest copy into a new place, and checked what came back.',
    },
  ],
  cannotRehearse: 'Blackstart has no commands for this kind of backup at this address, so you have to write them.',
};

function planCommands(facts: RestoreFacts): RestorePlan {
  const { engine, pattern } = facts.proof.backup;
  if (isRemoteAddress(pattern)) return BY_HAND;
  if (engine === 'pgbackrest') return planPgBackRest(facts);
  const input = planInput(facts);
  const own = (engine === 'mongodump' ? planMongoDb : engine === 'mysqldump' ? planMariaDb : planPostgres)(
    facts,
    input,
  );
  return {
    ...input,
    ...own,
    params: { ...input.params, ...own.params },
    scratch: { ...input.scratch, ...own.scratch },
    steps: [...input.steps, ...own.steps],
  };
}

/** Another backup of the system may have taken a name. @returns what puts the names that they have got into templates */
function addNames(plan: SystemPlan, { scratch = {}, params = {} }: RestorePlan, more: string) {
  const names = new Map<string, string>();
  const rename = (text: string): string =>
    text.replace(/\{\{\{\{|\{\{((?:scratch\.)?\w+)/gu, (whole, name?: string) =>
      name === undefined ? whole : `{{${names.get(name) ?? name}`,
    );
  for (const [name, spec] of Object.entries(scratch))
    names.set(`scratch.${name}`, `scratch.${plan.add('scratch', name, spec, more)}`);
  for (const [name, param] of Object.entries(params))
    names.set(name, plan.add('values', name, Param.parse(fillNestedTemplates(param, rename)), more));
  return rename;
}

export function addCommands({ plan, system, into }: Setting, backup: PlannedBackup): void {
  const { name, entry, proof, layout, checks } = backup;
  const commands = planCommands({
    proof,
    layout,
    folder: join(into, `${system}${plan.steps.length === 0 ? '' : `-${name}`}-restored`),
    counts: toAssertions(
      backup.asked,
      checks.filter((check) => check.kind === 'rows' && holdsNow(check)),
    ),
    secret: entry.key ?? BACKUP_SECRET,
    hasPassphrase: backup.passphraseFor !== null,
  });
  const rename = addNames(plan, commands, name);
  for (const { title, prose, ...step } of commands.steps) {
    const budget = ['restore', 'download', 'decrypt', 'start'].includes(step.id) ? budgetOf(proof) : '2m';
    const block = fillNestedTemplates({ kind: 'confirm' in step ? 'manual' : 'run', ...step, budget }, rename);
    plan.addStep({ title, prose, ...WrittenStep.parse(block) }, name);
  }
  for (const variable of commands.env_pass ?? []) plan.variables.add(variable);
  plan.components.push({ id: name, title: `The backup ${name}`, covered_by: checkIdOfBackup(name, entry) });
  plan.cannotRehearse ??= commands.cannotRehearse;
}
