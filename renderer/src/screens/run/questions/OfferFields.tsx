/** The choices that a rebuild offers beside a confirmation. */
import type { RebuildOffer } from '../../../../../electron/contract/rebuild-offers.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { CheckField } from '../../../components/Fields.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';

function OfferField({ offer: { run, label, isTaken, toggle } }: { offer: RebuildOffer }) {
  const { client } = useEngine();
  const change = useAction(async () => {
    await client.call('run.command', { run, command: toggle });
  });
  return (
    <>
      <CheckField label={label} value={isTaken} onChange={() => void change.run()} />
      <ErrorMessage error={change.error} />
    </>
  );
}

export function OfferFields({ offers }: { offers: readonly RebuildOffer[] }) {
  return offers.map((offer) => <OfferField key={offer.run} offer={offer} />);
}
