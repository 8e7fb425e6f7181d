/** Describes a kit before its import, after it, and once it is open. */
import { SIGNER_MATCH, SIGNER_MISMATCH } from '../../../../electron/contract/kit-import.ts';
import type { KitImportPlan, OpenedKit, KitFile, MissingItem } from '../../../../electron/contract/kit.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { TextField, type TextFieldProps } from '../../components/Fields.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { Table } from '../../components/Table.tsx';
import { FACTS, MISSING, shortList } from './texts.ts';

export function ImportPreview({ plan, reason }: { plan: KitImportPlan; reason: Omit<TextFieldProps, 'label'> }) {
  const now = useNow();
  return (
    <>
      <p>{FACTS.preview(plan, now)}</p>
      {plan.in_place !== null && <p className="s13 t2 anywhere">{FACTS.changes(plan.in_place, plan.changes)}</p>}
      {plan.older !== null && (
        <>
          <Notice tone="amber">{plan.older}</Notice>
          <TextField {...FACTS.whyOlder} {...reason} />
        </>
      )}
      <MissingItems lacks={plan.lacks} />
      <RemovedFiles gone={plan.gone} />
    </>
  );
}

export function ImportResult({ kit, overridden }: MethodResult<'kit.import'>) {
  return (
    <>
      <Notice tone={kit.problem === null ? 'green' : 'amber'}>{kit.problem ?? FACTS.imported(kit.sheet)}</Notice>
      {overridden.length > 0 && <Notice tone="amber">{FACTS.overridden(overridden)}</Notice>}
      <MissingItems lacks={kit.lacks} />
      <RemovedFiles gone={kit.gone} />
    </>
  );
}

export function OpenResult({ opened, imported }: { opened: OpenedKit; imported: MethodResult<'kit.import'> | null }) {
  const { kit, overridden = [] } = imported ?? {};
  const warnings = [
    ...(kit?.problem == null ? [] : [kit.problem]),
    ...(opened.is_signer_on_sheets === false ? [SIGNER_MISMATCH] : []),
    ...opened.bad_shares.map(FACTS.unused),
    ...(overridden.length === 0 ? [] : [FACTS.overridden(overridden)]),
  ];
  return (
    <>
      <Notice tone="green">
        {FACTS.opened(opened.number)} {opened.is_signer_on_sheets === true && SIGNER_MATCH} {FACTS.mayLeave}
      </Notice>
      {warnings.map((text) => (
        <Notice key={text} tone="amber">
          {text}
        </Notice>
      ))}
    </>
  );
}

// Lists items that checks require but the kit lacks, and files removed since the previous kit.

function MissingItems({ lacks }: { lacks: readonly MissingItem[] }) {
  const own = lacks.filter(({ other_system }) => other_system !== true);
  if (own.length === 0) return null;
  return (
    <>
      <p>{MISSING.summary(own)}</p>
      <Table columns={MISSING.columns}>
        {own.map(({ kind, what, severity, needed_by }) => (
          <tr key={`${kind} ${what}`}>
            <td className="nw">
              <StatusWord state={MISSING[severity]} />
            </td>
            <td>{kind}</td>
            <td className="mono s12 anywhere">{what}</td>
            <td className="t2">{shortList([...new Set(needed_by.map(({ runbook }) => runbook))])}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}

function RemovedFiles({ gone }: { gone: readonly KitFile[] }) {
  return gone.length === 0 ? null : <p className="s13 anywhere">{MISSING.removed(gone)}</p>;
}
