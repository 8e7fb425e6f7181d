/** What an example contributes to the proposal of a system that adopts it. */
import type { ScanRequest } from '../../../contract/add-system.ts';
import type { ProposedTemplate } from '../../../contract/adopted-example.ts';
import { type CheckSettings, NO_CHECK } from '../../../contract/check-settings.ts';
import { EngineError } from '../../../contract/errors.ts';
import { proposeOrigins } from '../../snapshots/sources/site/site-address.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { adoptedIdOf } from '../system-plan/adopt/example-names.ts';
import { findMisfit, type FitRequest, listTemplateValues } from '../system-plan/adopt/fit-template.ts';
import { type ExampleTemplate, readExample } from '../system-plan/adopt/read-example.ts';
import { matches } from '../system-plan/adopt/scan-facts.ts';
import { listSqlDatabases } from '../system-plan/health-check/plan-health-check.ts';

/** @throws EngineError `usage` unless the request adds one namespace as a new system. */
export function readRequestedExample(
  { template, from, all }: ScanRequest,
  isNew: boolean,
): ExampleTemplate | undefined {
  if (template === undefined) return undefined;
  if (!isNew)
    throw new EngineError('usage', 'A template only applies to a new system.', {
      hint: 'Choose another name, or add to the existing system without a template.',
    });
  if (all !== true && from.startsWith('kubernetes://')) return readExample(template);
  throw new EngineError('usage', `The template ${template} is for one Kubernetes namespace.`, {
    hint: `Use --from kubernetes://CONTEXT/NAMESPACE. To copy the example without a scan, run: blackstart runbook new --from ${template} --as NAME`,
  });
}

export function proposeTemplateCheck(example: ExampleTemplate | undefined, reading: Reading): CheckSettings | null {
  const wanted = example?.file.health_check;
  if (wanted === undefined) return null;
  if ('query' in wanted) {
    const all = listSqlDatabases(reading.deployment);
    const [item, another] = all.length === 1 ? all : all.filter(({ name }) => matches(wanted.database, name));
    if (item === undefined || another !== undefined) return null;
    return { ...NO_CHECK, check: 'query', query: wanted.query, query_database: item.id };
  }
  const origins = proposeOrigins(reading);
  const origin = origins.find((one) => matches(wanted.host, one)) ?? origins[0];
  if (origin === undefined) return null;
  return { ...NO_CHECK, check: 'page', url: `${origin}${wanted.path}`, text: wanted.contains ?? '' };
}

function describeAssumedCipher({ system }: ExampleTemplate): string[] {
  const answer = system.definition.stored_data?.encrypted?.answer;
  if (answer?.kind !== 'aead') return [];
  const prefix = answer.prefix ? ` with the prefix ${answer.prefix}` : '';
  return [`Encrypted values are assumed to be ${answer.alg}${prefix} (master_key.answer in the system file).`];
}

export function proposeTemplate(request: FitRequest, system: string): ProposedTemplate {
  const { example } = request;
  return {
    title: example.system.definition.title,
    values: listTemplateValues(request),
    runbooks: [example.main, ...example.others].map(({ front: { id } }) => {
      const rule = example.file.runbooks[id];
      return typeof rule === 'string'
        ? `${id} is not adopted. ${rule}`
        : `${id} becomes ${adoptedIdOf(example, system, id)}.`;
    }),
    assumptions: describeAssumedCipher(example),
    problem: findMisfit(request),
  };
}
