/** In a system file: how to see that the system works, and how a rehearsal starts its application. */
import { z } from 'zod';
import { Argv } from './assertion.ts';
import { Duration, Id } from './scalars.ts';
import { EnvValue } from './step.ts';
import { Expected } from './written-step.ts';

/** What a `check` step names to ask the system. */
export const WORKS = 'works';

/** What the steps that start and ask the application in a rehearsal have in `at.does`. */
export const STARTS_APPLICATION = 'start-application';
export const ASKS_APPLICATION = 'ask-application';
/** The first word of the command that these steps run. People do not type it. */
export const ISOLATED = 'isolated';
/** That command gets the variables of the application under this prefix, so that they do not act on the command itself. */
export const VARIABLE_PREFIX = 'APPLICATION_';

const asked = { on: Id.optional(), within: Duration.optional() };

export const Works = z.union([
  z.strictObject({
    http: z
      .string()
      .max(1024)
      .regex(/^(?:https?:\/\/[^\s/@]+(?:\/\S*)?|\{\{\w+\}\}\S*)$/u, 'write an http or https address, without a login'),
    status: z.int().min(100).max(599).optional(),
    contains: z.string().min(1).optional(),
    ...asked,
  }),
  z.strictObject({ run: Argv, expect: Expected.optional(), ...asked }),
]);
export type Works = z.infer<typeof Works>;

const started = {
  /** Where it answers `works`, if that is not the port of the live address. */
  port: z.int().min(1).max(65_535).optional(),
  env: z.record(z.string().regex(/^[A-Za-z_]\w*$/u, 'write letters, digits and "_"'), EnvValue).optional(),
  /** The databases and folders that it needs; without it, all of the system. */
  data: z.array(Id).optional(),
  /** `prove --all` starts it too. */
  nightly: z.boolean().optional(),
};

export const Application = z.union([
  z.strictObject({
    run: Argv,
    cwd: z.string().optional(),
    /** The name of its account; without it, the owner of its folder. */
    user: z.string().optional(),
    /** Files and folders of this laptop that it may read, besides the installed programs. */
    reads: z.array(z.string()).optional(),
    ...started,
  }),
  z.strictObject({
    compose: z.string().regex(/^\w[\w.-]*\.ya?ml$/u, 'name a YAML file in the folder of the system file'),
    ...started,
  }),
]);
export type Application = z.infer<typeof Application>;
