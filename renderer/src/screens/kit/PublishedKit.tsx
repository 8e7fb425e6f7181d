/** The kit of the nightly server: its origin and age, and the review of its changes. */
import { useEffect, useEffectEvent, useState } from 'react';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import {
  describeFetchedKit,
  describeUnreviewed,
  type NightlyServerStatus,
  USES_OWN_COPY,
} from '../../../../electron/contract/nightly-server.ts';
import { Button } from '../../components/Buttons.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useCall, useEngine, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { PUBLISHED } from './published-texts.ts';
import './published-kit.css';

interface PublishedKitProps {
  status: NightlyServerStatus;
  fetching: { isBusy: boolean; error: ErrorEnvelope | null; refused: readonly string[]; again(): unknown };
  onAccepted?(): void;
}

export function PublishedKit({ status, fetching, onAccepted }: PublishedKitProps) {
  const now = useNow();
  const [isReviewing, setReviewing] = useState(false);
  const { isBusy, error, refused, again } = fetching;
  const isUnreviewed = status.unreviewed.length > 0;
  const problems = [
    ...refused,
    ...(error === null ? [] : [error.message, USES_OWN_COPY]),
    ...(isUnreviewed ? [describeUnreviewed(status)] : []),
  ];
  const close = (): void => {
    setReviewing(false);
    onAccepted?.();
  };
  const buttons = (
    <>
      {isUnreviewed && <Button onPress={() => setReviewing(true)}>{PUBLISHED.review}</Button>}
      <Button onPress={again}>{PUBLISHED.fetch}</Button>
    </>
  );
  return (
    <Notice tone={problems.length > 0 ? 'amber' : 'grey'} action={buttons}>
      <span role="status">
        {isBusy ? PUBLISHED.fetching : [describeFetchedKit(status, now), ...problems].join(' ')}
      </span>
      {isReviewing && <ReviewDialog onClose={close} />}
    </Notice>
  );
}

/** On the start page, a kit is only fetched on request. */
export function PublishedKitOnRequest({ status }: Pick<PublishedKitProps, 'status'>) {
  const { client } = useEngine();
  const [refused, setRefused] = useState<string[]>([]);
  const { run, busy, error } = useAction(async () => {
    setRefused((await client.call('kit.fetch', {})).refused);
  });
  return <PublishedKit status={status} fetching={{ isBusy: busy, error, refused, again: run }} />;
}

/** Fetches the kit at once, and again if `before` changes. Null parameters fetch nothing. */
export function useFetchedKit(
  params: { before: string | undefined } | null,
  onNew: () => void,
): PublishedKitProps['fetching'] {
  const { result, error, reload } = useQuery('kit.fetch', params);
  const announce = useEffectEvent(onNew);
  useEffect(() => {
    if (result?.is_new === true) announce();
  }, [result]);
  return {
    isBusy: params !== null && (result ?? error) === null,
    error,
    refused: result?.refused ?? [],
    again: reload,
  };
}

function ReviewDialog({ onClose }: { onClose(): void }) {
  const { result, error } = useQuery('kit.review', {});
  const [by, setBy] = useYourName();
  const accept = useCall('kit.accept', { digest: result?.digest ?? '', by }, onClose);
  const isAcceptable = result?.differences.every((one) => one.is_refused !== true) === true;
  const missing = firstMissing(
    [result !== null, PUBLISHED.loading],
    [isAcceptable, PUBLISHED.refused],
    [by, PUBLISHED.needsName],
  );
  return (
    <FormDialog
      wide
      title={PUBLISHED.title}
      id="accept kit"
      label={PUBLISHED.accept}
      missing={missing}
      submit={accept}
      error={error}
      onClose={onClose}
    >
      <p className="t2">{PUBLISHED.warning}</p>
      {result?.differences.map(({ name, systems, detail }) => (
        <section key={`${systems.join()} ${name}`} aria-label={name}>
          <h2 className="label">{name}</h2>
          <pre className="kit-difference">{detail}</pre>
        </section>
      ))}
      <NameField value={by} onChange={setBy} />
    </FormDialog>
  );
}
