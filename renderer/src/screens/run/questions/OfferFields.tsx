/** The choices that a rebuild offers beside a confirmation. */
import type { RebuildOffer } from '../../../../../electron/contract/rebuild-offers.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { CheckField } from '../../../components/Fields.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import type { RunSession } from '../use-run.ts';

function OfferField({ run, offer }: { run: RunSession; offer: RebuildOffer }) {
  const { client } = useEngine();
  const change = useAction(async () => {
    if (run.view?.resumable === true && !(await run.resume())) return;
    await client.call('run.command', { run: offer.run, command: offer.toggle });
  });
  return (
    <>
      <CheckField label={offer.label} value={offer.isTaken} onChange={() => void change.run()} />
      <ErrorMessage error={change.error} />
    </>
  );
}

export function OfferFields({ run, offers }: { run: RunSession; offers: readonly RebuildOffer[] }) {
  return offers.map((offer) => <OfferField key={`${offer.run} ${offer.key}`} run={run} offer={offer} />);
}
