import { createHash, hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import * as fc from 'fast-check';
import { z } from 'zod';
import { describe, expect, it } from 'vitest';
import type { Report } from '../../../../electron/contract/report.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { reportDigest, bytesToSign } from '../../../../electron/engine/reports/run-report/canonical-report.ts';
import { toCanonicalJson } from '../../../../electron/engine/base/files/canonical-json.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { fullReport } from '../../../support/full-report.ts';
import { openLab, step, type RunLab } from '../../../support/run-lab.ts';
import { ReportFacts } from '../../../../electron/contract/report-facts.ts';
import { parseYamlOrThrow } from '../../../../electron/engine/base/files/read-yaml.ts';
import { readReport } from '../../../../electron/engine/reports/run-report/read-report.ts';
import { renderReport } from '../../../../electron/engine/reports/run-report/render-report.ts';
import { createReportReader, type ReportReader } from '../../../../electron/engine/data-folder/open/read-reports.ts';
import { signNote, type Signer } from '../../../../electron/engine/base/signed-note/note.ts';
import { addFileSignature, splitSignedFile } from '../../../../electron/engine/reports/run-report/file-signature.ts';
import { ReportManager } from '../../../../electron/engine/reports/run-report/reports.ts';
import { verifyReport, type LocalKnowledge } from '../../../../electron/engine/reports/run-report/verify-report.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { TEXTS } from '../../../support/texts.ts';
import { generateSigner } from '../../../support/generate-signer.ts';

useCheapScryptStandIn();

const BOOK = step('greet', 'kind: run\nbudget: 1m\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]');
const PASS = 'four quiet words here';
const PEOPLE = [
  ['Jonas Weidmann', 'operator'],
  ['Ruth Adeyemi', 'witness'],
  ['Sofia Marchetti', 'compliance-officer'],
] as const;

interface Office {
  lab: RunLab;
  reports: ReportManager;
  reader: ReportReader;
  run: string;
  sign(person: string, role: string, passphrase?: string): Promise<void>;
  report(revision?: number): Report;
  known: LocalKnowledge;
}

/** Sets up a finished run with everyone enrolled. */
async function openOffice(more: readonly (readonly [string, string])[] = []): Promise<Office> {
  const lab = openLab();
  for (const [name, role] of [...PEOPLE, ...more]) await lab.people.enroll({ name, roles: [role], passphrase: PASS });
  const { run } = await lab.drive(BOOK, { operator: 'jonas-weidmann' });
  return officeOf(lab, run.id);
}

function officeOf(lab: RunLab, run: string): Office {
  const record = { reader: lab.journal, dataDir: lab.dataDir, clock: systemClock(), device: lab.journal.device.vkey };
  const reports = new ReportManager(record, lab.people);
  const view = (): ReturnType<typeof lab.runs.view> => lab.runs.view(run);
  return {
    lab,
    reports,
    reader: createReportReader(record, view),
    run,
    sign: async (person, role, passphrase = PASS) => {
      await reports.sign(view(), { person, role, passphrase });
    },
    report: (revision) => readReport(record, view(), revision),
    known: {
      people: new Map([...lab.people.all().values()].map(({ id, vkey }) => [id, [vkey]])),
      trusted: [lab.journal.device.vkey],
      findByFile: () => null,
      reports: () => [],
      issued: (_run, number) =>
        reports.status(view()).issued?.number === number ? (reports.status(view()).issued?.sha256 ?? null) : null,
    },
  };
}

const NOBODY: LocalKnowledge = {
  people: new Map(),
  trusted: [],
  issued: () => null,
  findByFile: () => null,
  reports: () => [],
};
const drawFile = (report: Report, format: 'html' | 'json'): Buffer => Buffer.from(renderReport(report, format));
const kindsOf = (file: string | Buffer, known: LocalKnowledge): string[] =>
  verifyReport(Buffer.from(file), known).problems.map(({ kind }) => kind);

function signFile(format: 'html' | 'json', content: string, signer: Signer): string {
  const text = `blackstart/page/v1\ntitle Report\nsha256 ${hash('sha256', content)}\nat 2026-01-01T00:00:00.000Z\nkey ${signer.vkey}\n`;
  return addFileSignature(format, { content, note: signNote(text, [signer]) });
}

describe('a report that three people signed', { timeout: 120_000 }, () => {
  let html: Buffer;
  let json: Buffer;
  let known: LocalKnowledge;
  let report: Report;
  let device: Signer;
  // The lab is closed when this test ends, so the files and verification context are saved for the following tests.
  it('is signed over a valid audit log', async () => {
    const office = await openOffice();
    for (const [name, role] of PEOPLE) await office.sign(name.toLowerCase().replace(' ', '-'), role);
    report = office.report();
    const digest = reportDigest(report);
    known = { ...office.known, issued: () => digest };
    device = office.lab.journal.deviceSigner();
    html = Buffer.from(office.reader.fileOfRun(office.run, 'html').text);
    json = Buffer.from(office.reader.fileOfRun(office.run, 'json').text);
    expect(await verifyAuditLog(office.lab.dataDir)).toMatchObject({ ok: true, problems: [] });
  });

  it('names them in its approval group, and the compliance officer as the one who signed off', () => {
    expect(report.approval.signatures.map(({ name, role }) => [name, role])).toEqual(
      PEOPLE.map(([name, role]) => [name, role]),
    );
    expect(report.approval.compliance?.name).toBe('Sofia Marchetti');
    expect(report.approval.revision).toMatchObject({ number: 1, issued_at: expect.any(String) });
  });

  it.each(['html', 'json'] as const)('verifies as %s, with every signer recognised', (format) => {
    const found = verifyReport({ html, json }[format], known);
    expect(found).toMatchObject({ ok: true, problems: [], revision: 1, device: { known: true } });
    expect(found.signatures).toHaveLength(3);
    expect(found.signatures.every(({ holds, known: is }) => holds && is)).toBe(true);
  });

  it('verifies with wording that this version never writes', () => {
    const reworded = renderReport(report, 'html').replaceAll('Signatures on this revision', 'Who signed');
    expect(reworded).not.toBe(renderReport(report, 'html'));
    expect(kindsOf(signFile('html', reworded, device), known)).toEqual([]);
  });

  it.each(['html', 'json'] as const)('fails verification as %s without the device signature', (format) => {
    const { content } = splitSignedFile(format, { html, json }[format].toString()) ?? expect.fail('it is not signed');
    const stranger = generateSigner(device.name);
    expect(kindsOf(content, known)).toEqual(['file.unsigned']);
    for (const here of [known, NOBODY, { ...known, trusted: [stranger.vkey] }])
      expect(kindsOf(signFile(format, content, stranger), here)).toEqual(['file.other-key']);
  });

  it.each(['html', 'json'] as const)(
    'fails verification as %s if disguised as a report from an earlier release',
    (format) => {
      const released = z
        .object({ renderReport: z.custom<typeof renderReport>() })
        .parse(createRequire(import.meta.url)('../../../../assets/report-drawings/85f2703.cjs'));
      const { files_signed: _, ...integrity } = report.integrity;
      expect(kindsOf(released.renderReport({ ...report, integrity }, format), NOBODY)).toContain('signature.other');
      expect(verifyReport(Buffer.from(released.renderReport(report, format)), NOBODY).ok).toBe(false);
    },
  );

  it('fails verification with text after the signature, or with non-canonical JSON', () => {
    expect(kindsOf(`${html.toString()}<p>Approved</p>`, known)).toEqual(['file.unsigned']);
    expect(kindsOf(JSON.stringify(JSON.parse(json.toString())), known)).toEqual(['file.unsigned']);
  });

  it("is not verified on a laptop without the signers' keys", () => {
    const found = verifyReport(html, NOBODY);
    expect(found).toMatchObject({ ok: false, problems: [{ kind: 'signature.unknown-key' }] });
    expect(found.signatures.map(({ known: is }) => is)).toEqual([false, false, false]);
    expect(found.device?.known).toBe(false);
  });

  it('is signed over the digest of its canonical bytes, which any JSON library can reproduce', () => {
    const value: Report = JSON.parse(json.toString('utf8'));
    const bare = { ...value, approval: { ...value.approval, signatures: [], compliance: null } };
    expect(verifyReport(json, known).sha256).toBe(createHash('sha256').update(toCanonicalJson(bare)).digest('hex'));
    expect(report.approval.signatures[0]?.note).toContain(`\nsha256 ${reportDigest(report)}\n`);
  });

  it.each(['html', 'json'] as const)('detects one changed byte anywhere in the %s', async (format) => {
    const whole = format === 'html' ? html : json;
    // The two embedded fonts make up most of the HTML, so choose half of the offsets outside them.
    const after = Math.max(0, whole.lastIndexOf('format("woff2")'));
    const place = fc.oneof(fc.nat(whole.length - 1), fc.integer({ min: after, max: whole.length - 1 }));
    await fc.assert(
      fc.property(place, fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const changed = Buffer.from(whole);
        changed[at] = (changed[at] ?? 0) ^ flip;
        expect(isAltered(changed), `byte ${at} of ${whole.length}`).toBe(true);
      }),
      { numRuns: 60 },
    );
  });

  /**
   * A file that is rejected as not being a report also counts as altered. Only a successful verification would be
   * wrong.
   */
  function isAltered(bytes: Buffer): boolean {
    try {
      return !verifyReport(bytes, known).ok;
    } catch {
      return true;
    }
  }

  it.each([
    [
      'a figure',
      (r: Report) => {
        r.results.rto.achieved_s = 1;
      },
      'signature.other',
    ],
    [
      'who signed',
      (r: Report) => {
        const [first] = r.approval.signatures;
        if (first !== undefined) first.name = 'Somebody Else';
      },
      'signature.other',
    ],
    [
      'as what',
      (r: Report) => {
        const [, second] = r.approval.signatures;
        if (second !== undefined) second.role = 'dba';
      },
      'signature.other',
    ],
    [
      'when',
      (r: Report) => {
        const [, second] = r.approval.signatures;
        if (second !== undefined) second.at = '2026-01-01T00:00:00.000Z';
      },
      'signature.other',
    ],
    [
      'the first signature taken away',
      (r: Report) => {
        r.approval.signatures.shift();
      },
      'signature.other',
    ],
    [
      'the compliance sign-off taken away',
      (r: Report) => {
        r.approval.compliance = null;
      },
      'report.compliance',
    ],
    [
      'all signatures taken away',
      (r: Report) => {
        r.approval.signatures = [];
        r.approval.compliance = null;
      },
      'report.unsigned',
    ],
    [
      'one person in two places',
      (r: Report) => {
        const [first] = r.approval.signatures;
        if (first !== undefined) r.approval.signatures.push(first);
      },
      'signature.twice',
    ],
    [
      'a key of another person',
      (r: Report) => {
        const [first, second] = r.approval.signatures;
        if (first !== undefined && second !== undefined) first.vkey = second.vkey;
      },
      'signature.key',
    ],
    [
      'a revision of another number',
      (r: Report) => {
        r.approval.revision.number = 2;
      },
      'signature.other',
    ],
  ])('fails verification with %s changed, even if the device re-signed the file', (_what, change, kind) => {
    const forged: Report = structuredClone(report);
    change(forged);
    for (const format of ['html', 'json'] as const) {
      const found = verifyReport(
        forged.approval.signatures.length === 0
          ? drawFile(forged, format)
          : Buffer.from(signFile(format, renderReport(forged, format), device)),
        known,
      );
      expect(found.ok).toBe(false);
      expect(found.problems.map((problem) => problem.kind)).toContain(kind);
    }
  });

  it('fails verification with an unknown field', () => {
    const more: Record<string, unknown> = JSON.parse(json.toString('utf8'));
    more['aside'] = 'and the CEO was there';
    expect(verifyReport(Buffer.from(`${JSON.stringify(more, null, 2)}\n`), known)).toMatchObject({ ok: false });
  });

  it('fails verification if the signer’s key is not the enrolled one', () => {
    const others = new Map(known.people).set('ruth-adeyemi', ['person/ruth-adeyemi+00000000+AA==']);
    expect(verifyReport(json, { ...known, people: others }).problems.map(({ kind }) => kind)).toEqual([
      'signature.other-key',
    ]);
  });

  it('fails verification if the audit log has another digest for its number', () => {
    expect(verifyReport(json, { ...known, issued: () => 'ab'.repeat(32) }).problems.map(({ kind }) => kind)).toEqual([
      'report.other',
    ]);
  });

  it.each([
    ['text', 'just some text'],
    ['JSON', '{"a":1}'],
    ['HTML', '<!doctype html><html></html>'],
    ['nothing', ''],
  ])('is distinguished from %s, which is not a report', (_what, text) => {
    expect(() => verifyReport(Buffer.from(text), known)).toThrow(expect.objectContaining({ code: 'refused' }));
  });

  it('is distinguished from a PDF, with a hint on what to do', () => {
    expect(() => verifyReport(Buffer.from([0x25, 0x50, 0x44, 0x46, 0xff, 0xfe, 0x80]), known)).toThrow(
      expect.objectContaining({ code: 'refused', hint: expect.stringContaining('PDF') }),
    );
  });
});

describe('the files of a signed report', () => {
  it.each(['md', 'csv'] as const)('%s verifies by its logged digest, even after another signature', async (format) => {
    const { reader, run, ...office } = await openOffice();
    await office.sign('ruth-adeyemi', 'witness');
    const { text } = reader.fileOfRun(run, format);
    await office.sign('jonas-weidmann', 'operator');
    expect(reader.verify(Buffer.from(text))).toMatchObject({ ok: true, run, revision: 1 });
    expect(reader.verify(Buffer.from(text)).signatures).toHaveLength(format === 'md' ? 1 : 2); // The CSV does not list signers.
    expect(reader.verify(Buffer.from(text.replace('hello', 'hallo'))).problems).toMatchObject([
      { kind: 'report.shape' },
    ]);
  });

  it('are exported without a new entry, and never called signed when they are not', async () => {
    const { reader, run, lab, ...office } = await openOffice();
    expect(reader.fileOfRun(run, 'html').unsigned).toBe('draft');
    await office.sign('ruth-adeyemi', 'witness');
    const { size } = lab.journal.head;
    const { text, unsigned } = reader.fileOfRun(run, 'html');
    expect([unsigned, lab.journal.head.size]).toEqual([null, size]);
    writeFileSync(lab.journal.blobs.path(hash('sha256', text)), text.replace('hello', 'hallo'));
    const again = reader.fileOfRun(run, 'html');
    expect([again.unsigned, kindsOf(again.text, office.known)]).toEqual(['file-missing', ['file.unsigned']]);
  });
});

describe('who may sign', () => {
  const cases = [
    ['the operator as witness', 'jonas-weidmann', 'witness', 'cannot also sign as'],
    ['the operator as compliance officer', 'jonas-weidmann', 'compliance-officer', 'cannot also sign as'],
    ['a witness as operator', 'ruth-adeyemi', 'operator', 'was not the operator'],
    ['a witness as compliance officer', 'ruth-adeyemi', 'compliance-officer', 'not as compliance-officer'],
    ['in a role that the report does not ask for', 'ruth-adeyemi', 'dba', 'Role dba cannot sign this report'],
  ] as const;

  it.each(cases)('not %s', async (_what, person, role, words) => {
    const office = await openOffice();
    await expect(office.sign(person, role)).rejects.toThrow(
      expect.objectContaining({ code: 'refused', message: expect.stringContaining(words) }),
    );
    expect(office.reports.status(office.lab.runs.view(office.run)).issued).toBeNull();
  });

  it('not a revoked person, and not with another person’s passphrase; neither attempt is logged', async () => {
    const office = await openOffice();
    const { size } = office.lab.journal.head;
    await expect(office.sign('ruth-adeyemi', 'witness', 'not the passphrase')).rejects.toThrow(TEXTS.notThePassphrase);
    expect(office.lab.journal.head.size).toBe(size);
    await office.lab.people.revoke('ruth-adeyemi');
    await expect(office.sign('ruth-adeyemi', 'witness')).rejects.toThrow(
      expect.objectContaining({ code: 'refused', message: expect.stringContaining('revoked') }),
    );
    await expect(office.sign('nobody-here', 'witness')).rejects.toThrow(expect.objectContaining({ code: 'not-found' }));
  });

  it('not twice, and no second person in one role', async () => {
    const office = await openOffice([['Wim Other', 'witness']]);
    await office.sign('ruth-adeyemi', 'witness');
    await expect(office.sign('ruth-adeyemi', 'witness')).rejects.toThrow('has already signed this revision');
    await expect(office.sign('wim-other', 'witness')).rejects.toThrow(
      'Another witness has already signed this revision',
    );
  });

  it('not while the run is in progress', async () => {
    const lab = openLab();
    await lab.people.enroll({ name: 'Jonas Weidmann', roles: ['operator'], passphrase: PASS });
    const { run } = await lab.drive(step('ask', 'kind: manual\nconfirm: Is it up?'), { operator: 'jonas-weidmann' });
    await expect(officeOf(lab, run.id).sign('jonas-weidmann', 'operator')).rejects.toThrow('cannot be signed yet');
  });

  it('a registered operator if the audit log names none, and nobody else as operator', async () => {
    const lab = openLab();
    for (const [name, role] of PEOPLE) await lab.people.enroll({ name, roles: [role], passphrase: PASS });
    const { run } = await lab.drive(BOOK, {});
    const office = officeOf(lab, run.id);
    await expect(office.sign('ruth-adeyemi', 'operator')).rejects.toThrow(
      'is not registered as an operator, and the audit log does not name one',
    );
    await office.sign('jonas-weidmann', 'operator');
    expect(office.report().approval.signatures).toMatchObject([{ role: 'operator', name: 'Jonas Weidmann' }]);
  });

  it("the runbook's signing roles, in addition to the three standard roles and their aliases", async () => {
    const lab = openLab();
    await lab.people.enroll({ name: 'Dora Base', roles: ['dba'], passphrase: PASS });
    const { run } = await lab.drive(BOOK, {
      operator: 'Jonas Weidmann',
      front: 'roles:\n  dba: { signs: true }\n  compliance: { signs: true }',
    });
    const office = officeOf(lab, run.id);
    expect(
      office.reports.status(lab.runs.view(run.id)).roles.map(({ role, may }) => [role, may.map(({ id }) => id)]),
    ).toEqual([
      ['operator', []],
      ['witness', []],
      ['compliance-officer', []],
      ['dba', ['dora-base']],
    ]);
    await office.sign('dora-base', 'dba');
    expect(office.report().approval.signatures).toMatchObject([{ role: 'dba' }]);
  });
});

describe('an addition to a report', () => {
  it('creates a new revision after signing, and old signatures stay with their revision', async () => {
    const office = await openOffice();
    const view = (): ReturnType<typeof office.lab.runs.view> => office.lab.runs.view(office.run);
    office.reports.complete(view(), { by: 'Ruth Adeyemi', facts: { retention: '7 years' } });
    await office.sign('ruth-adeyemi', 'witness');
    const first = office.report();
    expect(
      office.reports.complete(view(), {
        by: 'Ruth Adeyemi',
        facts: { retention: '10 years' },
        reason: 'the policy says ten',
      }),
    ).toMatchObject({ issued: { number: 1, current: false } });
    const draft = office.report();
    expect(draft.approval).toMatchObject({
      retention: '10 years',
      revision: { number: 2, issued_at: null },
      signatures: [],
      earlier: [{ number: 1, signatures: [{ name: 'Ruth Adeyemi' }] }],
      corrections: [
        {
          field: 'approval.retention',
          was: '7 years',
          now: '10 years',
          reason: 'the policy says ten',
          by: 'Ruth Adeyemi',
        },
      ],
    });
    expect(verifyReport(drawFile(draft, 'html'), office.known).problems.map(({ kind }) => kind)).toEqual([
      'report.unsigned',
    ]);
    await office.sign('jonas-weidmann', 'operator');
    expect(office.report().approval).toMatchObject({
      revision: { number: 2 },
      signatures: [{ role: 'operator' }],
      earlier: [{ number: 1 }],
    });
    expect(kindsOf(office.reader.fileOfRun(office.run, 'json').text, office.known)).toEqual([]);
    expect(renderReport(office.report(1), 'json')).toBe(renderReport(first, 'json'));
    expect(() => office.report(3)).toThrow(expect.objectContaining({ code: 'not-found' }));
  });

  it('is rejected if empty, with the operator as witness, a revoked person or a live restore test', async () => {
    const office = await openOffice();
    const view = office.lab.runs.view(office.run);
    const refused = (words: string): unknown =>
      expect.objectContaining({ code: 'refused', message: expect.stringContaining(words) });
    expect(() => office.reports.complete(view, { by: 'Ruth Adeyemi', facts: {} })).toThrow(refused('nothing to add'));
    expect(() =>
      office.reports.complete(view, {
        by: 'Ruth Adeyemi',
        facts: { people: [{ name: 'Jonas Weidmann', part: 'witness' }] },
      }),
    ).toThrow(refused('cannot also be a witness'));
    expect(() =>
      office.reports.complete({ ...view, mode: 'live' }, { by: 'Ruth Adeyemi', facts: { type: 'restore test' } }),
    ).toThrow(refused('cannot be a restore test'));
    await office.lab.people.revoke('ruth-adeyemi');
    expect(() => office.reports.complete(view, { by: 'Ruth Adeyemi', facts: { retention: '7 years' } })).toThrow(
      refused('revoked'),
    );
  });

  it.each([
    ['an unknown field', 'colour: red', 'colour'],
    ['a time that is none', 'deactivated_at: yesterday', 'deactivated_at'],
    ['two lines in one', 'retention: "7\\nyears"', 'retention'],
    ['YAML that is none', 'retention: [7', 'YAML'],
    ['an alias', 'a: &x 1\nb: *x', 'alias'],
    ['a quarter that is none', 'quarter: 2026 Q5', 'quarter'],
  ])('is not read from a file with %s', (_what, text, words) => {
    expect(() => parseYamlOrThrow(ReportFacts, text, 'facts.yaml')).toThrow(
      expect.objectContaining({
        code: 'refused',
        message: expect.stringContaining(words),
        at: expect.objectContaining({ file: 'facts.yaml' }),
      }),
    );
  });
});

describe('the canonical text', () => {
  it('is RFC 8785: sorted members, ECMAScript numbers, no white space', () => {
    expect(toCanonicalJson({ b: [1.5, -0, 1e21, null, true], a: '\u20ac\u000f"', '\u00f6': 1, A: {} })).toBe(
      '{"A":{},"a":"\u20ac\\u000f\\"","b":[1.5,0,1e+21,null,true],"\u00f6":1}',
    );
  });

  it('is the same for every order of the same members', async () => {
    await fc.assert(
      fc.property(
        fc.dictionary(fc.string(), fc.jsonValue()),
        (value) => toCanonicalJson(value) === toCanonicalJson(Object.fromEntries(Object.entries(value).reverse())),
      ),
    );
  });

  it.each([
    ['half a surrogate pair', '\ud800'],
    ['a number that JSON has not', Number.NaN],
  ])('rejects %s', (_what, value) => {
    expect(() => toCanonicalJson({ value })).toThrow(expect.objectContaining({ code: 'refused' }));
  });

  it('does not depend on the signatures', () => {
    const report = fullReport();
    expect(bytesToSign(report)).toEqual(
      bytesToSign({ ...report, approval: { ...report.approval, signatures: [], compliance: null } }),
    );
    expect(() => bytesToSign({ blackstart_report: 1 })).toThrow('the approval section is missing');
  });
});
