/** The parts of a system file that define the health check and how a rehearsal starts the application. */
import { z } from 'zod';
import { Argv } from './assertion.ts';
import { CheckName, Duration, Id } from './scalars.ts';
import { EnvValue } from './step.ts';
import { Expected } from './written-step.ts';
import { HealthCheckAuth } from './health-check-auth.ts';

/** The name that a `check` step uses to refer to the system's health check. */
export const HEALTH_CHECK = 'works';

/** Values of `at.does` for the rehearsal steps that start the application and run its health check. */
export const STARTS_APPLICATION = 'start-application';
export const ASKS_APPLICATION = 'ask-application';
/** The internal subcommand that these steps run. Users do not invoke it directly. */
export const ISOLATED = 'isolated';
/**
 * The application's environment variables are passed with this prefix so that they do not affect the subcommand itself.
 */
export const VARIABLE_PREFIX = 'APPLICATION_';

/** The address of a throwaway host, as seen from inside it. The range is reserved for documentation, and never routed. */
export const SANDBOX_ADDRESS = '192.0.2.10';

/** The value of `rehearsal.works` that runs the system's own checks, with the rehearsal's targets and parameters. */
export const SAME_CHECKS = 'same';

const asked = { name: CheckName.optional(), on: Id.optional(), within: Duration.optional() };
/** It is not repeated until it passes, and its output is shown. */
const once = z.boolean().optional();

export const PageUrl = z
  .string()
  .max(1024)
  .regex(/^https?:\/\/[^\s/@]+(?:\/\S*)?$/u, 'expected an http or https URL without credentials');

/** Asks the application directly, on the site that is being recovered. */
export const HealthCheck = z.union([
  z.strictObject({
    http: z
      .string()
      .max(1024)
      .regex(
        /^(?:https?:\/\/[^\s/@]+(?:\/\S*)?|\{\{\w+\}\}\S*)$/u,
        'expected an http or https URL without credentials',
      ),
    status: z.int().min(100).max(599).optional(),
    contains: z.string().min(1).optional(),
    /** The text is not known to come from the data, so the check alone cannot make the system Ready. */
    unverified: z.boolean().optional(),
    auth: HealthCheckAuth.optional(),
    ...asked,
  }),
  z.strictObject({ run: Argv, expect: Expected.optional(), once, ...asked }),
  z.strictObject({ sql: z.string().min(1), expect: Expected, once, ...asked, on: Id }),
]);
export type HealthCheck = z.infer<typeof HealthCheck>;

const started = {
  /** Port for the health check (`works`), if it differs from the port of the live URL. */
  port: z.int().min(1).max(65_535).optional(),
  env: z.record(z.string().regex(/^[A-Za-z_]\w*$/u, 'only letters, digits and "_" are allowed'), EnvValue).optional(),
  /** Databases and folders that the application needs. Defaults to all of the system's data. */
  data: z.array(Id).optional(),
  /** Whether `prove --all` also starts the application. */
  nightly: z.boolean().optional(),
};

export const Application = z.union([
  z.strictObject({
    run: Argv,
    cwd: z.string().optional(),
    /** User account to run as. Defaults to the owner of the application's folder. */
    user: z.string().optional(),
    /** Local files and folders that the application may read, in addition to the installed programs. */
    reads: z.array(z.string()).optional(),
    ...started,
  }),
  z.strictObject({
    compose: z.string().regex(/^\w[\w.-]*\.ya?ml$/u, 'expected a YAML file in the same folder as the system file'),
    ...started,
  }),
]);
export type Application = z.infer<typeof Application>;
