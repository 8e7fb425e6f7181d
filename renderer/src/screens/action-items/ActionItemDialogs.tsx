/**
 * Dialogs for adding and editing action items. Every change is appended to the audit log with its author, and earlier
 * values are kept.
 */
import { type ReactNode, useState } from 'react';
import {
  ACTION_ITEM_FIELDS,
  ActionItemCorrection,
  NewActionItem,
  type ActionItem,
} from '../../../../electron/contract/after-action.ts';
import { EngineError } from '../../../../electron/contract/errors.ts';
import { ACTION_ITEM_STATUS_LABELS } from '../../../../electron/contract/vocabulary.ts';
import { formatUtcDateTime, capitalize } from '../../../../electron/contract/wording.ts';
import { SelectField, TextArea, TextField } from '../../components/Fields.tsx';
import { FormDialog, useForm } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import {
  needsReasonWithoutRetest,
  toActionItemDraft,
  actionItemProblems,
  EMPTY_ACTION_ITEM_DRAFT,
  changedFields,
  missingInDraft,
  type ActionItemDraft,
} from './action-item-draft.ts';
import { ITEM_FORM, LONG_TEXTS } from './texts.ts';

const SEVERITIES = ['critical', 'high', 'medium', 'low'].map((value) => ({
  value,
  label: capitalize(value),
}));
const STATUSES = Object.entries(ACTION_ITEM_STATUS_LABELS).map(([value, word]) => ({
  value,
  label: value === 'accepted' ? ITEM_FORM.accepted : value === 'in-work' ? ITEM_FORM.inProgress : capitalize(word),
}));

type WhatFieldsProps = { of: ReturnType<typeof useForm<ActionItemDraft>>; first?: boolean; children?: ReactNode };

function WhatFields({ of: { form, field }, first = false, children }: WhatFieldsProps) {
  const problems = actionItemProblems(form);
  return (
    <>
      <TextField label={ITEM_FORM.itemTitle} {...field('title')} autoFocus={first} />
      <div className="factgrid">
        <SelectField label={ITEM_FORM.severity} {...field('severity')} options={SEVERITIES} />
        {children}
        <NameField {...ITEM_FORM.owner} {...field('owner')} />
        <TextField {...ITEM_FORM.dueDate} {...field('due')} problem={problems.due ?? null} />
      </div>
      {(['description', 'root_cause', 'action'] as const).map((name) => (
        <TextArea key={name} label={LONG_TEXTS[name]} rows={2} {...field(name)} problem={problems[name] ?? null} />
      ))}
    </>
  );
}

/** @param of The run that raised the item, or the runbooks that it can be assigned to. */
export function NewActionItemDialog({
  of,
  onClose,
}: {
  of: { run: string } | { runbooks: readonly { id: string; title: string }[] };
  onClose(raised: ActionItem | null): void;
}) {
  const { client } = useEngine();
  const item = useForm(EMPTY_ACTION_ITEM_DRAFT);
  const { form: draft, field } = item;
  const [runbook, setRunbook] = useState('run' in of ? '' : (of.runbooks[0]?.id ?? ''));
  const raise = useAction(async () => {
    const said = ACTION_ITEM_FIELDS.filter(
      (field) => field !== 'status' && field !== 'retest_run' && draft[field].trim() !== '',
    ).map((field) => [field, draft[field].trim()]);
    const read = NewActionItem.safeParse({
      ...Object.fromEntries(said),
      by: draft.by,
      ...('run' in of ? { run: of.run } : { runbook }),
    });
    if (!read.success) throw new EngineError('refused', ITEM_FORM.invalid(read.error.issues[0]?.message ?? ''));
    onClose(await client.call('finding.raise', read.data));
  });
  return (
    <FormDialog
      {...ITEM_FORM.addDialog}
      wide
      onClose={() => onClose(null)}
      id="raise finding"
      missing={missingInDraft(draft, null)}
      submit={raise}
    >
      <p className="t2">{ITEM_FORM.introduction}</p>
      {'runbooks' in of && (
        <SelectField
          label={ITEM_FORM.runbook}
          value={runbook}
          onChange={setRunbook}
          options={of.runbooks.map(({ id, title }) => ({ value: id, label: title }))}
        />
      )}
      <WhatFields first of={item}>
        <NameField {...field('by')} />
      </WhatFields>
    </FormDialog>
  );
}

/** @param runs Runs that can be selected as the retest, latest first. */
export function EditActionItemDialog({
  finding,
  runs,
  onClose,
}: {
  finding: ActionItem;
  runs: readonly { id: string; title: string }[];
  onClose(changed: boolean): void;
}) {
  const { client } = useEngine();
  const item = useForm(() => toActionItemDraft(finding));
  const { form: draft, field } = item;
  const change = useAction(async () => {
    const read = ActionItemCorrection.safeParse({
      id: `${finding.runbook}/${finding.id}`,
      by: draft.by,
      reason: draft.reason,
      set: changedFields(draft, finding),
      ...(needsReasonWithoutRetest(draft, finding) ? { without_retest: draft.without_retest } : {}),
    });
    if (!read.success) throw new EngineError('refused', ITEM_FORM.invalid(read.error.issues[0]?.message ?? ''));
    await client.call('finding.change', read.data);
    onClose(true);
  });
  const book = useQuery('runbook.get', { id: finding.runbook });
  const drills = (book.result?.runbook.front.drills ?? []).map(({ title }) => title);
  const planned = [...new Set([...drills, ...(finding.retest_drill === null ? [] : [finding.retest_drill])])];
  return (
    <FormDialog
      {...ITEM_FORM.changeDialog}
      wide
      onClose={() => onClose(false)}
      id={`change ${finding.runbook} ${finding.id}`}
      missing={missingInDraft(draft, finding)}
      submit={change}
    >
      <div className="factgrid">
        <SelectField label={ITEM_FORM.status} {...field('status')} options={STATUSES} />
        <SelectField
          label={ITEM_FORM.retestedInRun}
          {...field('retest_run')}
          options={[
            ITEM_FORM.noRetest,
            ...runs
              .filter(({ id }) => id !== finding.run)
              .map(({ id, title }) => ({ value: id, label: `${title}, ${id}` })),
          ]}
        />
        <NameField {...field('by')} />
        <SelectField
          label={ITEM_FORM.plannedRetest}
          {...field('retest_drill')}
          options={[ITEM_FORM.nonePlanned, ...planned.map((title) => ({ value: title, label: title }))]}
        />
      </div>
      <TextField label={ITEM_FORM.reasonForChange} {...field('reason')} />
      {needsReasonWithoutRetest(draft, finding) && (
        <TextField {...ITEM_FORM.withoutRetest} {...field('without_retest')} />
      )}
      <WhatFields of={item} />
      <ItemHistory finding={finding} />
    </FormDialog>
  );
}

/** Shows the item's change history, oldest first. */
function ItemHistory({ finding: { history } }: { finding: ActionItem }) {
  if (history.length === 0) return null;
  return (
    <section aria-label={ITEM_FORM.earlierEntries}>
      <h2 className="label">{ITEM_FORM.entries(history.length)}</h2>
      <ol className="said s13">
        {history.map(({ at, by, reason, without_retest, fields }) => (
          <li key={at}>
            <span className="t3 tn">{formatUtcDateTime(at)}</span> <b className="med">{by}</b>
            {reason === null ? '' : `: “${reason}”`}
            <span className="t2 block">
              {ITEM_FORM.change(fields.map(ITEM_FORM.changedField).join('; '), without_retest)}
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}
