/** Validates required and mutually exclusive fields of steps and checks. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import type { Probe } from '../../../../contract/check.ts';
import { actionsOf, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import type { RunbookDraft, FieldLocator } from '../draft.ts';
import { type FieldPath, errorAt } from '../../../base/files/lint-finding.ts';
import { comesFromEscrow } from './reference-rules.ts';

export function* checkSteps(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.steps) {
    yield* kindFaults(block, locate);
    yield* commonFaults(block, locate);
    yield* secretFaults(block, locate, draft);
  }
}

export function* checkChecks(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.checks) yield* probeFaults(block, locate);
}

function* kindFaults(block: StepBlock, locate: FieldLocator): Iterable<LintFinding> {
  const keepOne = 'Specify exactly one of them.';
  if (block.kind === 'run') yield* runFaults(block, locate);
  if (block.kind === 'check' && typeof block.check !== 'string')
    yield* probeFaults(block.check, (path) => locate(['check', ...path]));
  if (block.kind === 'wait' && !exactlyOne([block.for, block.wait_until]))
    yield errorAt(
      locate(['kind']),
      'wait-for',
      'A wait step requires either for or wait_until, but not both.',
      keepOne,
    );
  if (block.kind === 'decide' && Object.keys(block.options).length === 0)
    yield errorAt(
      locate(['options']),
      'decide-options',
      'This decision has no options.',
      'Add at least one option: {id: {label}}.',
    );
  if (block.kind === 'notify' && block.template !== undefined && block.template_file !== undefined)
    yield errorAt(
      locate(['template_file']),
      'notify-template',
      'A notify step requires either template or template_file, but not both.',
      keepOne,
    );
}

function* runFaults(block: StepOf<'run'>, locate: FieldLocator): Iterable<LintFinding> {
  if (!exactlyOne([block.run, block.pipe, block.actions]))
    yield errorAt(
      locate(['kind']),
      'run-or-pipe',
      'A run step requires either run or pipe, but not both.',
      'Use run for a single command, or pipe for a pipeline.',
    );
  if (block.tty !== true) return;
  const fix = "Remove tty, because a terminal changes the tool's output.";
  const clash = (path: FieldPath, what: string): LintFinding =>
    errorAt(locate(path), 'tty', `tty: true cannot be combined with ${what}.`, fix);
  if (block.pipe !== undefined) yield clash(['pipe'], 'pipe');
  if (block.stdin !== undefined) yield clash(['stdin'], 'stdin');
  for (const [index, item] of (block.verify ?? []).entries())
    if ('json' in item) yield clash(['verify', index], 'a JSON assertion');

  for (const [name, capture] of Object.entries(block.capture ?? {}))
    if (capture.json !== undefined) yield clash(['capture', name], 'a JSON capture');
}

function exactlyOne(values: readonly unknown[]): boolean {
  return values.filter((value) => value !== undefined).length === 1;
}

function* commonFaults(block: StepBlock, locate: FieldLocator): Iterable<LintFinding> {
  if (
    block.alternate !== undefined &&
    !exactlyOne([block.alternate.run, block.alternate.manual, block.alternate.step])
  ) {
    yield errorAt(
      locate(['alternate']),
      'alternate',
      'An alternate requires exactly one of run, manual or step.',
      'Specify exactly one of them.',
    );
  }
  const proves =
    block.verify !== undefined ||
    actionsOf(block).length > 0 ||
    block.kind === 'check' ||
    (block.kind === 'wait' && block.wait_until !== undefined);
  if (block.teardown === true && !proves)
    yield errorAt(
      locate(['teardown']),
      'teardown-verify',
      'A teardown step must verify that the cleanup succeeded.',
      'Add verify, for example {file: path, exists: false}.',
    );
}

/**
 * Environment variables are visible to the user's other processes and end up in crash dumps, so a recovery key must be
 * passed by file or stdin.
 */
function* secretFaults(block: StepBlock, locate: FieldLocator, draft: RunbookDraft): Iterable<LintFinding> {
  if (block.kind !== 'run' && block.kind !== 'secret') return;
  for (const [name, value] of Object.entries(block.env ?? {})) {
    if (typeof value === 'string' || !comesFromEscrow(draft.runbook.front.secrets?.[value.secret]?.sources)) continue;
    yield errorAt(
      locate(['env', name, 'secret']),
      'escrowed-in-env',
      `The recovery key ${value.secret} must not be passed in an environment variable.`,
      `Use {{secret_file:${value.secret}}} in argv, or stdin: {secret: ${value.secret}}.`,
    );
  }
}

function probeFaults(probe: Probe, locate: FieldLocator): LintFinding[] {
  if (probe.kind === 'known-answer') {
    const { answer } = probe;
    const needsFile = answer.kind !== 'command' && answer.kind !== 'public-key-match' && answer.file === undefined;
    return needsFile
      ? [
          errorAt(
            locate(['answer']),
            'answer-file',
            'The answer has no sample file.',
            'Set file to the path of the stored sample.',
          ),
        ]
      : [];
  }
  if (probe.kind !== 'backup') return [];
  if ((probe.rows ?? probe.holds ?? probe.only) !== undefined && ['seen', 'listed', 'intact'].includes(probe.level))
    return [
      errorAt(
        locate(['level']),
        'backup-level',
        'The fields "rows", "holds" and "only" require a restore.',
        'Set level: restored.',
      ),
    ];
  if (probe.level === 'asserted' && probe.assert === undefined)
    return [
      errorAt(
        locate(['level']),
        'asserted-without-assert',
        'level: asserted requires an assertion.',
        'Add assert with a query and the expected result.',
      ),
    ];
  if (probe.level === 'key-proven' && (probe.key ?? probe.stored_data?.encrypted) === undefined)
    return [
      errorAt(
        locate(['level']),
        'key-proven-without-key',
        'level: key-proven requires a key.',
        'Add key: {secret, query, answer}.',
      ),
    ];
  return [];
}

export function* checkNoSelfCall(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.steps)
    if (block.kind === 'call' && block.runbook === draft.runbook.front.id)
      yield errorAt(locate(['runbook']), 'call-cycle', 'The runbook calls itself.', 'Call a different runbook.');
}
