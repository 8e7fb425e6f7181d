/** Lint rules for steps that are valid individually but in the wrong order. */
import { kubectlOperands, type StartedProgram } from '../commands.ts';
import type { LintFinding } from '../../../../contract/runbook.ts';
import { warningAt } from '../../../base/files/lint-finding.ts';
import type { RunbookDraft } from '../draft.ts';
import { ancestorsOf } from '../rules/order-rules.ts';
import { hasOption, type LintSubject, lintSubjectsOf, mainPrograms, optionValue } from './subject.ts';

/** A step that runs in a live recovery. */
interface Placed {
  subject: LintSubject;
  programs: StartedProgram[];
  /** The step's commands and their input, or the confirmation text of a manual step. */
  text: string;
  before: ReadonlySet<string>;
}

export function* sequenceRules(draft: RunbookDraft): Iterable<LintFinding> {
  const steps = lintSubjectsOf(draft).flatMap((subject): Placed[] => {
    const { step } = subject;
    if (step === null || step.block.teardown === true || step.block.modes?.live === 'skip') return [];
    const { block } = step;
    const programs = mainPrograms(subject);
    const input = block.kind === 'run' && block.stdin !== undefined && 'text' in block.stdin ? block.stdin.text : '';
    const lines = block.kind === 'manual' ? [block.confirm, ...(block.checklist ?? [])] : programs.map(lineOf);
    return [{ subject, programs, text: [...lines, input].join('\n'), before: ancestorsOf(draft.runbook.steps, step) }];
  });
  for (const step of steps) {
    const earlier = steps.filter(({ subject }) => step.before.has(subject.id));
    const later = steps.filter(({ before }) => before.has(step.subject.id));
    yield* restoreWithoutCopy(step, earlier, later);
    yield* waitForLater(step, earlier, later);
  }
  yield* parameterTooEarly(draft, steps);
}

function lineOf({ program, args }: StartedProgram): string {
  return [program, ...args].join(' ');
}

const OVERWRITES =
  /^(?:pg_restore (?!(?:.* )?(?:--list|--file|-l|-f)\b)(?:.* )?(?:--clean|-c)(?: |$)|mongorestore .*--drop|pgbackrest (?=.*\brestore\b).*--(?:delta|force))/mu;
const DROPS = /^dropdb |\bdrop database\b/imu;
const LOADS = /^(?:pg_restore|mongorestore|psql|mysql|mariadb) /mu;
const KEEPS =
  /\b(?:pg_dump(?:all)?|pg_basebackup|mysqldump|mariadb-dump|mongodump|rename to|create-\S*snapshot)\b|^(?:mv|cp (?:-[a-z]*[ar]|--archive|--recursive)|pgbackrest .*\bbackup)\b/imu;
const MAKES_EMPTY = /^(?:createdb|initdb) |\bcreate database\b/imu;

function* restoreWithoutCopy(step: Placed, earlier: Placed[], later: Placed[]): Iterable<LintFinding> {
  const keepsByItself = step.subject.step?.block.at?.does === 'restore';
  if (keepsByItself || step.programs.length === 0 || step.text.includes('{{scratch.')) return;
  if (!OVERWRITES.test(step.text) && !(DROPS.test(step.text) && later.some(({ text }) => LOADS.test(text)))) return;
  const isSafe = ({ programs, text }: Placed): boolean =>
    programs.length === 0
      ? /\b(?:copy|copied|snapshot)\b/iu.test(text)
      : KEEPS.test(text) || (MAKES_EMPTY.test(text) && !DROPS.test(step.text));
  if (earlier.some(isSafe)) return;
  yield warningAt(
    step.subject.locate(['id']),
    'restore-without-copy',
    'This step overwrites a database, and no earlier step saves a copy. Any data newer than the backup would be permanently lost.',
    'Dump or rename the existing database first, using a name that a second run cannot overwrite.',
  );
}

function kubectlArguments(programs: readonly StartedProgram[]): (readonly string[])[] {
  return programs.filter(({ program }) => program === 'kubectl' || program === 'oc').map(({ args }) => args);
}

/** Returns the resources that a step waits for with `wait job/load`, `rollout status deploy web` or a polled `get`. */
function awaitedBy({ argvs }: LintSubject): { kind: string; name: string | undefined }[] {
  return argvs.flatMap(({ commands, use }) =>
    kubectlArguments(commands).flatMap((args) => {
      const verb = use === 'poll' ? /^(?:wait|rollout status|get) (.+)/u : /^(?:wait|rollout status) (.+)/u;
      const [kind, name] = verb.exec(kubectlOperands(args).join(' '))?.[1]?.split(/[ /]/u) ?? [];
      const isForItsEnd = optionValue(args, '--for') === 'delete' || hasOption(args, '--ignore-not-found');
      return kind === undefined || isForItsEnd ? [] : [{ kind, name }];
    }),
  );
}

function makes({ programs, text }: Placed, kind: string, name: string | undefined): boolean {
  // cert-manager only requests a certificate once an Ingress or Certificate resource exists.
  if (/^cert(?:ificate)?s?(?:\.|$)/u.test(kind))
    return /^kubectl .*\bapply .*(?:-k|--kustomize|-f|--filename)[ =][^-]|^helm .*\b(?:install|upgrade)\b|^velero .*restore|^kind: (?:Ingress|Certificate)$/mu.test(
      text,
    );
  return kubectlArguments(programs).some((args) => {
    const [verb, first = '', ...rest] = kubectlOperands(args);
    if (verb === 'run') return kind.startsWith('po') && first === name;
    return verb === 'create' && name !== undefined && rest.includes(name) && first.slice(0, 3) === kind.slice(0, 3);
  });
}

function* waitForLater(step: Placed, earlier: Placed[], later: Placed[]): Iterable<LintFinding> {
  for (const { kind, name } of awaitedBy(step.subject)) {
    const maker = later.find((one) => makes(one, kind, name));
    if (maker === undefined || [step, ...earlier].some((one) => makes(one, kind, name))) continue;
    yield warningAt(
      step.subject.locate(['id']),
      'wait-for-later',
      `This step would time out waiting for ${name ?? kind}, which is not created until step ${maker.subject.id}.`,
      `Move the wait after ${maker.subject.id}.`,
    );
  }
}

/** Commands that create a resource with a new address, and the commands that use that address. */
const NEW_ADDRESSES = [
  {
    made: /^(?:(?:terraform|tofu) .*\bapply|eksctl create cluster|aws .*\beks create-cluster)\b/mu,
    used: /^kubectl .*(?:--server|cluster\.server)/mu,
  },
  {
    made: /^aws .*\brds (?:create|restore)-db-(?:instance|cluster)(?!-snapshot)/mu,
    used: /^(?:psql|pg_restore|pg_isready|mysql) /mu,
  },
];

function* parameterTooEarly(draft: RunbookDraft, steps: Placed[]): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {})) {
    if ((param.type !== 'host' && param.type !== 'url') || param.required !== true || param.default !== undefined)
      continue;
    if (param.at_step === true) continue;
    const users = steps.filter(({ subject }) => JSON.stringify(subject.step?.block).includes(`{{${name}}}`));
    const maker = steps.find(
      ({ text, subject }) =>
        users.every(({ before }) => before.has(subject.id)) &&
        NEW_ADDRESSES.some(({ made, used }) => made.test(text) && users.some((user) => used.test(user.text))),
    );
    if (maker !== undefined)
      yield warningAt(
        draft.front(['params', name], 'key'),
        'parameter-too-early',
        `${name} is requested at the start of the run, but this address does not exist until step ${maker.subject.id} has run.`,
        'Look up the address in a later step and save it with capture, or set at_step: true.',
      );
  }
}
