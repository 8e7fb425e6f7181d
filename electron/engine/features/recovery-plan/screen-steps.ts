/** Finds what a runbook's author wrote into a step, but a printed plan must not contain or rely on. */
import { sep } from 'node:path';
import type { PrintedProcedure, PrintedStep } from '../printed-steps/printed-step.ts';
import { replaceUrlPasswords } from './safe-text.ts';

export interface ScreenedSteps {
  procedures: PrintedProcedure[];
  /** The titles of the steps from which a password or token was removed. */
  stepsWithSecrets: string[];
  /** The titles of the steps that need a file on this laptop. */
  stepsWithLaptopFiles: string[];
}

const REMOVED = 'REMOVED';
/** A value that starts with `$` is a variable. */
const LITERAL_SECRETS = [
  /(?<=[?&][\w.-]{0,40}(?:token|key|secret|password|signature|sig)=)(?!\$)[^\s&'"]+/giu,
  /(?<=(?:\s--[a-z-]{0,20}(?:password|token)|\b[A-Z_]{0,40}(?:PASSWORD|_PWD|TOKEN))=['"]?)[^\s$'"]+/gu,
];

function mask(text: string): string {
  const masked = replaceUrlPasswords(text, (password) => (/^['"]*(?:\$|$)/u.test(password) ? password : REMOVED));
  return LITERAL_SECRETS.reduce((rest, secret) => rest.replace(secret, REMOVED), masked);
}

function withoutSecrets(step: PrintedStep): PrintedStep | null {
  const { prose, text, commands } = step;
  if ([prose, ...text, ...commands].every((part) => mask(part) === part)) return null;
  const note = `A password or token was left out of this step. Type it in place of ${REMOVED}.`;
  return { ...step, prose: mask(prose), text: [...text.map(mask), note], commands: commands.map(mask) };
}

/** @param folders Those of this laptop. A step that acts on a server may use the same path there. */
export function screenSteps(procedures: readonly PrintedProcedure[], folders: readonly string[]): ScreenedSteps {
  const steps = procedures.flatMap(({ stages }) => stages.flatMap((stage) => stage.steps));
  const usesLaptop = ({ where, commands }: PrintedStep): boolean =>
    where === null &&
    commands.some((line) => folders.some((folder) => ` ${line}`.replace(/['"=]/gu, ' ').includes(` ${folder}${sep}`)));
  return {
    procedures: procedures.map((procedure) => ({
      ...procedure,
      stages: procedure.stages.map((stage) => ({
        ...stage,
        steps: stage.steps.map((step) => withoutSecrets(step) ?? step),
      })),
    })),
    stepsWithSecrets: steps.filter((step) => withoutSecrets(step) !== null).map(({ title }) => title),
    stepsWithLaptopFiles: steps.filter(usesLaptop).map(({ title }) => title),
  };
}
