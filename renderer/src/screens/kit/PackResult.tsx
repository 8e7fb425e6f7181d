/** Says what a new kit contains, what it lacks, and which fingerprint identifies it. */
import { IMAGES_NOT_ENCRYPTED, type PackedKit } from '../../../../electron/contract/kit.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Fingerprint } from './Fingerprint.tsx';
import { KeySharesButton } from './KeySharesButton.tsx';
import { FocusedStatus } from './KitProgress.tsx';
import { describeKitKey, FINGERPRINT, KIT, PACKED } from './texts.ts';

function Contents({ packed: { systems, people, program, opened_by, kept_at } }: { packed: PackedKit }) {
  return (
    <dl className="kv plan">
      <dt>{KIT.systems}</dt>
      <dd>
        {systems.length === 0 ? PACKED.none : systems.map((one) => <div key={one.system}>{PACKED.system(one)}</div>)}
      </dd>
      <dt>{PACKED.people}</dt>
      <dd>{people.join(', ') || PACKED.none}</dd>
      <dt>{PACKED.program}</dt>
      <dd>{program === null ? PACKED.noProgram : PACKED.installs(program.script)}</dd>
      {opened_by !== null && (
        <>
          <dt>{KIT.openedBy}</dt>
          <dd>{describeKitKey(opened_by)}</dd>
        </>
      )}
      <dt>{KIT.keptAt}</dt>
      <dd>{kept_at ?? KIT.notRecorded}</dd>
    </dl>
  );
}

function Gaps({ gaps, hasKey }: Pick<PackedKit, 'gaps'> & { hasKey: boolean }) {
  if (gaps.length === 0) return null;
  return (
    <section className="lacks">
      <h2 className="s13 semi">{PACKED.gaps}</h2>
      {gaps.map(({ kind, text, command }) => (
        <Notice key={text} tone="amber">
          <div className="row">
            <span className="grow anywhere">
              {text} {kind !== 'key-shares' && command !== null && <code>{PACKED.command(command)}</code>}
            </span>
            {kind === 'key-shares' && <KeySharesButton hasKey={hasKey} />}
          </div>
        </Notice>
      ))}
    </section>
  );
}

interface PackResultProps {
  packed: PackedKit;
  fingerprint: string;
  hasKey: boolean;
  onClose(): void;
}

export function PackResult({ packed, fingerprint, hasKey, onClose }: PackResultProps) {
  const { kit, gaps } = packed;
  return (
    <DialogBox
      wide
      title={kit === null ? PACKED.unsignedTitle : PACKED.title(kit.number, gaps.length)}
      onClose={onClose}
      actions={<PrimaryButton id="kit packed" label={KIT.done} onPress={onClose} />}
    >
      <div className="stack loose">
        <FocusedStatus>
          {kit === null ? <Notice tone="red">{PACKED.unsigned}</Notice> : <p>{PACKED.signed(kit)}</p>}
        </FocusedStatus>
        <Contents packed={packed} />
        {packed.has_images && <Notice tone="grey">{IMAGES_NOT_ENCRYPTED}</Notice>}
        {kit !== null && (
          <section className="lacks">
            <h2 className="s13 semi">{FINGERPRINT}</h2>
            <Fingerprint words={fingerprint} />
            <p className="s13 t2">{PACKED.passOn}</p>
          </section>
        )}
        <Gaps gaps={gaps} hasKey={hasKey} />
      </div>
    </DialogBox>
  );
}
