/** Validation rules for `works` and `application` that their schemas cannot express. */
import type { HealthCheck } from '../../../contract/application.ts';
import type { Param } from '../../../contract/front-matter.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { SystemFault } from './system.ts';
import { THIS_LAPTOP } from './resolved-targets.ts';
import { isDataTarget } from './isolation-args.ts';
import { BUILT_IN_VARIABLES } from '../format/template.ts';
import { wordsOf } from './health-check-address.ts';
import { authOf } from './health-check-token.ts';

type Values = Readonly<Record<string, Param>>;

export function* checkHealthCheck(system: SystemFile, values: Values): Iterable<SystemFault> {
  const { works, application, rehearsal, places = {} } = system;
  for (const [path, on] of [
    [['works', 'on'], works?.on],
    [['rehearsal', 'works', 'on'], rehearsal?.works?.on],
  ] as const)
    if (on !== undefined && on !== THIS_LAPTOP && !(on in places))
      yield {
        path,
        message: `Unknown target: ${on}.`,
        fix: 'Add the target to the "places" field, or correct the name.',
      };
  const auth = authOf(works);
  if (auth !== undefined && system.secrets?.[auth.secret] === undefined)
    yield { path: ['works', 'auth'], message: `Unknown secret: ${auth.secret}.`, fix: 'Add it to the secrets field.' };
  yield* checkApplication(system, values);
  if (works === undefined && (application ?? rehearsal?.works) !== undefined)
    yield {
      path: application === undefined ? ['rehearsal', 'works'] : ['application'],
      message: 'The system file does not define a health check.',
      fix: 'Add works: { http: ADDRESS }.',
    };
  if (works !== undefined && rehearsal?.works !== undefined && asksTheSame(works, rehearsal.works, values))
    yield {
      path: ['rehearsal', 'works'],
      message: 'This health check points to the production system, which a rehearsal never queries.',
      fix: 'Specify a sandbox address, or remove the line.',
    };
}

function* checkApplication(system: SystemFile, values: Values): Iterable<SystemFault> {
  const { application, places = {} } = system;
  if (application === undefined) return;
  for (const [index, name] of (application.data ?? []).entries())
    if (!isDataTarget(places[name]))
      yield {
        path: ['application', 'data', index],
        message: `Unknown database or folder: ${name}.`,
        fix: 'Specify a postgres, mysql, sqlite or folder target.',
      };
  for (const [name, value] of Object.entries(application.env ?? {}))
    if (typeof value === 'object' && system.secrets?.[value.secret] === undefined)
      yield {
        path: ['application', 'env', name],
        message: `Unknown secret: ${value.secret}.`,
        fix: 'Add it to the secrets field.',
      };
  for (const name of JSON.stringify(application).match(/(?<=\{\{)\w+(?=\}\})/gu) ?? [])
    if (!(name in values) && !BUILT_IN_VARIABLES.some((one) => one === name))
      yield {
        path: ['application'],
        message: `Unknown parameter: ${name}.`,
        fix: 'Add it to the values field, or correct the name.',
      };
}

function asksTheSame(live: HealthCheck, sandbox: HealthCheck, values: Values): boolean {
  const fill = (works: HealthCheck, mode: 'default' | 'rehearsal'): string =>
    wordsOf(works)
      .join(' ')
      .replace(/\{\{(\w+)\}\}/gu, (_whole, name: string) =>
        String(values[name]?.[mode] ?? values[name]?.default ?? name),
      );
  const theirs = fill(live, 'default');
  const ours = fill(sandbox, 'rehearsal');
  // On a remote target, the same command or a loopback address refers to that target's sandbox.
  const isElsewhere = (sandbox.on ?? THIS_LAPTOP) !== THIS_LAPTOP;
  const isShared = (host: string): boolean => !isElsewhere || !/^(?:localhost|127\.0\.0\.1)\b/u.test(host);
  return (
    (!isElsewhere && theirs === ours) || hostsIn(theirs).some((one) => isShared(one) && hostsIn(ours).includes(one))
  );
}

const hostsIn = (text: string): string[] =>
  [...text.matchAll(/https?:\/\/[^\s/]+/gu)].flatMap(([address]) => URL.parse(address)?.host ?? []);
