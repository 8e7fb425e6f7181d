/** Finds what a runbook's author wrote into a step, but a recovery script should not contain or rely on. */
import { sep } from 'node:path';
import type { PrintedProcedure, PrintedStep } from '../../script-writer/printed-step.ts';
import { hasUrlPassword } from './safe-text.ts';

export interface ScreenedSteps {
  procedures: PrintedProcedure[];
  /** The titles of the steps that contain a password or token. */
  stepsWithSecrets: string[];
  /** The titles of the steps that need a file on this laptop. */
  stepsWithLaptopFiles: string[];
}

/** A value that starts with `$` is a variable. */
const LITERAL_SECRETS = [
  /(?<=[?&][\w.-]{0,40}(?:token|key|secret|password|signature|sig)=)(?!\$)[^\s&'"]+/iu,
  /(?<=(?:\s--[a-z-]{0,20}(?:password|token)|\b[A-Z_]{0,40}(?:PASSWORD|_PWD|TOKEN))=['"]?)[^\s$'"]+/u,
];

const hasSecret = ({ prose, text, commands }: PrintedStep): boolean =>
  [prose, ...text, ...commands].some((part) => hasUrlPassword(part) || LITERAL_SECRETS.some((one) => one.test(part)));

/** @param folders Those of this laptop. A step that acts on a server may use the same path there. */
export function screenSteps(procedures: readonly PrintedProcedure[], folders: readonly string[]): ScreenedSteps {
  const steps = procedures.flatMap(({ stages }) => stages.flatMap((stage) => stage.steps));
  const usesLaptop = ({ where, commands, backup }: PrintedStep): boolean =>
    where === null &&
    backup === undefined &&
    commands.some((line) => folders.some((folder) => ` ${line}`.replace(/['"=]/gu, ' ').includes(` ${folder}${sep}`)));
  return {
    procedures: [...procedures],
    stepsWithSecrets: steps.filter(hasSecret).map(({ title }) => title),
    stepsWithLaptopFiles: steps.filter(usesLaptop).map(({ title }) => title),
  };
}
