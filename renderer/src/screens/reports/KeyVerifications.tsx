/** Lists the key ceremonies and verifications of all keys, latest first. */
import { useState } from 'react';
import { describeVerification, judgeVerification } from '../../../../electron/contract/escrow-register.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery } from '../../engine-context.ts';
import { VerificationReportDialog } from '../escrow/dialogs/SheetDialog.tsx';
import { HISTORY, PURPOSE_LABELS } from '../escrow/texts.ts';
import { formatMoment } from '../prove/texts.ts';
import { ListCard } from './ListCard.tsx';
import { KEY_VERIFICATIONS } from './texts.ts';

export function KeyVerifications({ shown }: { shown: number }) {
  const escrow = useQuery('escrow.view', {});
  const [open, setOpen] = useState<string | null>(null);
  return (
    <>
      <ErrorMessage error={escrow.error} />
      <ListCard texts={KEY_VERIFICATIONS} items={escrow.result?.history ?? []} shown={shown}>
        {({ id, key, version, purpose, at, ...outcome }) => (
          <tr key={id}>
            <td>
              <span className="med">{key}</span>
              <div className="t3 s12">{KEY_VERIFICATIONS.about(PURPOSE_LABELS[purpose], version)}</div>
            </td>
            <td>
              <StatusWord state={HISTORY[judgeVerification(outcome)]} />
            </td>
            <td className="t2 anywhere">{describeVerification(outcome)}</td>
            <td className="num nw t2">{formatMoment(at)}</td>
            <td className="num nw">
              <Button label={KEY_VERIFICATIONS.recordOf(key, id)} onPress={() => setOpen(id)}>
                {KEY_VERIFICATIONS.record}
              </Button>
            </td>
          </tr>
        )}
      </ListCard>
      {open !== null && <VerificationReportDialog id={open} onClose={() => setOpen(null)} />}
    </>
  );
}
