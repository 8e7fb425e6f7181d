/** Checks that every reference in a block is defined in the file. */
import type { Probe } from '../../../../contract/check.ts';
import type { SecretSource } from '../../../../contract/front-matter.ts';
import type { LintFinding } from '../../../../contract/runbook.ts';
import { type RunbookDraft, type FieldLocator, queryCapturesOf } from '../draft.ts';
import { type FieldPath, errorAt, closestWord } from '../../../base/files/lint-finding.ts';

/** Returns the ids that blocks can refer to, grouped by type. */
function vocabulary(draft: RunbookDraft) {
  const { runbook } = draft;
  const steps = new Set(runbook.steps.map((step) => step.id));
  const checks = new Set(runbook.checks.map((check) => check.id));
  return {
    step: steps,
    check: checks,
    'step or check': new Set([...steps, ...checks]),
    audience: new Set(runbook.audiences.map((audience) => audience.id)),
    symptom: new Set(runbook.symptoms.map((symptom) => symptom.id)),
    role: new Set(Object.keys(runbook.front.roles ?? {})),
    secret: new Set(Object.keys(runbook.front.secrets ?? {})),
    component: new Set((runbook.front.components ?? []).map((component) => component.id)),
    class: new Set((runbook.front.targets?.classes ?? []).map((target) => target.id)),
  };
}
type Words = ReturnType<typeof vocabulary>;
/** Each item of a list is a separate reference. */
type Add = (what: keyof Words, named: string | readonly string[] | undefined, path: FieldPath) => void;

export function checkReferencesExist(draft: RunbookDraft): LintFinding[] {
  const words = vocabulary(draft);
  const findings: LintFinding[] = [];
  const judge = (what: keyof Words, name: string, locate: FieldLocator, path: FieldPath): void => {
    const known = words[what];
    if (known.has(name) || draft.broken.has(name)) return;
    const meant = closestWord(name, known);
    const some = known.size === 0 ? '' : `: ${[...known].slice(0, 8).join(', ')}`;
    const fix = meant === null ? `Define it in this file, or use an existing one${some}.` : `Did you mean ${meant}?`;
    findings.push(errorAt(locate(path), `unknown-${what.replaceAll(' ', '-')}`, `Unknown ${what}: ${name}.`, fix));
  };
  const adder =
    (locate: FieldLocator): Add =>
    (what, named, path) => {
      if (typeof named === 'string') judge(what, named, locate, path);
      else named?.forEach((name, index) => judge(what, name, locate, [...path, index]));
    };
  stepReferences(draft, adder);
  checkReferences(draft, adder);
  otherReferences(draft, adder);
  return findings;
}

function stepReferences(draft: RunbookDraft, adder: (locate: FieldLocator) => Add): void {
  for (const [{ block }, locate] of draft.steps) {
    const add = adder(locate);
    add('role', block.approve?.by, ['approve', 'by']);
    add('symptom', block.suspects, ['suspects']);
    add('step', block.alternate?.step, ['alternate', 'step']);
    add('class', block.target, ['target']);
    if (block.kind === 'approve') add('role', block.by, ['by']);
    if (block.kind === 'notify') add('audience', block.audience, ['audience']);
    if (block.kind === 'secret') add('secret', block.secret, ['secret']);
    if (block.kind === 'check') {
      if (typeof block.check === 'string') add('check', block.check, ['check']);
      else probeSecrets(block.check, ['check'], add);
    }
    if (block.kind === 'run' || block.kind === 'secret') {
      for (const [name, value] of Object.entries(block.env ?? {}))
        if (typeof value === 'object') add('secret', value.secret, ['env', name, 'secret']);
      if (block.stdin !== undefined && 'secret' in block.stdin) add('secret', block.stdin.secret, ['stdin', 'secret']);
    }
  }
}

function probeSecrets(probe: Probe, path: FieldPath, add: Add): void {
  if (probe.kind === 'known-answer') add('secret', probe.secret, [...path, 'secret']);
  if (probe.kind === 'stored-data') add('secret', probe.rules.encrypted?.secret, path);
  if (probe.kind !== 'backup') return;
  add('secret', probe.stored_data?.encrypted?.secret, path);
  add('secret', probe.key?.secret, [...path, 'key', 'secret']);
  add('secret', probe.cipher?.secret, [...path, 'cipher', 'secret']);
}

function checkReferences(draft: RunbookDraft, adder: (locate: FieldLocator) => Add): void {
  for (const [{ block }, locate] of draft.checks) {
    const add = adder(locate);
    add('symptom', block.suspects, ['suspects']);
    add('component', block.covers, ['covers']);
    add('class', block.target, ['target']);
    probeSecrets(block, [], add);
  }
}

function otherReferences(draft: RunbookDraft, adder: (locate: FieldLocator) => Add): void {
  const { symptoms, injects, front } = draft.runbook;
  draft.symptoms.forEach((locate, index) => adder(locate)('check', symptoms[index]?.check, ['check']));
  draft.injects.forEach((locate, index) => adder(locate)('step or check', injects[index]?.affects, ['affects']));
  draft.injects.forEach((locate, index) => adder(locate)('step', injects[index]?.after, ['after']));
  const add = adder(draft.front);
  add('role', front.activation?.by, ['activation', 'by']);
  front.components?.forEach(({ covered_by }, index) => add('check', covered_by, ['components', index, 'covered_by']));
}

/** `targets.rpo_from` must refer to a capture of type datetime. */
export function checkRpoCapture(draft: RunbookDraft): LintFinding[] {
  const name = draft.runbook.front.targets?.rpo_from;
  if (name === undefined || draft.broken.has(name)) return [];
  const { steps, checks } = draft.runbook;
  const ofQueries = [...checks, ...steps].flatMap(({ block }) => queryCapturesOf(block));
  const types = [
    ...steps.flatMap(({ block }) => block.capture?.[name]?.type ?? []),
    ...ofQueries.filter((capture) => capture.name === name).map(({ type }) => type),
  ];
  const at = draft.front(['targets', 'rpo_from']);
  if (types.length === 0)
    return [
      errorAt(
        at,
        'unknown-capture',
        `No step captures ${name}.`,
        'Add a capture of type datetime for the timestamp of the latest recovered row.',
      ),
    ];
  return types.every((type) => type === 'datetime')
    ? []
    : [errorAt(at, 'rpo-from', `${name} is not captured as a datetime.`, 'Set type: datetime on the capture.')];
}

export function comesFromEscrow(sources: readonly SecretSource[] | undefined): boolean {
  return sources?.some((source) => typeof source === 'object' && 'escrow' in source && !source.vault) === true;
}
