/** Fills the form of a step from its stored YAML. */
import type { StepForm, StepItem } from '../../../../contract/editor/draft.ts';
import { EMPTY_FORM } from '../../../../contract/editor/propose-step.ts';
import { ListedStep } from '../../../../contract/listed-step.ts';
import { WrittenStep, type WrittenStepOf } from '../../../../contract/written-step.ts';
import { repeatsLiveCommand } from '../../format/drafts/rehearsal-forms.ts';
import { expandListed } from '../../system-file/rebuild/listed-steps.ts';
import { THIS_LAPTOP } from '../../system-file/resolved-targets.ts';
import { describeCommand, type StoredCommand } from './command-text.ts';
import { asFields, type Fields, labelOfBlank, readYamlValue, type Surroundings } from './surroundings.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';

type Stored = NonNullable<StepItem['stored']>;
type Rehearsal = NonNullable<WrittenStep['modes']>['rehearsal'];

/** The key of a stored step, so that a decision can name it before it is read. */
export const keyOfStep = (id: string): string => `step:${id}`;

export const idOfKey = (key: string): string | undefined => /^step:(.+)$/u.exec(key)?.[1];

/** Returns a listed step in the form of a written one, with its title. */
export function readStoredFields({ yaml, isListed }: Stored): Fields {
  const value = readYamlValue(yaml);
  if (!isListed) return asFields(value);
  const item = ListedStep.safeParse(Array.isArray(value) ? value[0] : null).data;
  return item === undefined ? {} : { ...expandListed(item) };
}

/** Returns null if a stage has a target of its own, which shell text cannot express. */
function stagesOf({ run, pipe = [] }: Pick<WrittenStepOf<'run'>, 'run' | 'pipe'>): string[][] | null {
  if (run !== undefined) return [run];
  const plain = pipe.filter((stage) => Array.isArray(stage));
  return plain.length === pipe.length && plain.length > 0 ? plain : null;
}

/** A form that is imported or has left its host does not inherit the step's settings, so its text must not get them. */
function hasLiveOnlySettings(
  { cwd, env = {}, inputFile }: Omit<StoredCommand, 'stages'>,
  host: string,
  { front }: Surroundings,
): boolean {
  const hasSettings = Object.keys(env).length > 0 || (cwd ?? inputFile) !== undefined;
  return hasSettings && (host !== '' || front['source'] !== undefined);
}

function readSecretBlanks(step: WrittenStep, around: Surroundings): StepForm['secretBlanks'] {
  const marks = valuesFilledInto(step).flatMap((name) => {
    const label = labelOfBlank(around, name);
    const { secret } = asFields(asFields(around.front['params'])[name]);
    return label === undefined || typeof secret !== 'boolean' ? [] : [[label, secret] as const];
  });
  return Object.fromEntries(marks);
}

function readCommand(step: WrittenStepOf<'run'>, around: Surroundings): Partial<StepForm> {
  const { on = '', cwd, env = {}, stdin, modes } = step;
  const instead: Rehearsal = modes?.rehearsal;
  const host = on === THIS_LAPTOP ? '' : on;
  const live = stagesOf(step);
  const rehearsed = typeof instead === 'object' ? stagesOf(instead) : [];
  // Any other target adds options to the command, which a shell script would not get.
  const isOnHost = host === '' || around.hosts.includes(host);
  const isRehearsedHere = typeof instead !== 'object' || ['', THIS_LAPTOP].includes(instead.on ?? host);
  if (live === null || rehearsed === null || !isOnHost || !isRehearsedHere) return {};
  const texts = Object.entries(env).flatMap(([name, value]) =>
    typeof value === 'string' ? [[name, value] as const] : [],
  );
  const shared = { cwd, env: Object.fromEntries(texts), inputFile: stdin && 'file' in stdin ? stdin.file : undefined };
  const describe = (stages: string[][]): string =>
    describeCommand({ ...shared, stages }, (name) => labelOfBlank(around, name));
  // A copy of the live command is no form, or it would stay behind as one when the command is edited.
  const isCopy = host === '' && repeatsLiveCommand(step);
  const hasForm = rehearsed.length > 0 && !isCopy;
  if (hasForm && hasLiveOnlySettings(shared, host, around)) return {};
  return {
    kind: step.is_health_check === true ? 'health-check' : 'command',
    command: describe(live),
    host,
    rehearsal: hasForm ? describe(rehearsed) : '',
    isRehearsedAsLive: isCopy || (instead ?? 'run') === 'run',
    secretBlanks: readSecretBlanks(step, around),
    isIrreversible: step.point_of_no_return === true,
  };
}

function readWork(step: WrittenStep, around: Surroundings): Partial<StepForm> {
  switch (step.kind) {
    case 'manual':
      return { kind: step.is_health_check === true ? 'health-check' : 'manual' };
    case 'run':
      return readCommand(step, around);
    case 'approve':
      return { kind: 'approval', owner: step.role ?? step.by.join(', ') };
    case 'notify':
      return { kind: 'notification', audience: around.audiences.get(step.audience) ?? step.audience };
    case 'decide': {
      const answers = Object.entries(step.options).map(([id, { label, goto }]) => ({
        id,
        label,
        goto: goto === undefined ? null : keyOfStep(goto),
      }));
      return { kind: 'decision', answers };
    }
    case 'restore':
      return { kind: 'restore', backup: step.backup, target: step.on };
    default:
      return {};
  }
}

export function readStepForm(stored: Stored, around: Surroundings): StepForm {
  const step = stored.isListed ? undefined : WrittenStep.safeParse(readStoredFields(stored)).data;
  if (step === undefined) return { ...EMPTY_FORM, kind: 'other' };
  return {
    ...EMPTY_FORM,
    kind: 'other',
    owner: step.role ?? '',
    planned: step.budget ?? null,
    restoresService: step.restores_service === true,
    condition: step.when ?? '',
    ...readWork(step, around),
  };
}
