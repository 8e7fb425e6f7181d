import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CheckBlock } from '../../../../electron/contract/check.ts';
import { EngineError } from '../../../../electron/contract/errors.ts';
import type { CheckProgress, CheckOutcome, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import type { Journal } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { readinessStateOf } from '../../../../electron/engine/checks/readiness/build-readiness-report.ts';
import { reduceReadinessEvents } from '../../../../electron/engine/checks/readiness/recorded-checks.ts';
import {
  createReadinessChecks,
  type CheckOptions,
  type ReadinessChecks,
} from '../../../../electron/engine/checks/readiness/readiness.ts';
import { createPeople } from '../../../../electron/engine/audit-log/people/people.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../../../electron/engine/base/tool/environment.ts';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { lanterns } from '../../../support/lanterns.ts';
import { setClock, type SetClock } from '../../../support/set-clock.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const CHECKS = `
\`\`\`yaml check
{ id: kit, title: The kit is there, kind: file, path: kit.txt, severity: blocker, expires: 1d, remedy: Copy it again. }
\`\`\`
\`\`\`yaml check
{ id: notes, title: The notes are there, kind: file, path: notes.txt, severity: warning, expires: 1d }
\`\`\`
\`\`\`yaml check
{ id: sealed, title: The bag is sealed, kind: attest, statement: The seal of the bag is whole., severity: blocker, expires: 30d, evidence: note }
\`\`\`
`;

let folder = '';
let clock: SetClock;
let journal: Journal;
let readiness: ReadinessChecks;
let runbook: Runbook;
let changes: ReadinessReport[];

function write(checks: string, more = ''): Runbook {
  const path = join(folder, 'lanterns.runbook.md');
  writeFileSync(path, lanterns({ front: `review_every: 90d\n${more}`, checks }));
  return loadRunbook(path);
}

const run = (more: Partial<CheckOptions> = {}): CheckOptions => ({
  fill: (block) => block,
  secrets: createSecretStore,
  redactor: createRedactor([]),
  ...more,
});
const outcomes = (report: ReadinessReport): Record<string, CheckOutcome> =>
  Object.fromEntries(report.checks.map((check) => [check.id, check.outcome]));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'readiness-'));
  clock = setClock();
  journal = openJournal({ dataDir: join(folder, 'data'), clock });
  changes = [];
  readiness = createReadinessChecks({
    clock,
    runTool,
    journal,
    dataDir: join(folder, 'data'),
    env: toolEnvironment(process.env, []),
    onChanged: (report) => changes.push(report),
  });
  writeFileSync(join(folder, 'kit.txt'), 'a rope and a lamp');
  writeFileSync(join(folder, 'notes.txt'), 'turn left');
  runbook = write(CHECKS);
});
afterEach(() => {
  journal.close();
  rmSync(folder, { recursive: true, force: true });
});

describe('the state of a runbook', () => {
  it('needs verification before anything was checked', () => {
    const report = readiness.view(runbook);
    expect(report.state).toBe('NEEDS_VERIFICATION');
    expect(report.checks.map((check) => [check.outcome, check.checked_at, check.expires_at])).toEqual([
      ['unknown', null, null],
      ['unknown', null, null],
      ['unknown', null, null],
    ]);
  });

  it('is ready once every blocker passes, including the attested one', async () => {
    expect((await readiness.check(runbook, run())).state).toBe('NEEDS_VERIFICATION');
    const report = readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    expect(report.state).toBe('READY');
    expect(report.checks[0]).toMatchObject({
      outcome: 'pass',
      summary: 'kit.txt exists: 17 bytes.',
      checked_at: '2026-03-01T03:00:00.000Z',
      expires_at: '2026-03-02T03:00:00.000Z',
      remedy: 'Copy it again.',
    });
    expect(report.checks[2]).toMatchObject({ outcome: 'pass', evidence: { by: 'Ada', note: 'seal 4711' } });
  });

  it('is not ready while a blocker fails, whatever else is unknown', async () => {
    rmSync(join(folder, 'kit.txt'));
    const report = await readiness.check(runbook, run());
    expect(report.state).toBe('NOT_READY');
    expect(outcomes(report)).toEqual({ kit: 'fail', notes: 'pass', sealed: 'unknown' });
  });

  it('does not depend on warnings that fail', async () => {
    rmSync(join(folder, 'notes.txt'));
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    expect((await readiness.check(runbook, run())).state).toBe('READY');
  });

  it('goes back to needing verification when a result expires', async () => {
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    await readiness.check(runbook, run());
    clock.pass(86_400_000 - 1);
    expect(readiness.view(runbook).state).toBe('READY');
    clock.pass(1);
    expect(readiness.view(runbook)).toMatchObject({
      state: 'NEEDS_VERIFICATION',
      checks: [{ outcome: 'pass', expired: true }, { expired: true }, { expired: false }],
    });
  });

  it('keeps the results when a sentence is edited, but asks for the attestation again', async () => {
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    await readiness.check(runbook, run());
    const edited = write(`${CHECKS}\nOne more word.\n`);
    expect(outcomes(readiness.view(edited))).toEqual({ kit: 'pass', notes: 'pass', sealed: 'unknown' });
    expect(readiness.view(runbook).state).toBe('READY');
  });

  it('does not trust results from a clock that was ahead', async () => {
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    await readiness.check(runbook, run());
    clock.setWall(clock.now() - 3_600_000);
    expect(readiness.view(runbook).state).toBe('NEEDS_VERIFICATION');
  });

  it('always needs verification if it has no blocker, and says why', async () => {
    const harmless = write(
      '```yaml check\n{ id: notes, title: Notes, kind: file, path: notes.txt, severity: warning, expires: 1d }\n```\n',
    );
    const report = await readiness.check(harmless, run());
    expect(report.state).toBe('NEEDS_VERIFICATION');
    expect(report.warnings).toContain(
      'The runbook has no required check to verify that a recovery would work. Add one with “severity: blocker”.',
    );
  });

  it('is not ready if every backup has failed or one shows signs of ransomware, even as a warning', () => {
    const passed = {
      kind: 'backup',
      severity: 'blocker',
      outcome: 'pass',
      expired: false,
      checked_at: '',
      evidence: {},
    } as const;
    const failed = (fault: string) =>
      ({ ...passed, severity: 'warning', outcome: 'fail', evidence: { fault } }) as const;
    const mixtures = [
      [passed, failed('damaged')],
      [{ ...passed, kind: 'tool' }, failed('damaged')],
      [passed, failed('ransomware')],
    ];
    expect(mixtures.map(readinessStateOf)).toEqual(['READY', 'NOT_READY', 'NOT_READY']);
  });

  it('follows the specification for every combination', async () => {
    const one = fc.record({
      severity: fc.constantFrom('blocker', 'warning'),
      outcome: fc.constantFrom<CheckOutcome>('pass', 'warn', 'fail', 'unknown', 'overridden'),
      kind: fc.constant('tool'),
      evidence: fc.constant({}),
      expired: fc.boolean(),
      checked_at: fc.constantFrom('2026-03-01T03:00:00.000Z', null),
    });
    await fc.assert(
      fc.property(fc.array(one, { maxLength: 6 }), (checks) => {
        const blockers = checks.filter((check) => check.severity === 'blocker');
        const state = readinessStateOf(checks);
        if (blockers.some((check) => check.outcome === 'fail')) expect(state).toBe('NOT_READY');
        else if (state === 'READY' || state === 'READY_WITH_OVERRIDES') {
          expect(blockers.length).toBeGreaterThan(0);
          expect(
            blockers.every(
              (check) =>
                ['pass', 'warn', 'overridden'].includes(check.outcome) && !check.expired && check.checked_at !== null,
            ),
          ).toBe(true);
          expect(state === 'READY_WITH_OVERRIDES').toBe(checks.some((check) => check.outcome === 'overridden'));
        } else expect(state).toBe('NEEDS_VERIFICATION');
      }),
    );
  });
});

describe('an override', () => {
  beforeEach(async () => {
    rmSync(join(folder, 'kit.txt'));
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    await readiness.check(runbook, run());
  });

  it('lets a failed blocker pass, with who and why, until the next result', async () => {
    const report = readiness.override(runbook, 'kit', {
      by: 'Ada',
      reason: 'The rope is in the other bag.',
    });
    expect(report.state).toBe('READY_WITH_OVERRIDES');
    expect(report.checks[0]).toMatchObject({
      outcome: 'overridden',
      override: { by: 'Ada', reason: 'The rope is in the other bag.', at: '2026-03-01T03:00:00.000Z' },
      summary: `${join(folder, 'kit.txt')} does not exist.`,
    });
    expect((await readiness.check(runbook, run())).state).toBe('NOT_READY');
  });

  it('expires with the check', () => {
    readiness.override(runbook, 'kit', { by: 'Ada', reason: 'The rope is in the other bag.' });
    clock.pass(86_400_000);
    expect(readiness.view(runbook).state).toBe('NEEDS_VERIFICATION');
  });

  it.each([
    ['', 'a reason'],
    ['  ', 'a reason'],
    ['Ada', ' '],
  ])('needs a name and a reason', (by, reason) => {
    expect(() => readiness.override(runbook, 'kit', { by, reason })).toThrow('is required');
    expect(readiness.view(runbook).state).toBe('NOT_READY');
  });

  it('of an unknown check is rejected with a list of valid ones', () => {
    expect(() => readiness.override(runbook, 'rope', { by: 'Ada', reason: 'x' })).toThrow('has no check "rope"');
  });
});

describe('an attestation', () => {
  it('is not wiped by running the checks, until it expires', async () => {
    readiness.attest(runbook, 'sealed', { by: 'Ada', note: 'seal 4711' });
    await readiness.check(runbook, run());
    expect(outcomes(readiness.view(runbook))['sealed']).toBe('pass');
    clock.pass(30 * 86_400_000);
    expect(readiness.view(runbook).checks[2]).toMatchObject({ outcome: 'pass', expired: true });
    expect(outcomes(await readiness.check(runbook, run()))['sealed']).toBe('unknown');
  });

  it('is accepted only from people with the required role', async () => {
    const people = createPeople(journal);
    await people.enroll({ name: 'Ada', roles: ['operator'], passphrase: 'seven grey herons' });
    await people.enroll({ name: 'Robin Vale', roles: ['custodian'], passphrase: 'a lamp by the door' });
    const asking = write(
      '```yaml check\n{ id: sealed, title: Sealed, kind: attest, statement: It is sealed., by: [custodian], severity: blocker, expires: 30d }\n```\n',
    );
    const word = { by: 'Ada', note: '' };
    expect(() => readiness.attest(asking, 'sealed', word)).toThrow(
      'Only custodian can attest this check. Ada is registered as operator',
    );
    expect(() => readiness.attest(asking, 'sealed', { ...word, by: 'Kim' })).toThrow('Kim is not registered');
    expect(readiness.view(asking).checks[0]?.outcome).toBe('unknown');
    expect(readiness.attest(asking, 'sealed', { ...word, by: 'Robin Vale' }).checks[0]).toMatchObject({
      outcome: 'pass',
      evidence: { by: 'Robin Vale', note: '', asked: ['custodian'] },
    });
    expect(readiness.attest(asking, 'sealed', { ...word, by: 'robin-vale' }).state).toBe('READY');
    await people.revoke('robin-vale');
    expect(() => readiness.attest(asking, 'sealed', { ...word, by: 'robin-vale' })).toThrow('was revoked');
  });

  it('needs a person, its evidence, and a check of its kind', () => {
    expect(() => readiness.attest(runbook, 'sealed', { by: '', note: 'x' })).toThrow('is required');
    expect(() => readiness.attest(runbook, 'sealed', { by: 'Ada', note: ' ' })).toThrow('is required');
    expect(() => readiness.attest(runbook, 'kit', { by: 'Ada', note: 'x' })).toThrow('cannot be confirmed manually');
  });
});

describe('running checks', () => {
  it('logs the start and the result, and another process derives the same state', async () => {
    await readiness.check(runbook, run({ only: ['kit'] }));
    const events = [...journal.events({ types: ['check.started', 'check.result'] })];
    expect(events.map((event) => [event.type, event.data['check'], event.data['sha256']])).toEqual([
      ['check.started', 'kit', runbook.sha256],
      ['check.result', 'kit', runbook.sha256],
    ]);
    const again = createReadinessChecks({ clock, runTool, journal, dataDir: join(folder, 'data'), env: {} });
    expect(again.view(runbook)).toEqual(readiness.view(runbook));
    expect(reduceReadinessEvents(journal.events()).results.size).toBe(1);
    expect(changes.at(-1)).toEqual(readiness.view(runbook));
  });

  it('leaves cancelled checks unknown, and cleans up after them', async () => {
    const slow = write(
      '```yaml check\n{ id: slow, title: Slow, kind: command, run: [sleep, "60"], verify: [{ stdout: { equals: x } }], severity: blocker, expires: 1d }\n```\n',
    );
    const stop = new AbortController();
    const whole = readiness.check(slow, run({ signal: stop.signal }));
    await expect(readiness.check(slow, run())).rejects.toThrow('already running');
    stop.abort();
    expect((await whole).checks[0]).toMatchObject({
      outcome: 'unknown',
      summary: 'The check was cancelled.',
      evidence: { reason: 'cancelled' },
    });
    expect((await readiness.check(slow, run({ signal: AbortSignal.abort() }))).checks[0]).toMatchObject({
      evidence: { reason: 'cancelled' },
    });
  });

  it('reports an inconclusive check as unknown with a reason, never as a pass', async () => {
    const odd = write(
      '```yaml check\n{ id: shares, title: Shares, kind: escrow, key: k, severity: blocker, expires: 1d }\n```\n```yaml check\n{ id: bucket, title: Bucket, kind: s3-object, url: "s3://b/k", severity: warning, expires: 1d }\n```\n',
    );
    const report = await readiness.check(odd, run());
    expect(report.checks.map((check) => [check.outcome, check.evidence['reason']])).toEqual([
      ['unknown', 'not-enrolled'],
      ['unknown', 'refused'],
    ]);
  });

  it('marks a check as unknown if its dependencies are down', async () => {
    const needy = write(
      '```yaml check\n{ id: kit, title: Kit, kind: file, path: kit.txt, severity: blocker, expires: 1d, needs_alive: [dns] }\n```\n',
    );
    expect((await readiness.check(needy, run({ dead: ['dns'] }))).checks[0]).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'unreachable', dead: ['dns'] },
    });
    expect((await readiness.check(needy, run())).checks[0]?.outcome).toBe('pass');
  });

  it('marks a check as unknown if its parameters are missing or invalid', async () => {
    const missing = await readiness.check(
      runbook,
      run({
        only: ['kit'],
        fill: () => {
          throw new EngineError('usage', 'The parameter kit has no value.', { hint: 'Give it.' });
        },
      }),
    );
    expect(missing.checks[0]).toMatchObject({
      outcome: 'unknown',
      summary: 'The parameter kit has no value. Give it.',
      evidence: { reason: 'not-filled' },
    });
    const senseless = await readiness.check(
      runbook,
      run({ only: ['kit'], fill: (block) => CheckBlock.parse({ ...block, min_size: 'much' }) }),
    );
    expect(senseless.checks[0]).toMatchObject({ outcome: 'unknown', evidence: { reason: 'not-filled' } });
  });

  it('reports throttled progress with the time remaining', async () => {
    writeFileSync(join(folder, 'large'), Buffer.alloc(300 * 2 ** 20));
    const large = write(
      `\`\`\`yaml check\n{ id: large, title: Large, kind: file, path: large, sha256: "${'0'.repeat(64)}", severity: blocker, expires: 1d }\n\`\`\`\n`,
    );
    const ticking = createReadinessChecks({
      clock: { ...clock, uptime: () => (clock.pass(2_000), clock.uptime()) },
      runTool,
      journal,
      dataDir: join(folder, 'data'),
      env: {},
    });
    const progress: CheckProgress[] = [];
    expect((await ticking.check(large, run({ onProgress: (one) => progress.push(one) }))).checks[0]?.outcome).toBe(
      'fail',
    );
    expect(progress.map(({ doing, total, unit }) => [doing, total, unit])).toContainEqual([
      'reading large',
      300 * 2 ** 20,
      'bytes',
    ]);
    expect(progress.filter(({ eta_s }) => eta_s !== undefined).length).toBeGreaterThan(0);
    expect(progress.at(-1)).toMatchObject({ done: 300 * 2 ** 20, eta_s: 0 });
  });

  it('stops all checks with an error if the audit log cannot be written', async () => {
    const failing = createReadinessChecks({
      clock,
      runTool,
      dataDir: join(folder, 'data'),
      env: {},
      journal: {
        ...journal,
        head: journal.head,
        events: (filter) => journal.events(filter),
        append: () => {
          throw new EngineError('disk', 'The disk is full.', { hint: 'Free some space.' });
        },
      },
    });
    await expect(failing.check(runbook, run())).rejects.toMatchObject({ code: 'disk' });
    await expect(failing.check(runbook, run())).rejects.toMatchObject({ code: 'disk' });
  });

  it('refuses a check that the runbook does not have, before anything is journaled', async () => {
    const before = journal.head.size;
    await expect(readiness.check(runbook, run({ only: ['kit', 'rope'] }))).rejects.toThrow('has no check "rope"');
    expect(journal.head.size).toBe(before);
  });

  it('keeps secrets out of summaries, evidence and journal', async () => {
    const secrets = createSecretStore();
    secrets.put('master_key', Buffer.from('swordfish-4711'), 'a test');
    const leaky = write(
      '```yaml check\n{ id: leak, title: Leak, kind: command, run: [echo, "the word is swordfish-4711"], verify: [{ stdout: { equals: nothing } }], severity: blocker, expires: 1d }\n```\n',
    );
    const report = await readiness.check(
      leaky,
      run({ secrets: () => secrets, redactor: createRedactor(secrets.all()) }),
    );
    expect(report.checks[0]?.outcome).toBe('fail');
    expect(JSON.stringify([report, ...journal.events()])).not.toContain('swordfish-4711');
    journal.close();
    for (const name of ['journal.sqlite', 'journal.sqlite-wal'].filter((one) => existsSync(join(folder, 'data', one))))
      expect(readFileSync(join(folder, 'data', name)).includes('swordfish-4711')).toBe(false);
    journal = openJournal({ dataDir: join(folder, 'data'), clock });
  });

  it("passes the runbook's allowed variables to tools, and puts the toolbox first", async () => {
    process.env['LANTERN_COLOUR'] = 'green';
    const own = createReadinessChecks({
      clock,
      runTool,
      journal,
      dataDir: join(folder, 'data'),
      env: {},
      processEnv: process.env,
    });
    const passing = write(
      '```yaml check\n{ id: env, title: Env, kind: command, run: [env], verify: [{ stdout: { contains: "LANTERN_COLOUR=green" } }, { stdout: { contains: "data/toolbox:" } }], severity: blocker, expires: 1d }\n```\n',
      'env_pass: [LANTERN_COLOUR]\n',
    );
    const report = await own.check(passing, run());
    delete process.env['LANTERN_COLOUR'];
    expect(report.checks[0]?.outcome).toBe('pass');
  });

  it('stores long evidence separately, and keeps an excerpt', async () => {
    const many = Array.from(
      { length: 200 },
      () => '{ stdout: { contains: "lamp, and a long word to fill the room of the event" } }',
    ).join(', ');
    const long = write(
      `\`\`\`yaml check\n{ id: long, title: Long, kind: command, run: [cat, kit.txt], verify: [${many}], severity: blocker, expires: 1d }\n\`\`\`\n`,
    );
    const report = await readiness.check(long, run());
    const stored = report.checks[0]?.evidence['full_evidence'];
    expect(stored).toMatchObject({ size: expect.any(Number) });
    expect(report.checks[0]?.evidence['exit_code']).toBe(0);
  });
});

describe('warnings', () => {
  it('name a review that is overdue', () => {
    clock.pass(90 * 86_400_000);
    expect(readiness.view(runbook).warnings).toEqual([
      'The runbook review is overdue. It was last reviewed on 2026-02-01, and a review is due every 90d.',
    ]);
  });
});
