/** The backup picker and the list of past restore tests. */
import { useState } from 'react';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { PrimaryButton, Button, ScreenLink } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { ActivityLine } from './ActivityLine.tsx';
import { ChosenBackup } from './ChosenBackup.tsx';
import { DropZone, useDroppedOrPastedBackup } from './DropZone.tsx';
import { CHOOSE, EARLIER, formatMoment, proofStatus } from './texts.ts';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';

const PAGE = 20;

function EarlierProofs() {
  const [limit, setLimit] = useState(PAGE);
  const list = useQuery('prove.list', {});
  useReloadOnHomeChange(list);
  const proofs = list.result?.proofs ?? [];
  if (proofs.length === 0) return <ErrorMessage error={list.error} />;
  return (
    <Card title={EARLIER.title}>
      <Table columns={EARLIER.columns}>
        {proofs.slice(0, limit).map((proof) => (
          <tr key={proof.id}>
            <td>
              <ScreenLink className="med link" to={{ screen: 'proof', id: proof.id }}>
                {proof.copy.name}
              </ScreenLink>
            </td>
            <td>
              <StatusWord state={proofStatus(proof)} />
            </td>
            <td className="t2 anywhere">{proof.summary}</td>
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

function ChooseBackup() {
  const [address, setAddress] = useState('');
  useDroppedOrPastedBackup();
  return (
    <Page className="prove">
      <PageHead title={CHOOSE.title} detail={CHOOSE.detail} />
      <ActivityLine />
      <DropZone />
      <div className="field-row">
        <TextField mono label={CHOOSE.address} placeholder={CHOOSE.example} value={address} onChange={setAddress} />
        <PrimaryButton
          id="open backup"
          label={CHOOSE.open}
          busy={address.trim() === ''}
          to={{ screen: 'prove', at: [address] }}
        />
      </div>
      <EarlierProofs />
    </Page>
  );
}

export function ProveScreen({ route }: ScreenProps<'prove'>) {
  const [at, ...others] = route.at ?? [];
  return at === undefined ? <ChooseBackup /> : <ChosenBackup first={{ ...route.source, at }} others={others} />;
}
