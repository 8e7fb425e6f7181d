/** The health checks of a printed procedure. Those of a rebuild connect to the new site, whatever DNS says. */
import { isIP } from 'node:net';
import type { HealthCheck } from '../../contract/application.ts';
import { listClientChecks, listDirectChecks, titleOfCheck } from '../../contract/health-checks.ts';
import { toSentence } from '../../contract/wording.ts';
import { describeAssertion } from '../../contract/describe-assertion.ts';
import { DEFAULT_HEALTH_CHECK_TIMEOUT, withoutSql } from '../runbooks/system-file/health-check.ts';
import { expectations } from '../runbooks/system-file/step-placer.ts';
import { endpointOf, trustAnchorsOf } from '../rebuild/health-tasks.ts';
import type { Procedure } from './procedure.ts';
import type { Rebuild } from './recorder.ts';
import { hasVariable, quote, shellScript, variable } from './shell-syntax.ts';
import { NoPrintedCommand, type StepList } from './printed-step.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';

type PageCheck = Extract<HealthCheck, { http: string }>;

export const ADDRESS = 'ADDRESS';

export const PRINT_STATUS = ['-o', '/dev/null', '-w', String.raw`%{http_code}\n`];

export const isLoopback = (address: string): boolean => /^127\.|^\[?::1\]?$/u.test(address);

/** Adds the test of the page or its status to a request. */
function expectPage(procedure: Procedure, list: StepList, works: PageCheck, curl: readonly string[]): string {
  const { status = 200, contains, within = DEFAULT_HEALTH_CHECK_TIMEOUT } = works;
  const waiting = `The application may need up to ${within} to start.`;
  if (contains === undefined) {
    list.expect(`The HTTP status ${status}. ${waiting}`);
    return procedure.line({
      pipe: [
        [...curl, ...PRINT_STATUS],
        ['awk', `{ print; last = $0 } END { exit last != ${status} }`],
      ],
    });
  }
  list.expect(`A number above 0, which counts the lines that have “${procedure.values.show(contains)}”. ${waiting}`);
  return procedure.line({ pipe: [[...curl], ['grep', '-cFe', procedure.values.fill(contains)]] });
}

/** The token is not printed, and the operator has a login of their own. */
function addManualLogin({ values }: Procedure, list: StepList, { http, contains }: PageCheck): void {
  list.mark({ isManual: true }).say(`Log in, and open ${values.show(http)}.`);
  list.say(contains === undefined ? 'The page must open.' : `The page must have “${values.show(contains)}”.`);
}

/** For a system that stays at its address. */
export function addHealthChecks(procedure: Procedure, list: StepList, checks: readonly HealthCheck[]): void {
  for (const check of checks) {
    if (check.name !== undefined) list.say(toSentence(procedure.values.show(check.name)));
    addHealthCheck(procedure, list, check);
  }
}

function addHealthCheck(procedure: Procedure, list: StepList, check: HealthCheck): void {
  const { values, resolver, targets } = procedure;
  const works = withoutSql(check, resolver);
  if ('http' in works) {
    if (works.auth !== undefined) return addManualLogin(procedure, list, works);
    list.run(expectPage(procedure, list, works, ['curl', '-gsS', values.fill(works.http)]));
    return;
  }
  list.run(
    procedure.line(targets.on(works.on === undefined ? null : resolver.place(works.on), values.fillAll(works.run))),
  );
  const expected = expectations(works.expect ?? {}).map((one) => values.show(describeAssertion(one)));
  list.mark({ isJudged: true }).expect(`Repeat it until ${expected.join(', and ') || 'it succeeds'}.`);
}

export function addRebuildHealthChecks(rebuild: Rebuild, list: StepList): void {
  for (const [index, check] of listDirectChecks(rebuild.system).entries()) {
    if (check.name !== undefined) list.say(toSentence(rebuild.procedure.values.show(check.name)));
    addRebuildHealthCheck(rebuild, list, check, index);
  }
}

/** A script is encrypted in the kit, so only Blackstart runs it. */
export function addClientChecks({ system }: Rebuild, list: StepList): void {
  list.mark({ isManual: true }).say("On a client that uses the new site's DNS, check each of these.");
  for (const check of listClientChecks(system))
    list.say('script' in check ? `Your script ${check.script} passes.` : toSentence(titleOfCheck(check)));
}

function addRebuildHealthCheck(rebuild: Rebuild, list: StepList, works: HealthCheck, index: number): void {
  const { procedure, settings, snapshot } = rebuild;
  const suffix = index === 0 ? '' : `-${index + 1}`;
  if (!('http' in works)) return addHealthCheck(procedure, list, works);
  if (works.auth !== undefined) {
    list.say("In the hosts file of this computer, point the site's name at the new address.");
    return addManualLogin(procedure, list, works);
  }
  const address = procedure.values.fill(works.http);
  const given = hasVariable(address) ? null : URL.parse(address);
  if (given === null)
    throw new NoPrintedCommand(
      'Request a page with stored data from the new site, using curl --resolve or a hosts file.',
    );
  const isRouted = runtimeFacts(snapshot).routes !== undefined;
  const endpoint = endpointOf(isRouted ? { ...snapshot, workloads: [] } : snapshot, given);
  const { url, port, wanted } = endpoint;
  const settingsOfCurl = [
    // A proxy would ask DNS, and reach the old site.
    'silent',
    'show-error',
    'globoff',
    'noproxy = "*"',
    'max-time = 20',
    'retry = 60',
    'retry-delay = 3',
    'retry-all-errors',
    ...((works.status ?? 200) < 400 ? ['fail'] : []),
    `header = "X-Forwarded-Proto: ${given.protocol.slice(0, -1)}"`,
  ].join('\n');
  list.say(
    `This requests ${url.href} from the new site, whatever DNS says. It is repeated while the application starts.`,
  );
  if (isRouted)
    list.say(`Without a load balancer, give curl the controller's node port: --connect-to "::$${ADDRESS}:PORT".`);
  if (url.protocol === 'https:')
    list.say(
      'If curl says that the certificate has expired, verify the data in a browser, and renew the certificate on the new site.',
    );
  if (isLoopback(endpoint.address)) {
    // Only the server itself reaches such a port.
    const target = `::${endpoint.address.includes(':') ? '[::1]' : endpoint.address}:${port}`;
    const curl = ['curl', '-K', variable('settings'), '--cacert', variable('ca'), '--connect-to', target, url.href];
    const request = expectPage(procedure, list, works, curl);
    const script = procedure.file(`health-check${suffix}.sh`, () =>
      shellScript([
        `settings=$(mktemp) ca=$(mktemp); trap 'rm -f "$settings" "$ca"' EXIT`,
        `printf '%s\\n' ${quote(settingsOfCurl)} > "$settings"`,
        `printf '%s\\n' ${quote(trustAnchorsOf(procedure.facts.store, snapshot))} > "$ca"`,
        request,
      ]),
    );
    const run = procedure.targets.on(procedure.resolver.place(settings.on), ['sh']);
    list.run(procedure.line({ run, stdin: { file: script } }));
    return;
  }
  const curl = [
    'curl',
    '-K',
    procedure.file(`curl${suffix}.conf`, () => `${settingsOfCurl}\n`),
    ...(url.protocol === 'https:'
      ? ['--cacert', procedure.file('ca.pem', () => trustAnchorsOf(procedure.facts.store, snapshot))]
      : []),
    ...(port === wanted && isIP(url.hostname.replace(/[[\]]/gu, '')) === 0
      ? ['--resolve', `${url.hostname}:${port}:${variable(ADDRESS)}`]
      : ['--connect-to', `::${variable(ADDRESS)}:${port}`]),
    url.href,
  ];
  // With an empty address, --connect-to would request the old site.
  const guard = curl.includes('--connect-to') ? `[ -n "$${ADDRESS}" ] && ` : '';
  list.run(`${guard}${expectPage(procedure, list, works, curl)}`);
}
