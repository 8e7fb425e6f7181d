/** Finds what an author wrote into a step, but a kit should not contain or rely on. */
import { sep } from 'node:path';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { findSecrets } from '../../base/secrets/find-secrets.ts';

export interface ScreenedSteps {
  /** The titles of the steps that contain a password or token. */
  stepsWithSecrets: string[];
  /** The titles of the steps that need a file on this laptop. */
  stepsWithLaptopFiles: string[];
}

function listCommands({ written, block }: Step): string[] {
  const step = written ?? block;
  if (step.kind !== 'run') return [];
  const variables = Object.entries(step.env ?? {}).flatMap(([name, value]) =>
    typeof value === 'string' ? `${name}=${value}` : [],
  );
  const stages = (step.pipe ?? [step.run ?? []]).map((stage) => (Array.isArray(stage) ? stage : stage.run));
  return [...variables, ...stages.map((argv) => argv.join(' '))];
}

/** @param folders Those of this laptop. A step that acts on a server may use the same path there. */
export function screenSteps(runbooks: readonly Runbook[], folders: readonly string[]): ScreenedSteps {
  const steps = runbooks.flatMap((runbook) => runbook.steps);
  const hasSecret = (step: Step): boolean =>
    [step.prose, ...listCommands(step)].some((text) => findSecrets(text).length > 0);
  const namesFolder = (line: string): boolean =>
    folders.some((folder) => ` ${line}`.replace(/['"=]/gu, ' ').includes(` ${folder}${sep}`));
  const usesLaptop = (step: Step): boolean => step.block.at === undefined && listCommands(step).some(namesFolder);
  return {
    stepsWithSecrets: steps.filter(hasSecret).map(({ title }) => title),
    stepsWithLaptopFiles: steps.filter(usesLaptop).map(({ title }) => title),
  };
}
