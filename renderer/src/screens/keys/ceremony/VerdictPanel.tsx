import { capitalize } from '../../../../../electron/contract/wording.ts';
import type { CeremonyShare } from '../../../../../electron/contract/key-register.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { CeremonyFrame, BigVerdict, Facts, type StageProps } from './CeremonyFrame.tsx';
import { SkipShare } from './SkipShare.tsx';
import { RestoreTester } from './Evidence.tsx';
import { VERDICT, describeShareResult, verdictOfUnopened } from './texts.ts';
import { withoutRepeats } from '../../../../../electron/contract/tried-backups.ts';

const good = ({ result }: CeremonyShare): boolean => result === 'match';

/** Shows the result for one custodian, large enough to read from across the room. */
export function VerdictPanel({
  ceremony,
  share,
  onView,
  onEnd,
  onAgain,
  onSeal,
}: StageProps & { onAgain(): void; onSeal(): void }) {
  const name = capitalize(share.slot);
  const whole = isWholeKeyFormat(ceremony.scheme);
  const { state, title, detail } = describeShareResult(share.result ?? 'not-entered', name, whole);
  const unopened = whole && good(share) && ceremony.goal === 'L4' ? verdictOfUnopened(ceremony.proofs) : null;
  const proven = !good(share)
    ? VERDICT.nothing
    : !whole
      ? VERDICT.shareUnchanged
      : ceremony.proofs.length > 0 && unopened === null
        ? VERDICT.opensBackups(withoutRepeats(ceremony.proofs).length)
        : VERDICT.enrolledKey;
  const cause = good(share) ? '' : (share.detail ?? '');
  return (
    <CeremonyFrame
      title={<BigVerdict state={unopened?.state ?? state}>{unopened?.title ?? title}</BigVerdict>}
      error={null}
      onEnd={onEnd}
      actions={
        good(share) ? (
          <PrimaryButton
            id={`seal again ${ceremony.id} ${share.x} ${share.tries}`}
            label={VERDICT.seal}
            onPress={onSeal}
          />
        ) : (
          <>
            {!whole && <SkipShare ceremony={ceremony} share={share} onView={onView} />}
            <Button onPress={onSeal}>{VERDICT.accept(ceremony.uses_bags)}</Button>
            <PrimaryButton
              id={`again ${ceremony.id} ${share.x} ${share.tries}`}
              label={VERDICT.enterItAgain}
              onPress={onAgain}
            />
          </>
        )
      }
    >
      <p className="said">
        {share.custody !== null && <b className="med">{share.custody.custodian}. </b>}
        {detail ?? cause}
      </p>
      {detail !== null && cause !== '' && <p className="s13 t2">{cause}</p>}
      {whole && <RestoreTester ceremony={ceremony} />}
      <Facts
        facts={{ [VERDICT.result]: state.word, [VERDICT.proven]: proven, [VERDICT.attempts]: String(share.tries) }}
      />
    </CeremonyFrame>
  );
}
