/** Lists past restore tests, latest first. */
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { formatMoment, restoreTestStatus } from '../restore-test/texts.ts';
import { ListCard } from './ListCard.tsx';
import { RESTORE_TESTS } from './texts.ts';

export function RestoreTests({ shown }: { shown: number }) {
  const list = useQuery('prove.list', {});
  useReloadOnHomeChange(list);
  const proofs = list.result?.proofs ?? [];
  if (proofs.length === 0) return <ErrorMessage error={list.error} />;
  return (
    <ListCard texts={RESTORE_TESTS} items={proofs} shown={shown}>
      {(proof) => (
        <tr key={proof.id}>
          <td>
            <ScreenLink className="med link" to={{ screen: 'proof', id: proof.id }}>
              {proof.copy.name}
            </ScreenLink>
          </td>
          <td>
            <StatusWord state={restoreTestStatus(proof)} />
          </td>
          <td className="t2 anywhere">{proof.summary}</td>
          <td className="num nw t2">{formatMoment(proof.ended_at)}</td>
          <td className="num nw">
            <Button label={RESTORE_TESTS.reportOf(proof.id)} to={{ screen: 'proof', id: proof.id, report: true }}>
              {RESTORE_TESTS.report}
            </Button>
          </td>
        </tr>
      )}
    </ListCard>
  );
}
