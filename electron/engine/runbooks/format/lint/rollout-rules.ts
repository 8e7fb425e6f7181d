/** Checks that a change to a workload is followed by a rollout check. */
import type { StepBlock } from '../../../../contract/step.ts';
import { programBaseName } from '../../../base/shell/placed-command.ts';
import { kubectlVerb, kubectlOperands, commandLinesOf } from '../commands.ts';
import { type LintSubject, hasOption, optionValue, type SubjectAdvice, mainPrograms } from './subject.ts';

/** `kubectl apply`, `scale`, `set` and `rollout restart|undo` return before any pod has been updated. */
export function* rolloutCheck(subject: LintSubject): SubjectAdvice {
  const { step, draft } = subject;
  // A rebuild waits for the pods itself.
  if (step === null || step.block.at?.verb !== undefined) return;
  const changed = mainPrograms(subject)
    .map(({ program, args }) => (program === 'kubectl' || program === 'oc' ? rollsOut(args) : null))
    .find((found) => found !== null);
  if (changed === undefined || changed === null || looksAtPods(step.block)) return;
  const later = draft.runbook.steps.slice(draft.runbook.steps.indexOf(step) + 1);
  const commands = new Map(
    draft.runbook.checks.flatMap(({ id, block }) => (block.kind === 'command' ? [[id, block.run] as const] : [])),
  );
  if (later.some(({ block }) => followsRollout(block, changed.name, commands))) return;
  yield {
    message: `kubectl ${changed.verb} returns while the pods are still updating, and no later step checks them.`,
    fix: changed.down
      ? 'Add a wait_until or a step with kubectl wait --for=delete.'
      : 'Add a step with kubectl rollout status and --timeout.',
  };
}

interface PodChange {
  verb: string;
  /** Null when more than one workload may change. */
  name: string | null;
  down: boolean;
}

function rollsOut(args: readonly string[]): PodChange | null {
  const verb = kubectlVerb(args);
  const [, ...operands] = kubectlOperands(args);
  if (
    args.some(
      (arg) => (arg.startsWith('--dry-run') && arg !== '--dry-run=none') || arg === '--list' || arg === '--local',
    )
  )
    return null;
  const files = optionValue(args, '-f', '--filename') ?? '';
  if (verb === 'apply')
    return /namespace|secret|configmap|crd|rbac|pvc/iu.test(files) ? null : { verb, name: null, down: false };
  if (verb === 'scale')
    return { verb, name: workloadIn(operands, args), down: optionValue(args, '--replicas') === '0' };
  const [change = '', ...objects] = operands;
  const changes =
    (verb === 'set' && ['env', 'image', 'resources'].includes(change)) ||
    (verb === 'rollout' && ['restart', 'undo'].includes(change));
  const names = objects.filter((word) => !word.includes('='));
  return changes ? { verb: `${verb} ${change}`, name: workloadIn(names, args), down: false } : null;
}

/** Returns `web` for `deploy/web` or `deploy web`, or null if a selector can match any workload. */
function workloadIn(operands: readonly string[], args: readonly string[]): string | null {
  if (operands.length < 1 || hasOption(args, '-l', '--selector') || args.includes('--all')) return null;
  return operands.at(-1)?.split('/').at(-1) ?? null;
}

/** Returns true if the step itself polls or asserts on the cluster state. */
function looksAtPods(block: StepBlock): boolean {
  return commandLinesOf(block).some(
    ({ argv, use }) =>
      (use === 'poll' || use === 'verify' || (use === 'pipe' && argv.join(' ').includes(' rollout status'))) &&
      argv.some((word) => programBaseName(word) === 'kubectl'),
  );
}

/** @param commands The argv of each `command` check, keyed by id. */
function followsRollout(
  block: StepBlock,
  name: string | null,
  commands: ReadonlyMap<string, readonly string[]>,
): boolean {
  const lines = commandLinesOf(block).filter(
    ({ use }) => use === 'verify' || (block.kind !== 'secret' && ['run', 'pipe', 'poll'].includes(use)),
  );
  const named = block.kind === 'check' && typeof block.check === 'string' ? commands.get(block.check) : undefined;
  if (named !== undefined) lines.push({ argv: named, path: ['check'], use: 'run' });
  return lines.some(({ argv, use }) => {
    const at = argv.findIndex((word) => programBaseName(word) === 'kubectl');
    if (at < 0) return false;
    const args = argv.slice(at + 1);
    const [verb, object = ''] = kubectlOperands(args);
    const waits = use === 'poll' || verb === 'wait' || (verb === 'rollout' && object === 'status');
    const checks = waits || (verb === 'get' && (use === 'verify' || block.kind === 'check'));
    const general = hasOption(args, '-l', '--selector', '-f', '-k', '--filename') || args.includes('--all');
    const isFed = argv.slice(0, at).includes('xargs');
    return checks && (name === null || general || isFed || argv.some((word) => word.includes(name)));
  });
}
