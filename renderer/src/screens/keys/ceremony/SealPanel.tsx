/** Records the bag number, the seal state and a photo before the bag is opened. */
import { useState } from 'react';
import type { SealState } from '../../../../../electron/contract/key-register.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { CheckField, RadioField, TextField, memberOf } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { firstMissing, emptyToNull } from '../../../components/FormDialog.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { CeremonyFrame, type StageProps } from './CeremonyFrame.tsx';
import { SkipShare } from './SkipShare.tsx';
import { SEAL, SEALS, holderName } from './texts.ts';

const PHOTO_BYTES = 20 * 1024 * 1024;

export function SealPanel({ ceremony, share, onView, onEnd }: StageProps) {
  const { client } = useEngine();
  const [bag, setBag] = useState('');
  const [seal, setSeal] = useState<SealState | null>(null);
  const [seen, setSeen] = useState<readonly string[]>([]);
  const [photo, setPhoto] = useState<File | null>(null);
  const expected = share.custody?.bag ?? null;
  const needsNumber = seal === 'whole' || seal === 'broken';
  const unseen = ceremony.witnesses_needed > 0 ? ceremony.witnesses.filter(({ id }) => !seen.includes(id)) : [];
  const missing = firstMissing(
    [seal !== null, SEAL.needSeal],
    [!needsNumber || expected === null || bag.trim() !== '', SEAL.needNumber],
    [photo === null || photo.size <= PHOTO_BYTES, SEAL.photoTooLarge],
    [unseen.length <= 0, SEAL.needWitness(unseen[0]?.name ?? '')],
  );
  const open = useAction(async () => {
    if (seal === null) return;
    const bytes = photo === null ? null : new Uint8Array(await photo.arrayBuffer());
    onView(
      await client.call('escrow.ceremony.bag', {
        ceremony: ceremony.id,
        x: share.x,
        bag: emptyToNull(bag),
        seal,
        photo: bytes,
      }),
    );
  });
  const who = holderName(share);
  const other = expected !== null && bag.trim() !== '' && bag.trim() !== expected;
  return (
    <CeremonyFrame
      focused
      title={SEAL.title(who)}
      lead={SEAL.lead}
      error={open.error}
      onEnd={onEnd}
      actions={
        <>
          {!isWholeKeyFormat(ceremony.scheme) && <SkipShare ceremony={ceremony} share={share} onView={onView} />}
          <PrimaryButton
            id={`seal ${ceremony.id} ${share.x}`}
            label={SEAL.openBag}
            missing={missing}
            busy={open.busy}
            onPress={open.run}
          />
        </>
      }
    >
      <div className="form">
        <TextField
          label={SEAL.numberOnBag}
          value={bag}
          onChange={setBag}
          autoFocus
          mono
          problem={other ? SEAL.otherNumber(expected) : null}
        />
        <RadioField legend={SEAL.sealIs} value={seal ?? ''} onChange={setSeal} options={SEALS} inline />
        {ceremony.witnesses_needed > 0 &&
          ceremony.witnesses.map(({ id, name }) => (
            <CheckField key={id} label={SEAL.witnessSaw(name)} {...memberOf(seen, id, setSeen)} />
          ))}
        <div className="row wrap">
          <FileButton picker="photo" accept="image/*" onFiles={([file]) => setPhoto(file)}>
            {SEAL.addPhoto}
          </FileButton>
          <span className="s13 t2">
            {photo === null ? SEAL.photoHint(isWholeKeyFormat(ceremony.scheme)) : photo.name}
          </span>
        </div>
      </div>
    </CeremonyFrame>
  );
}
