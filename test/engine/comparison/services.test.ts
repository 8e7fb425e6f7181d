import { describe, expect, it } from 'vitest';
import { NO_LINKS } from '../../../electron/contract/links.ts';
import { compareMeasurements } from '../../../electron/engine/comparison/compare.ts';
import { NOTHING_MEASURED } from '../../../electron/engine/comparison/measurement.ts';
import type { Occasion } from '../../../electron/engine/comparison/occasion.ts';
import { compareServices } from '../../../electron/engine/comparison/services/compare.ts';
import { listUncomparedParts } from '../../../electron/engine/comparison/services/completeness.ts';
import { missingService, pairServices } from '../../../electron/engine/comparison/services/judge-state.ts';
import type { MeasuredService, PublishedPort } from '../../../electron/engine/comparison/services/measured.ts';
import { Settling } from '../../../electron/engine/comparison/settling.ts';
import { compareSites } from '../../../electron/engine/comparison/sites/compare.ts';
import {
  type MeasuredSite,
  MeasuredSites,
  SITE_LIMITS,
  withinSiteLimit,
} from '../../../electron/engine/comparison/sites/measured.ts';
import { maskedLines } from '../../../electron/engine/snapshots/sources/measure/services/read-log.ts';
import { commonPart, parsePage } from '../../../electron/engine/snapshots/sources/measure/sites/parse-page.ts';
import { sampleImage, sampleReading } from '../../support/snapshots.ts';

const image = await sampleImage('desk:1');
const { deployment } = await sampleReading({ images: { web: image, db: image } });
const REHEARSAL: Occasion = {
  reference: 'production',
  subject: 'rehearsal',
  deployment,
  excluded: [],
  paused: [],
  addresses: new Map(),
};

type Change = Partial<MeasuredService>;
const PORT = { port: 80, protocol: 'tcp', is_loopback: false } as const;
const EXITED: Change = { state: 'exited', exit_status: 1, uptime_seconds: null, ports: null };
const COMPLETED: Change = { ...EXITED, exit_status: 0 };
const looping = (restarts: number): Change => ({ ...EXITED, state: 'restarting', restarts });
const service = (change: Change = {}): MeasuredService => ({
  ...missingService('web'),
  state: 'running',
  uptime_seconds: 900,
  ports: [PORT],
  ...change,
});

function site(...responses: string[]): MeasuredSite {
  const url = 'http://desk.example.com/';
  const answer = responses.map((text) => `${Buffer.from(`HTTP/1.1 ${text}`).toString('base64')}\n`).join('');
  const page = parsePage(answer, new URL(url), Buffer.alloc(32));
  return {
    url,
    service: 'web',
    inner_port: 80,
    is_published: true,
    aliases: [],
    endpoint: null,
    page,
    certificate: null,
  };
}
const html = (title: string, body = '<h1>Desk</h1>'): string => `200 OK\r\n\r\n<title>${title}</title>${body}`;
const redirect = (to: string): string => `302 Found\r\nLocation: ${to}\r\n\r\n`;
const GATEWAY = '502 Bad Gateway\r\n\r\n';

it('names the sites that do not fit in a baseline as not compared', () => {
  const first = site(html('Desk'));
  const all = Array.from({ length: SITE_LIMITS.sites + 5 }, (_, index) => ({ ...first, url: `http://desk${index}/` }));
  const expected = MeasuredSites.parse(withinSiteLimit(all));
  expect(compareSites({ expected, found: all, history: [] }, REHEARSAL).slice(-2)).toMatchObject([
    { result: 'matches' },
    { result: 'not-compared', reason: expect.stringContaining('this one and 5 more') },
  ]);
});

describe('the addresses of a port', () => {
  const on = (scope: PublishedPort['scope']): Change => ({ published: [{ inner: '53/udp', port: 5353, scope }] });
  const measure = (change: Change) => ({ ...NOTHING_MEASURED, services: [service(change)] });
  const workloads = deployment.workloads.map((one) => ({ ...one, privileges: ['network_mode: host'] }));
  const live: Occasion = { ...REHEARSAL, subject: 'live', deployment: { ...deployment, workloads } };

  it.each<[Change, Change, string]>([
    [on('loopback'), on('all addresses'), 'different'],
    [on('selected addresses'), on('all addresses'), 'different'],
    [on('loopback'), on('loopback'), 'matches'],
    [{}, on('all addresses'), 'not-compared'],
    [{ ports: [{ ...PORT, is_loopback: true }] }, {}, 'different'],
  ])('from %j to %j: %s', (before, after, result) => {
    const [worst] = compareMeasurements({ expected: measure(before), found: measure(after), history: [] }, live);
    expect(worst?.result).toBe(result);
  });
});

describe('services', () => {
  const resultsOf = (before: Change, after: Change, occasion = REHEARSAL, history: Change[] = []): string =>
    compareServices(
      { expected: [service(before)], found: [service(after)], history: history.map((change) => [service(change)]) },
      occasion,
    )
      .map(({ result }) => result)
      .join();
  const offline = 'Error: getaddrinfo EAI_AGAIN licence.example.com';
  const worker: Change = { ports: [], connected_to: ['db'] };

  it.each<[string, Change, Change, string]>([
    ['is missing', {}, { state: 'missing' }, 'different'],
    ['has exited with status 0', {}, { ...EXITED, exit_status: 0 }, 'different'],
    ['runs between two crashes', {}, { restarts: 6, uptime_seconds: 1 }, 'different'],
    ['is unhealthy', { health: 'healthy' }, { health: 'unhealthy' }, 'different'],
    ['only listens on loopback', {}, { ports: [{ ...PORT, is_loopback: true }] }, 'different'],
    ['cannot log in to its database', worker, { ports: [], log: ['Access denied', 'Access denied'] }, 'different'],
    ['has not connected yet', worker, { ports: [], log: ['Waiting for jobs'] }, 'matches'],
    ['restarted twice', {}, { restarts: 2, uptime_seconds: 15 }, 'matches'],
    ['flaps in production too', looping(90), looping(4), 'not-compared'],
    ['keeps failing at a task that production has finished', COMPLETED, looping(4), 'different'],
    ['has fewer replicas', { replicas: 3 }, { replicas: 1 }, 'matches,different'],
    [
      'lacks a neighbour',
      { uses_internet: true },
      { ...EXITED, log: ['getaddrinfo ENOTFOUND shared-cache'] },
      'different',
    ],
    ['is stopped in production', EXITED, { state: 'missing' }, 'expected'],
    ['runs once', { is_one_shot: true }, { ...EXITED, exit_status: 0 }, 'expected'],
    ['needs the internet', {}, { ...EXITED, log: [offline, '    at lookup (dns.js:1)'] }, 'not-compared'],
    ['is unhealthy in production too', { health: 'unhealthy' }, { health: 'unhealthy' }, 'not-compared'],
    ['fails after an update check', {}, { ...EXITED, log: [offline, 'Bad key file'] }, 'different'],
    ['cannot resolve another service', {}, { ...EXITED, log: ['main.go:7 lookup db: no such host'] }, 'different'],
    [
      'has a logger with a dotted name',
      {},
      { ...EXITED, log: ['ERROR desk.queue could not resolve host "db"'] },
      'different',
    ],
  ])('judges a service that %s', (_, before, after, result) => {
    expect(resultsOf(before, after)).toBe(result);
  });

  it('expects a paused service and a temporary port, but a live host must have the internet', () => {
    expect(resultsOf({}, { state: 'missing' }, { ...REHEARSAL, paused: ['web'] })).toBe('expected');
    expect(resultsOf({ ports: [PORT, { ...PORT, port: 9229 }] }, {}, REHEARSAL, [{}])).toBe('matches');
    expect(resultsOf({}, { ...EXITED, log: [offline] }, { ...REHEARSAL, subject: 'live' })).toBe('different');
  });

  it('raises a finding for a service that never started, with the host that it needs', () => {
    const log = ['curl: (6) Could not resolve host: plugins.example.org'];
    const compared = { expected: [service({})], found: [service({ ...looping(6), log })], history: [] };
    expect(compareServices(compared, REHEARSAL)).toMatchObject([
      { raises: { code: 'not-started', level: 'at-risk' }, needs: 'plugins.example.org' },
    ]);
  });

  it.each([
    ['Cannot open /dev/ttyUSB0: No such file or directory', 'not-compared'],
    ['modprobe: FATAL: Module nfsd not found in directory /lib/modules/6.1.0', 'not-compared'],
    ['/home/dev/app: No such file or directory', 'different'],
    ['/dev/shm/cache: No such file or directory', 'different'],
  ])('judges a unit that ends with "%s" as %s in a rehearsal', (line, result) => {
    const unit = { name: 'meter.service' };
    const failed = { ...unit, ...EXITED, log: [line] };
    const workloads = deployment.workloads.map((workload) => ({ ...workload, ...unit }));
    const occasion = { ...REHEARSAL, deployment: { ...deployment, workloads } };
    expect(resultsOf(unit, failed, occasion)).toBe(result);
    expect(resultsOf(unit, failed, { ...occasion, subject: 'live' })).toBe('different');
  });

  it('does not excuse a failure with an outage during the measurement', () => {
    for (const outage of [EXITED, looping(90)])
      expect(resultsOf(outage, looping(4), REHEARSAL, [{}])).toBe('different');
    expect(resultsOf(EXITED, { state: 'missing' }, REHEARSAL, [{}])).toBe('expected');
  });

  it('is incomplete if nothing shows that the application runs', () => {
    const partsOf = (change: Change, before: MeasuredSite, after = before) => {
      const services = [service(change)];
      return listUncomparedParts(
        { expected: { services, sites: [before] }, found: { services, sites: [after] }, history: [] },
        REHEARSAL,
      );
    };
    expect(partsOf(looping(9), site(GATEWAY))).toEqual(['services']);
    expect(partsOf(looping(9), site(html('Desk')))).toEqual([]);
    expect(partsOf({}, site(GATEWAY))).toEqual([]);
    const unmeasured = { ...site(), unmeasured: 'It was not requested.' };
    expect(partsOf({}, site(html('Desk')), unmeasured)).toEqual(['sites']);
    expect(partsOf({}, site(html('Desk')), { ...unmeasured, is_cut_off: true })).toEqual([]);
  });

  it('masks secrets in a log before it shortens the lines', () => {
    const log = `${'x'.repeat(495)}hidden-value\npostgres://desk:hid%40den@db/desk API_TOKEN=hidden`;
    expect(maskedLines(log, (text) => text.replace('hidden-value', '*')).join()).not.toContain('hid');
  });
});

describe('sites', () => {
  const rowsOf = (before: MeasuredSite, after: MeasuredSite) =>
    compareSites({ expected: [before], found: [after], history: [] }, REHEARSAL);
  const login = '<input name="user"><input type="password" name="pass">';
  const posts = '<h1>Desk</h1><li>Pears</li><li>Plums</li>';

  it('does not judge a gateway error of a proxy whose routes are unknown', () => {
    const compared = { expected: [site(html('Desk'))], found: [site(GATEWAY)], history: [] };
    const resultOf = (unread: string[]) => {
      const links = { ...NO_LINKS, unread_proxies: unread };
      return compareSites(compared, { ...REHEARSAL, deployment: { ...deployment, links } })[0]?.result;
    };
    expect(resultOf(['web'])).toBe('not-compared');
    expect(resultOf([])).toBe('different');
  });

  it('fails a closed proxy port, even if the application was down in production', () => {
    const production = { ...site(GATEWAY), proxy_address: '' };
    expect(rowsOf(production, { ...production, page: null })[0]?.difference?.effect).toBe('not-ready');
  });

  it.each<[string, string[], string[], string]>([
    [
      'an installer with the same title',
      [html('Desk', login)],
      [html('Desk', `${login}<input name=site>`)],
      'different',
    ],
    [
      'another route of one script',
      [redirect('/ui/login'), html('Desk')],
      [redirect('/ui/setup'), html('Desk')],
      'different',
    ],
    ['an error with status 200', [html('', posts)], [html('', 'No database')], 'different'],
    ['a default title', [html('Desk')], [html('Welcome')], 'different'],
    ['no response', [html('Desk')], [], 'different'],
    [
      'a counter and a date',
      [html('(3) Desk, Monday 1 March, 2 tasks')],
      [html('Desk, Sunday 28 February, 1 task')],
      'matches',
    ],
    ['older content', [html('Desk', `${posts}<li><b>Figs</b></li>`)], [html('Desk', posts)], 'matches'],
    ['an older headline', [html('Figs | Desk', `${posts}<li>Figs</li>`)], [html('Plums | Desk', posts)], 'expected'],
    [
      'a new address and token',
      [redirect('http://192.0.2.1/s/a81f3c?t=1')],
      [redirect('http://192.0.2.2/s/9be0d2?t=2')],
      'matches',
    ],
    ['a failure in production too', [GATEWAY], [GATEWAY], 'not-compared'],
  ])('judges %s', (_, before, after, result) => {
    expect(rowsOf(site(...before), site(...after))).toMatchObject([{ result }]);
  });

  it('compares with a neighbouring baseline if the site was down', () => {
    const compared = { expected: [site(GATEWAY)], found: [site(html('Setup'))], history: [[site(html('Desk'))]] };
    expect(compareSites(compared, REHEARSAL)).toMatchObject([{ result: 'different' }]);
  });

  it('stores no token and no random field name', () => {
    const pageWith = (token: string) =>
      site(redirect(`/s/${token};id=${token}?t=${token}`), html('Desk', `<input name=${token}>`)).page;
    expect(JSON.stringify(commonPart(pageWith('qwzx') ?? expect.fail(), pageWith('plmk')))).not.toContain('qwzx');
  });

  it('reports a placeholder certificate, but not a renewed one', () => {
    const certificate = { subject: 'desk.example.com', covers_name: true, is_self_signed: false, is_expired: false };
    const served = (change: object) => ({
      ...site(html('Desk')),
      url: 'https://desk.example.com/',
      certificate: { ...certificate, ...change },
    });
    expect(rowsOf(served({}), served({ subject: '*.example.com' }))).toHaveLength(1);
    expect(rowsOf(served({}), served({ is_self_signed: true }))[1]?.result).toBe('different');
  });
});

describe('settling', () => {
  /** Returns the second at which nothing is pending any more. */
  function settlesAt(
    production: Change[],
    at: (second: number) => Change[],
    response = (_second: number) => html('Desk'),
  ): number {
    const settling = new Settling(REHEARSAL, []);
    return Array.from({ length: 300 }).findIndex((_, second) => {
      const found = at(second).map((change) => service({ uptime_seconds: second, ...change }));
      const services = settling.pendingServices(
        pairServices({ expected: production.map(service), found, history: [] }),
        second,
      );
      const sites = settling.pendingSites(
        { expected: [site(html('Desk'))], found: [site(response(second))], history: [] },
        second,
      );
      return services.length + sites.length === 0;
    });
  }

  it('counts the uptime from the start of the service', () => {
    expect(settlesAt([{}], () => [{}])).toBe(5);
    expect(settlesAt([{ ports: [] }], () => [{ ports: [] }])).toBe(15);
    expect(settlesAt([{}], () => [{ uptime_seconds: 6 }])).toBe(0);
  });

  it('waits for a port, a health check and a gateway error', () => {
    expect(settlesAt([{}], (second) => [{ ports: second < 70 ? [] : [PORT] }])).toBe(70);
    expect(settlesAt([{ health: 'healthy' }], (second) => [{ health: second < 200 ? 'starting' : 'healthy' }])).toBe(
      200,
    );
    expect(
      settlesAt(
        [{}],
        () => [{}],
        (second) => (second < 90 ? GATEWAY : html('Desk')),
      ),
    ).toBe(90);
  });

  it('gives up early on an exit, a crash loop and a wrong page', () => {
    expect(
      settlesAt(
        [{}],
        () => [EXITED],
        () => GATEWAY,
      ),
    ).toBe(1);
    expect(settlesAt([{}], (second) => [looping(second)])).toBe(3);
    expect(
      settlesAt(
        [{}],
        () => [{}],
        () => html('Setup'),
      ),
    ).toBe(30);
  });

  it('waits for a placeholder page and an initialiser', () => {
    expect(
      settlesAt(
        [{}],
        () => [{}],
        (second) => html(second < 22 ? 'Starting' : 'Desk'),
      ),
    ).toBe(22);
    expect(settlesAt([COMPLETED], (second) => [second < 12 ? { ports: [] } : COMPLETED])).toBe(12);
  });

  it('lets a service restart while its database starts', () => {
    const at = (second: number): Change[] =>
      second < 20
        ? [looping(second), { name: 'db', ports: [] }]
        : [{ restarts: 20, uptime_seconds: second - 20 }, { name: 'db' }];
    expect(settlesAt([{}, { name: 'db' }], at)).toBe(50);
  });
});
