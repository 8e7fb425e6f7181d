/** Lists what is wrong with an imported or copied runbook, for the linter, readiness and the system's findings. */
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { listImportedSteps, mayChangeAnything, stagesOf } from './imported-steps.ts';
import { findMisnamedCopy } from './misnamed-copies.ts';
import { listUnsafeRehearsals } from './unsafe-rehearsals.ts';

export interface DraftFault {
  rule: 'rehearsal-hits-production' | 'imported-parameter' | 'misnamed-copy';
  message: string;
  fix: string;
  /** False if only the user can tell whether it does harm. */
  isCertain: boolean;
  step?: Step;
  param?: string;
}

export function listDraftFaults(runbook: Runbook): DraftFault[] {
  const copy = findMisnamedCopy(runbook);
  return [
    ...listUnsafeRehearsals(runbook).map((one): DraftFault => ({
      ...one,
      rule: 'rehearsal-hits-production',
      isCertain: true,
    })),
    ...listParameterFaults(runbook),
    ...(copy === null ? [] : [{ ...copy, rule: 'misnamed-copy' as const }]),
  ];
}

/** Earlier releases made two parameters of a repeated assignment, and one of all placeholders with the same text. */
function* listParameterFaults(runbook: Runbook): Iterable<DraftFault> {
  const commands = listImportedSteps(runbook).map(({ fields }) => fields);
  if (commands.length === 0) return;
  const params = Object.entries(runbook.front.params ?? {});
  for (const [name, { prompt = name, default: value, at_step: isAtStep }] of params) {
    if (isAtStep === true) continue;
    const fault = { rule: 'imported-parameter', isCertain: false, param: name } as const;
    const [first = name] = params.find(([, other]) => other.prompt === prompt && other.default === value) ?? [];
    if (first !== name && value !== undefined)
      yield {
        ...fault,
        message: `The import split one setting into ${first} and ${name}. If only one is changed, the other keeps its production value.`,
        fix: `Replace ${name} with ${first}.`,
      };
    if (!/^<[^<>]+>$/u.test(prompt)) continue;
    const uses = commands.flatMap((fields) =>
      [...stagesOf(fields).flat(), ...Object.values(fields.env ?? {})]
        .filter((text) => typeof text === 'string' && text.includes(`{{${name}}}`))
        .map(() => fields),
    );
    if (uses.length > 1 && uses.some(mayChangeAnything))
      yield {
        ...fault,
        message: `The import merged every ${prompt} into the parameter ${name}, although they may stand for different values.`,
        fix: 'Give each value its own parameter. If they are the same, reword the prompt.',
      };
  }
}
