/**
 * Collects audit details that only the user can supply. The report attributes them to the user and keeps them separate
 * from measurements.
 */
import { Fragment, type ReactNode } from 'react';
import { RecoveryTrigger, type ReportFactName, Severity } from '../../../../electron/contract/report-facts.ts';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { SelectField, TextArea, TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing, useForm } from '../../components/FormDialog.tsx';
import { readTimeField } from '../../components/time-field.ts';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { factsDraftProblems, EMPTY_FACTS_DRAFT, splitFacts, toReportFacts, type FactsDraft } from './facts-draft.ts';
import { COMPLETE, NO_CHANGE } from './texts.ts';

const choices = (values: readonly string[]): { value: string; label: string }[] => [
  NO_CHANGE,
  ...values.map((value) => ({ value, label: capitalize(value) })),
];

/** Returns the input for each detail. Details without an input can only be set from the command line. */
function factFields(
  field: (name: keyof FactsDraft) => { value: string; onChange(value: string): void },
  problems: ReturnType<typeof factsDraftProblems>,
): Partial<Record<ReportFactName, ReactNode>> {
  const text = (name: keyof FactsDraft, label: string, more: { hint?: string } = {}) => (
    <TextField label={label} {...field(name)} {...more} problem={problems[name] ?? null} />
  );
  const time = (name: keyof FactsDraft, label: string) =>
    text(name, label, readTimeField(field(name).value, Date.now()).notes);
  const area = (name: keyof FactsDraft, label: string, hint: string) => (
    <TextArea label={label} hint={hint} rows={2} {...field(name)} problem={problems[name] ?? null} />
  );
  return {
    trigger: <SelectField label={COMPLETE.trigger} {...field('trigger')} options={choices(RecoveryTrigger.options)} />,
    severity: <SelectField label={COMPLETE.severity} {...field('severity')} options={choices(Severity.options)} />,
    declared_by: text('declared_by', COMPLETE.declaredBy),
    criterion_met: text('criterion_met', COMPLETE.criterion),
    deactivated_by: text('deactivated_by', COMPLETE.deactivatedBy),
    deactivated_at: time('deactivated_at', COMPLETE.deactivatedAtUtc),
    people: (
      <>
        {text('witness', COMPLETE.witness, COMPLETE.witnessHint)}
        {text('organisation', COMPLETE.theirOrganisation)}
      </>
    ),
    regulator: (
      <>
        {text('authority', COMPLETE.regulator)}
        {time('regulator_at', COMPLETE.notifiedAtUtc)}
      </>
    ),
    reviewer: text('reviewer', COMPLETE.reviewer),
    retention: text('retention', COMPLETE.keepReportFor),
    next_due: text('next_due', COMPLETE.nextTestDue),
    third_parties: area('third_parties', COMPLETE.thirdParties, COMPLETE.onePerLine),
    data_classes: area('data_classes', COMPLETE.dataClasses, COMPLETE.onePerLine),
    assumptions: area('assumptions', COMPLETE.assumptions, COMPLETE.onePerLine),
    exclusions: area('exclusions', COMPLETE.outOfScope, COMPLETE.outOfScopeHint),
  };
}

/**
 * Details that apply to a tabletop exercise, which has no disaster declaration, stand-down or regulator notification.
 */
const TABLETOP_FACTS: ReportFactName[] = [
  'people',
  'reviewer',
  'retention',
  'next_due',
  'third_parties',
  'assumptions',
];

export function CompleteReportDialog({
  status,
  isTabletop,
  onClose,
}: {
  status: ReportStatus;
  isTabletop: boolean;
  onClose(done: boolean): void;
}) {
  const now = useNow();
  const [by, setBy] = useYourName();
  const { form: draft, field } = useForm(EMPTY_FACTS_DRAFT);
  const facts = toReportFacts(draft, now);
  const problems = factsDraftProblems(draft, now);
  const params = {
    run: status.run,
    by,
    facts,
    ...(draft.reason.trim() === '' ? {} : { reason: draft.reason }),
  };
  const complete = useCall('report.complete', params, () => onClose(true));
  const missing = firstMissing(
    [by, FORM.needName],
    [Object.keys(problems).length <= 0, COMPLETE.correctMarkedField],
    [Object.keys(facts).length !== 0, COMPLETE.needField],
  );
  const { lacking, others } = splitFacts(status.open);
  const fields = factFields(field, problems);
  const drawn = (names: ReportFactName[]) => names.map((name) => <Fragment key={name}>{fields[name]}</Fragment>);
  return (
    <FormDialog
      {...COMPLETE.dialog}
      wide
      onClose={() => onClose(false)}
      id={`complete ${status.run}`}
      missing={missing}
      submit={complete}
    >
      <p>{COMPLETE.introduction(status.issued === null)}</p>
      <NameField run={status.run} value={by} onChange={setBy} />
      {lacking.length > 0 && (
        <>
          <h3 className="s16">{COMPLETE.lacking(lacking.length)}</h3>
          <div className="factgrid">{drawn(lacking)}</div>
        </>
      )}
      <details className="folded" open={lacking.length === 0}>
        <summary>{COMPLETE.others}</summary>
        <div className="factgrid folded-facts">
          {drawn(isTabletop ? TABLETOP_FACTS : others)}
          <TextField label={COMPLETE.reasonForCorrection} {...COMPLETE.correctionHint} {...field('reason')} />
        </div>
      </details>
    </FormDialog>
  );
}
