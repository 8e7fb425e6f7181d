/** Offers to let the target fetch the backups that qualify, and says what access that gives it. */
import { CheckField } from '../../components/Fields.tsx';
import type { DraftProps } from './start-draft.ts';
import { FETCH } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

export function FetchOnTarget({ plan, draft, onChange }: DraftProps & { plan: PreparedPlan }) {
  const { fetchAccess } = plan;
  if (fetchAccess.length === 0) return null;
  return (
    <>
      <CheckField
        label={FETCH.label}
        value={draft.fetchOnTarget}
        onChange={(fetchOnTarget) => onChange({ fetchOnTarget })}
      />
      <p className="s13 t2">{[...fetchAccess.map((access) => FETCH.access[access]), FETCH.rest].join(' ')}</p>
    </>
  );
}
