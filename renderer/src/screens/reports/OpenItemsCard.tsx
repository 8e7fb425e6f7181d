/** Counts the open action items, and links to their tab. */
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { OPEN_ITEMS } from './texts.ts';

export function OpenItemsCard() {
  const plan = useQuery('finding.plan', {});
  useReloadOnHomeChange(plan);
  if (plan.result === null) return <ErrorMessage error={plan.error} />;
  const { open, overdue } = plan.result;
  return (
    <Card title={OPEN_ITEMS.title}>
      <div className="body row">
        <p className={overdue > 0 ? 'grow tx c-amber' : 'grow t2'}>{OPEN_ITEMS.count(open, overdue)}</p>
        <Button to={{ screen: 'findings' }}>{OPEN_ITEMS.show}</Button>
      </div>
    </Card>
  );
}
