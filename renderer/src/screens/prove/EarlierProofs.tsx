import { useState } from 'react';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery, useReloadOnNews } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { EARLIER, formatMoment, proofStatus } from './texts.ts';

const PAGE = 20;

export function EarlierProofs() {
  const [limit, setLimit] = useState(PAGE);
  const list = useQuery('prove.list', {});
  useReloadOnNews(list);
  const proofs = list.result?.proofs ?? [];
  if (proofs.length === 0) return <ErrorMessage error={list.error} />;
  return (
    <Card title={EARLIER.title}>
      <Table columns={EARLIER.columns}>
        {proofs.slice(0, limit).map((proof) => (
          <tr key={proof.id}>
            <td>
              <ScreenLink className="med link" to={{ screen: 'proof', id: proof.id }}>
                {escapeInvisible(proof.copy.name)}
              </ScreenLink>
            </td>
            <td>
              <StatusWord state={proofStatus(proof)} />
            </td>
            <td className="t2 anywhere">{escapeInvisible(proof.summary)}</td>
            <td className="num nw t2">{formatMoment(proof.ended_at)}</td>
          </tr>
        ))}
      </Table>
      {proofs.length > limit && (
        <p className="card-foot">
          <Button onPress={() => setLimit(limit + PAGE)}>{EARLIER.more}</Button>
        </p>
      )}
    </Card>
  );
}
