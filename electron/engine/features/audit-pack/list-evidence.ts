/** Lists what happened in a period, whether it passed or failed. Examples are not evidence, and are left out. */
import { describeVerification, judgeVerification } from '../../../contract/judge-verification.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { RecordedTest, AnnualSummary } from '../../../contract/annual-summary.ts';
import { CeremonyBegunEvent, CeremonyEndedEvent } from '../../keys/register/events.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { isInPeriod } from '../annual-summary/report-period.ts';
import { nameSystems } from '../annual-summary/summary-page.ts';
import type { SummarySources } from '../annual-summary/summary-sources.ts';
import { SECTION_OF_TEST, type Evidence } from './evidence.ts';

const NO_RESULT = 'The audit log has no result: the test was interrupted, or its stored result is missing or corrupt.';
const NOT_RUN = 'The nightly run could not start this test.';

/** Returns the evidence, oldest first. */
export function listEvidence(sources: SummarySources, summary: AnnualSummary): Evidence[] {
  const { folder } = sources;
  const proofs = new Map(folder.proofs.list().map((proof) => [proof.id, proof]));
  const tests = summary.tests
    .filter(({ kind, not_counted }) => kind !== 'key' && not_counted !== 'example')
    .map((test) => ({ ...test, system: nameSystems(summary, test.system) }))
    .flatMap((test) =>
      test.run === undefined ? ofTest(test, proofs.get(test.restore_test ?? '')) : ofRun(folder, test, test.run),
    );
  return [...tests, ...incidentsWithoutRun(sources), ...verifications(folder), ...unfinishedCeremonies(folder)]
    .filter(({ at }) => isInPeriod(summary, at))
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

function ofTest(test: RecordedTest, proof: RestoreTest | undefined): Evidence {
  const row = { ...test, section: SECTION_OF_TEST[test.kind] };
  if (test.not_counted === 'entered in a runbook')
    return { ...row, report: { kind: 'none', reason: 'Blackstart did not run this test.' } };
  if (proof === undefined) {
    const { check_entry: entry } = test;
    const reason = test.restore_test === undefined ? NOT_RUN : NO_RESULT;
    const report: Evidence['report'] =
      entry === undefined ? { kind: 'none', reason } : { kind: 'backup-check', test, entry };
    return { ...row, series: `${test.system} ${test.subject}`, report };
  }
  const series = proof.choice.by === 'auditor' ? {} : { series: `${test.system} ${proof.backup.pattern}` };
  return { ...row, ...series, report: { kind: 'restore-test', proof } };
}

/** If entries were recorded after the last signature, the signed revision is listed as well as the current draft. */
function ofRun({ reports, runs }: DataFolderReader, test: RecordedTest, id: string): Evidence[] {
  const { issued } = reports.statusOfRun(id);
  const signers = issued?.signatures.map(({ name }) => name) ?? [];
  const row = { ...test, section: SECTION_OF_TEST[test.kind], report: { kind: 'run', id } } as const;
  if (issued === null || signers.length === 0) {
    const series = runs.view(id).mode === 'rehearsal' ? { series: `rehearsal ${test.subject}` } : {};
    return [{ ...row, ...series, signers }];
  }
  if (issued.current) return [{ ...row, signers }];
  const revision = issued.number;
  return [
    { ...row, title: `${test.title} (revision ${revision})`, signers, report: { ...row.report, revision } },
    { ...row, title: `${test.title} (with later entries)`, signers: [] },
  ];
}

function incidentsWithoutRun({ folder, exampleIds }: SummarySources): Evidence[] {
  return folder.incidents
    .list()
    .filter(
      ({ report_run, members }) => report_run === undefined && !members.some((one) => exampleIds.has(one.runbook)),
    )
    .map(({ id, title, mode, opened, members }) => ({
      section: 'recoveries',
      at: opened.at,
      system: members.map(({ system }) => system).join(', '),
      title: `${mode === 'live' ? 'Incident' : 'Incident rehearsal'}: ${title}`,
      result: 'inconclusive',
      detail: 'No recovery was started.',
      not_counted: null,
      report: { kind: 'incident', id },
    }));
}

function verifications(folder: DataFolderReader): Evidence[] {
  const { history } = folder.escrow().view;
  const ceremonies = new Set(
    [...folder.journal.events({ types: ['escrow.ceremony'] })].map(({ data }) => CeremonyBegunEvent.parse(data).id),
  );
  return history.toReversed().map((row): Evidence => {
    const { id, at, key, version, signatures } = row;
    const result = judgeVerification(row);
    // Its row says all that its report would. A failure or a signature deserves the full record.
    const isReadBack = row.level === 'L1' && result === 'passed' && signatures.length === 0 && !ceremonies.has(id);
    const isSignable = signatures.length > 0 || ceremonies.has(id);
    return {
      section: 'keys',
      at,
      system: key,
      title: isReadBack
        ? `Read-back of one share (verification ${id})`
        : `Verification of key ${key}, version ${version}`,
      result,
      detail: describeVerification(row),
      not_counted: null,
      report: isReadBack ? { kind: 'read-back' } : { kind: 'verification', id },
      ...(isSignable ? { signers: signatures.filter(({ holds }) => holds).map(({ name }) => name) } : {}),
    };
  });
}

/** A ceremony that finished or found a fault has a verification record. The others would otherwise leave no trace in the pack. */
function unfinishedCeremonies(folder: DataFolderReader): Evidence[] {
  const { journal } = folder;
  const recorded = new Set(folder.escrow().view.history.map(({ id }) => id));
  const ends = [...journal.events({ types: ['escrow.ceremony-ended'] })].map(({ data }) =>
    CeremonyEndedEvent.parse(data),
  );
  return [...journal.events({ types: ['escrow.ceremony'] })].flatMap(({ data, wall }): Evidence[] => {
    const { id, key } = CeremonyBegunEvent.parse(data);
    const end = ends.find((one) => one.id === id);
    if (recorded.has(id)) return [];
    return [
      {
        section: 'keys',
        at: wall,
        system: key,
        title: `Ceremony for key ${key}`,
        result: 'inconclusive',
        detail: end === undefined ? 'The ceremony has not ended.' : `The ceremony was ${end.how}. ${end.reason}`.trim(),
        not_counted: null,
        report: { kind: 'none', reason: 'It ended without a result, so it has no record.' },
      },
    ];
  });
}
