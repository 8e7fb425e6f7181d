/** "Complete the report": what only a person knows. It stands in the report as said by them, apart from what was measured. */
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { SelectField, TextArea, TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing, useForm } from '../../components/FormDialog.tsx';
import { usePeopleNames } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { factsDraftProblems, EMPTY_FACTS_DRAFT, toReportFacts, type FactsDraft } from './facts-draft.ts';
import { COMPLETE, NO_CHANGE } from './texts.ts';

const choices = (values: readonly string[]): { value: string; label: string }[] => [
  NO_CHANGE,
  ...values.map((value) => ({ value, label: capitalize(value) })),
];

export function CompleteReportDialog({ status, onClose }: { status: ReportStatus; onClose(done: boolean): void }) {
  const now = useNow();
  const { form: draft, field } = useForm(EMPTY_FACTS_DRAFT);
  const facts = toReportFacts(draft, now);
  const problems = factsDraftProblems(draft, now);
  const params = {
    run: status.run,
    by: draft.by,
    facts,
    ...(draft.reason.trim() === '' ? {} : { reason: draft.reason }),
  };
  const complete = useCall('report.complete', params, () => onClose(true));
  const missing = firstMissing(
    [draft.by, FORM.needName],
    [Object.keys(problems).length <= 0, COMPLETE.correctMarkedField],
    [Object.keys(facts).length !== 0, COMPLETE.needField],
  );
  const text = (name: keyof FactsDraft, label: string, more: { hint?: string; suggestions?: string[] } = {}) => (
    <TextField label={label} {...field(name)} problem={problems[name] ?? null} {...more} />
  );
  const area = (name: keyof FactsDraft, label: string, hint: string) => (
    <TextArea label={label} hint={hint} rows={2} {...field(name)} problem={problems[name] ?? null} />
  );
  const names = usePeopleNames(status.run);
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
      <div className="factgrid">
        {text('by', COMPLETE.yourName, { suggestions: names })}
        {text('reason', COMPLETE.reasonForCorrection, COMPLETE.correctionHint)}
        <SelectField
          label={COMPLETE.trigger}
          {...field('trigger')}
          options={choices(['incident', 'scheduled', 'change'])}
        />
        <SelectField
          label={COMPLETE.severity}
          {...field('severity')}
          options={choices(['critical', 'high', 'medium', 'low'])}
        />
        {text('declared_by', COMPLETE.declaredBy)}
        {text('criterion_met', COMPLETE.criterion)}
        {text('deactivated_by', COMPLETE.deactivatedBy)}
        {text('deactivated_at', COMPLETE.deactivatedAtUtc)}
        {text('witness', COMPLETE.witness, COMPLETE.witnessHint)}
        {text('organisation', COMPLETE.theirOrganisation)}
        {text('authority', COMPLETE.regulator)}
        {text('regulator_at', COMPLETE.notifiedAtUtc)}
        {text('reviewer', COMPLETE.reviewer)}
        {text('retention', COMPLETE.keepReportFor)}
        {text('next_due', COMPLETE.nextTestDue)}
      </div>
      {area('third_parties', COMPLETE.thirdParties, COMPLETE.onePerLine)}
      {area('data_classes', COMPLETE.dataClasses, COMPLETE.onePerLine)}
      {area('assumptions', COMPLETE.assumptions, COMPLETE.onePerLine)}
      {area('exclusions', COMPLETE.outOfScope, COMPLETE.outOfScopeHint)}
    </FormDialog>
  );
}
