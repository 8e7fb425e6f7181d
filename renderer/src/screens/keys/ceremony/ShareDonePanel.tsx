import { capitalize } from '../../../../../electron/contract/wording.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { CeremonyFrame, type StageProps } from './CeremonyFrame.tsx';
import { canDecrypt, nextShare, type CeremonyPosition } from './stages.ts';
import { NEW_BAG, describeShareResult } from './texts.ts';

/** Shown between custodians to summarise the finished share and announce the next one. */
export function ShareDonePanel({
  ceremony,
  share,
  onView,
  onEnd,
  onGo,
}: StageProps & { onGo(place: CeremonyPosition): void }) {
  const { client } = useEngine();
  const prove = useAction(async () => {
    onView(await client.call('escrow.ceremony.prove', { ceremony: ceremony.id }));
    onGo({ kind: 'end' });
  });
  const next = nextShare(ceremony.shares, share.x);
  const nextName = next === null ? '' : `${next.slot}${next.custody === null ? '' : `, ${next.custody.custodian}`}`;
  const enough = canDecrypt(ceremony);
  const left = share.state === 'left-out';
  const { state, title: result } = describeShareResult(
    share.result ?? 'not-entered',
    capitalize(share.slot),
    isWholeKeyFormat(ceremony.scheme),
  );
  const toNext = (): void => {
    if (next !== null) onGo({ kind: 'share', x: next.x });
  };
  const title = share.state === 'verdict' ? result : NEW_BAG.done(left, capitalize(share.slot), share.new_bag ?? '');
  return (
    <CeremonyFrame
      title={title}
      lead={left ? (share.detail ?? '') : NEW_BAG.mayLeave(share.custody)}
      error={prove.error}
      onEnd={onEnd}
      actions={
        enough ? (
          <>
            {next !== null && <Button onPress={toNext}>{NEW_BAG.next(nextName)}</Button>}
            <PrimaryButton
              id={`prove ${ceremony.id} ${ceremony.entered}`}
              label={NEW_BAG.rebuild(prove.busy, ceremony.entered)}
              busy={prove.busy}
              onPress={prove.run}
            />
          </>
        ) : next !== null ? (
          <PrimaryButton id={`next ${ceremony.id} ${next.x}`} label={NEW_BAG.next(nextName)} onPress={toNext} />
        ) : (
          <PrimaryButton
            id={`end ${ceremony.id}`}
            label={NEW_BAG.continueToResult}
            onPress={() => onGo({ kind: 'end' })}
          />
        )
      }
    >
      <p className={`said st c-${state.tone}`}>
        <Glyph shape={state.shape} tone={state.tone} />
        {title === result ? state.word : result}
      </p>
      {ceremony.next !== null && <p>{ceremony.next}</p>}
    </CeremonyFrame>
  );
}
