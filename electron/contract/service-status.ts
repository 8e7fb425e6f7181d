/** Service status: which services are down, and which parts of the runbooks depend on them. */
import { z } from 'zod';
import { Id } from './scalars.ts';

/** A part of a runbook that depends on a service. */
export const Dependent = z.object({
  kind: z.enum(['step', 'check', 'secret', 'audience']),
  id: z.string(),
  title: z.string(),
  /** Description of the fallback, or null if there is no fallback. */
  otherwise: z.string().nullable(),
  /** Whether the recovery requires it. True for steps, secrets and blocking checks. */
  vital: z.boolean(),
});
export type Dependent = z.infer<typeof Dependent>;

/**
 * A service that is down and that a runbook depends on. `scenario` means that the runbook itself assumes the service is
 * lost, which is a circular dependency.
 */
export const UnavailableDependency = z.object({
  on: Id,
  because: z.enum(['marked', 'scenario']),
  dependents: z.array(Dependent),
});
export type UnavailableDependency = z.infer<typeof UnavailableDependency>;

/** A service, with all runbooks that depend on it or have a fallback for it. */
export const ServiceDependency = z.object({
  id: Id,
  dead: z.boolean(),
  runbooks: z.array(
    z.object({ id: z.string(), title: z.string(), system: z.string(), dependents: z.array(Dependent) }),
  ),
});
export type ServiceDependency = z.infer<typeof ServiceDependency>;

export const ServiceStatusView = z.object({
  /** Who last updated the service status and when, or null if it was never set. */
  marked: z.object({ by: z.string(), at: z.string() }).nullable(),
  lifelines: z.array(ServiceDependency), // down services first, then by number of dependents
});
export type ServiceStatusView = z.infer<typeof ServiceStatusView>;
