/** Validation rules for `works` and `application` that their schemas cannot express. */
import { type HealthCheck, SAME_CHECKS } from '../../../contract/application.ts';
import {
  type ClientCheck,
  listClientChecks,
  listDirectChecks,
  listHealthChecks,
  pathOfCheck,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { isOnCluster, type SystemFile } from '../../../contract/system.ts';
import type { FieldPath } from '../../base/files/lint-finding.ts';
import type { SystemFault } from './system.ts';
import { THIS_LAPTOP } from './resolved-targets.ts';
import { isDataTarget } from './isolation-args.ts';
import { BUILT_IN_VARIABLES } from '../../base/shell/template.ts';
import { wordsOf } from './health-check-address.ts';
import { runsOnce } from './health-check.ts';
import { authOf } from './health-check-token.ts';

type Values = Readonly<Record<string, Param>>;

export function* checkHealthCheck(system: SystemFile, values: Values): Iterable<SystemFault> {
  const { application, rehearsal } = system;
  const live = listDirectChecks(system);
  for (const check of live) yield* checkDirect(system, check, pathOfCheck(system, check));
  for (const check of listClientChecks(system)) yield* checkClient(system, check);
  yield* checkTitles(system);
  yield* checkApplication(system, values);
  if (live.length === 0 && (application ?? rehearsal?.works) !== undefined)
    yield {
      path: application === undefined ? ['rehearsal', 'works'] : ['application'],
      message: 'The system file does not define a health check.',
      fix: 'Add works: { http: ADDRESS }.',
    };
  yield* checkSandbox(system, values);
}

const PRODUCTION = 'This health check points to the production system, which a rehearsal never queries.';

function* checkSandbox(system: SystemFile, values: Values): Iterable<SystemFault> {
  const works = system.rehearsal?.works;
  const live = listDirectChecks(system);
  if (works === SAME_CHECKS) {
    for (const check of live)
      if (!wordsOf(check).some((word) => word.includes('{{')) && asksTheSame(check, check, values))
        yield {
          path: pathOfCheck(system, check),
          message: PRODUCTION,
          fix: 'Use a parameter that has a rehearsal value, or list the checks of the sandbox in rehearsal.works.',
        };
    return;
  }
  for (const check of listDirectChecks({ works })) {
    const path = ['rehearsal', ...pathOfCheck({ works }, check)];
    yield* checkDirect(system, check, path);
    if (live.some((one) => asksTheSame(one, check, values)))
      yield { path, message: PRODUCTION, fix: 'Specify a sandbox address, or remove the line.' };
  }
}

function* checkSecret({ secrets }: SystemFile, name: string | undefined, path: FieldPath): Iterable<SystemFault> {
  if (name !== undefined && secrets?.[name] === undefined)
    yield { path, message: `Unknown secret: ${name}.`, fix: 'Add it to the secrets field.' };
}

function* checkDirect(system: SystemFile, check: HealthCheck, path: FieldPath): Iterable<SystemFault> {
  const { on = THIS_LAPTOP } = check;
  if (on !== THIS_LAPTOP && !(on in (system.places ?? {})))
    yield {
      path: [...path, 'on'],
      message: `Unknown target: ${on}.`,
      fix: 'Add the target to the "places" field, or correct the name.',
    };
  if (runsOnce(check) && check.within !== undefined)
    yield {
      path: [...path, 'within'],
      message: 'A health check that runs once is not repeated.',
      fix: 'Remove within or once. To limit its duration, set the timeout of its step.',
    };
  yield* checkSecret(system, authOf(check)?.secret, [...path, 'auth']);
}

function* checkClient(system: SystemFile, check: ClientCheck): Iterable<SystemFault> {
  const path = pathOfCheck(system, check);
  if ('script' in check) yield* checkSecret(system, check.secret, [...path, 'secret']);
  if (system.snapshot === undefined)
    yield {
      path,
      message: 'Only a system with snapshots can be checked from a client.',
      fix: 'Use a check with http, run or sql instead.',
    };
  else if (isOnCluster(system.snapshot) && ('dns' in check || 'protocol' in check))
    yield { path, message: 'This check needs a server, but the system is a namespace.', fix: 'Use a script instead.' };
}

/** Results are matched with their checks by title. */
function* checkTitles(system: SystemFile): Iterable<SystemFault> {
  const checks = listHealthChecks(system);
  const titles = checks.map(titleOfCheck);
  for (const [index, check] of checks.entries())
    if (titles.indexOf(titleOfCheck(check)) < index)
      yield {
        path: pathOfCheck(system, check),
        message: `Another health check is also called “${titleOfCheck(check)}”.`,
        fix: 'Give one of them another name in the name field.',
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
