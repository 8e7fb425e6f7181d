/** Carries the health checks of an example into the system that adopts it. */
import { HealthCheck } from '../../../../contract/application.ts';
import { listHealthChecks, mainCheckOf, toWorks, withMainCheck } from '../../../../contract/health-checks.ts';
import { WrittenStep } from '../../../../contract/written-step.ts';
import { isHealthCheckStep } from '../../../runbooks/system-file/health-check.ts';
import { selectChecks } from '../../../runbooks/system-file/select-checks.ts';
import type { ExampleNames } from './example-names.ts';
import type { Fit } from './fit-template.ts';

type Fields = Record<string, unknown>;

export const hasAdoptedChecks = (fit: Fit | undefined): boolean =>
  Object.keys(fit?.example.file.works ?? {}).length > 0;

/** The user may have replaced the proposed check, which the template's name would then misdescribe. */
function nameMainCheck({ fit, plan }: ExampleNames): void {
  const wanted = fit.example.file.health_check;
  const main = mainCheckOf(plan.settings);
  if (wanted?.name === undefined || main === undefined) return;
  const isProposed =
    'query' in wanted
      ? 'sql' in main && main.sql === wanted.query
      : 'http' in main && main.http.endsWith(wanted.path) && main.contains === wanted.contains;
  if (isProposed) plan.settings.works = withMainCheck(plan.settings, { name: wanted.name, ...main });
}

export function adoptHealthChecks(names: ExampleNames): void {
  const { fit, plan } = names;
  const { file, system } = fit.example;
  nameMainCheck(names);
  const adopted = selectChecks(system.definition, Object.keys(file.works))
    .map((check) => ({ ...check, ...file.works[check.name ?? ''] }))
    .map((check) => HealthCheck.parse(names.translate(check)));
  if (adopted.length > 0) plan.settings.works = toWorks([...listHealthChecks(plan.settings), ...adopted]);
}

/** Every rebuild runs the whole list, so a request that only fits this step is written into the step. */
export function withInlineHealthCheck({ fit }: ExampleNames, fields: Fields): Fields {
  const { name, file, system } = fit.example;
  const step = WrittenStep.safeParse(fields).data;
  if (step === undefined || !isHealthCheckStep(step, system.definition)) return fields;
  if (step.checks?.every((one) => Object.hasOwn(file.works, one)) === true) return fields;
  const [check, another] = selectChecks(system.definition, step.checks);
  if (check === undefined || another !== undefined || !('http' in check) || check.contains !== undefined)
    throw new Error(`the template ${name} must adopt the health checks of step ${step.id}, or replace that step`);
  const { checks: _, ...own } = fields;
  return { ...own, check: { kind: 'http', url: check.http, status: check.status }, on_fail: { retry: 5, delay: '5s' } };
}
