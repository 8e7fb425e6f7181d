/** The list of a system's health checks in its settings, with the actions of each. */
import { use, useState } from 'react';
import type { CheckEdit, CheckListing } from '../../../../../../electron/contract/check-edits.ts';
import { ORIGIN_LABELS, summariseHealth, worstRowsFirst } from '../../../../../../electron/contract/health-results.ts';
import { HEALTH_TEXTS, isOpenRow } from '../../../../../../electron/contract/health-table.ts';
import type { SystemRow } from '../../../../../../electron/contract/home.ts';
import type { SystemSettings } from '../../../../../../electron/contract/system-settings.ts';
import { Button } from '../../../../components/Buttons.tsx';
import { Flag } from '../../../../components/StatusLabels.tsx';
import { Table } from '../../../../components/Table.tsx';
import { ResultWord } from '../../../health/HealthTable.tsx';
import { type EditProps, SettingDialog } from '../SettingDialog.tsx';
import { EditContext, type Form, SettingRow } from '../SettingRow.tsx';
import { CHECKS, EDIT, ROWS, VALUES } from '../texts.ts';
import { CheckForm } from './CheckForm.tsx';

const MAX_EXPLAINED = 3;

interface Props {
  row: SystemRow;
  /** All of the user's own systems. */
  systems: readonly SystemRow[];
  settings: SystemSettings;
}

interface ConfirmProps extends EditProps {
  texts: { title: string; help: string };
  change: Omit<CheckEdit, 'systems'>;
  check?: CheckListing;
}

/** A script's secret is in the credential store. */
function ConfirmForm({ texts: { title, help }, change, check, ...dialog }: ConfirmProps) {
  const [, ...others] = dialog.systems;
  const toEdit = (): CheckEdit => ({ systems: [...dialog.systems], ...change });
  return (
    <SettingDialog {...dialog} title={title} label={title} toEdit={toEdit}>
      {check !== undefined && <p className="med anywhere">{check.title}</p>}
      <p className="t2">
        {help} {others.length > 0 && CHECKS.alsoFor(others)}
      </p>
    </SettingDialog>
  );
}

function Production({ check: { position, is_safe: isSafe, production } }: { check: CheckListing }) {
  if (position === 'direct') return <span className="t3">–</span>;
  if (!isSafe) return <span className="t3">{CHECKS.notSafe}</span>;
  const summary = summariseHealth(production);
  const [worst] = worstRowsFirst(production);
  // A script can skip some of its own results.
  const result = worst?.result === 'skipped' && summary.passed > 0 ? 'passed' : worst?.result;
  return (
    <ResultWord result={result}>
      {production.length > 1 ? CHECKS.failedOf(summary, production.length) : undefined}
    </ResultWord>
  );
}

function listNotes(check: CheckListing): string[] {
  const { title, description, expected_text: text, position, origin, systems, programs, production } = check;
  const facts = [
    text !== undefined && CHECKS.expects(text),
    position === 'direct' && CHECKS.direct,
    systems.length > 0 && CHECKS.shared(systems),
    origin === 'script' && programs.length > 0 && CHECKS.programs(programs),
  ];
  const open = worstRowsFirst(production).filter(isOpenRow).slice(0, MAX_EXPLAINED);
  const faults = open.map(({ name, detail }) => (name === title ? detail : [name, detail].filter(Boolean).join(': ')));
  return [description ?? '', facts.filter(Boolean).join(' '), ...faults].filter(Boolean);
}

function CheckRow({ check, ...props }: Props & { check: CheckListing }) {
  const { row, systems, settings } = props;
  const editing = use(EditContext);
  const [open, setOpen] = useState<string | null>(null);
  const { title, position, is_safe: isSafe } = check;
  const isMain = check === settings.checks.find((one) => one.position === 'direct');
  const confirm =
    (texts: ConfirmProps['texts'], change: ConfirmProps['change']): Form =>
    (dialog) => <ConfirmForm {...dialog} texts={texts} change={change} check={check} />;
  const edit: Form = (dialog) => <CheckForm {...dialog} row={row} settings={settings} others={[]} edited={check} />;
  const mark = isSafe ? CHECKS.unsafe : CHECKS.safe;
  const forms: Record<string, Form> = {
    ...(position === 'direct' && { [EDIT.edit]: edit }),
    ...(position === 'client' && { [mark.button]: confirm(mark, { safe: { [title]: !isSafe } }) }),
    [CHECKS.remove.button]: confirm(CHECKS.remove, { remove: [title] }),
  };
  const sharing = check.systems.filter((other) => systems.some(({ system }) => system === other));
  const onClose = (): void => setOpen(null);
  const onSaved: EditProps['onSaved'] = (saved) => {
    onClose();
    editing?.onSaved(saved);
  };
  return (
    <tr>
      <td>
        {title}
        {listNotes(check).map((note, index) => (
          <p key={index} className="s12 t2">
            {note}
          </p>
        ))}
        {isMain && settings.is_check_unverified && <Flag tone="amber">{VALUES.unverified}</Flag>}
      </td>
      <td className="t2 nw">{ORIGIN_LABELS[check.origin]}</td>
      <td className="nw">
        <Production check={check} />
      </td>
      <td>
        {editing !== null && (
          <div className="row end">
            {Object.keys(forms).map((label, index) => (
              <Button key={index} look="quiet" label={EDIT.buttonOf(label, title)} onPress={() => setOpen(label)}>
                {label}
              </Button>
            ))}
            {forms[open ?? '']?.({ title: CHECKS.editTitle, systems: [row.system, ...sharing], onSaved, onClose })}
          </div>
        )}
      </td>
    </tr>
  );
}

export function ChecksRow(props: Props) {
  const { row, systems, settings } = props;
  const { checks, uncovered, has_baseline: isCompared } = settings;
  const others = systems.flatMap(({ system, source }) => (system === row.system || source === null ? [] : system));
  const propose: Form = (dialog) => <ConfirmForm {...dialog} texts={CHECKS.propose} change={{ propose: true }} />;
  const add: Form = (dialog) => (
    <CheckForm {...dialog} title={CHECKS.addTitle} row={row} settings={settings} others={others} />
  );
  const hasScript = checks.some(({ origin }) => origin === 'script');
  const lines = [
    checks.length > 0 ? CHECKS.count(checks.length) : isCompared ? VALUES.compared : EDIT.none,
    uncovered.length > 0 && <span className="t2">{CHECKS.uncovered(uncovered, hasScript)}</span>,
  ];
  const { check: name, origin, production } = HEALTH_TEXTS;
  return (
    <SettingRow
      name={ROWS.checks}
      lines={lines}
      forms={{ ...(row.source === 'server' && { [CHECKS.propose.button]: propose }), [CHECKS.add]: add }}
    >
      {checks.length > 0 && (
        <Table className="check-list" columns={[name, origin, production, { hidden: CHECKS.actions }]}>
          {checks.map((check) => (
            <CheckRow key={check.title} {...props} check={check} />
          ))}
        </Table>
      )}
    </SettingRow>
  );
}
