/** The age and state of the kit that this laptop created, and of the one that it imported. */
import type { KitStatus } from '../../../../electron/contract/kit.ts';
import { Card } from '../../components/Card.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { systemName } from '../../wording.ts';
import { KeySharesButton } from './KeySharesButton.tsx';
import { describeKitKey, KIT, STATUS } from './texts.ts';

function PackedCard({ packed, hasKey }: { packed: NonNullable<KitStatus['packed']>; hasKey: boolean }) {
  const { summary, folder, kept_at, changes, missing, lacks_key_shares } = packed;
  const unchanged = lacks_key_shares ? STATUS.noShares : missing.length > 0 ? STATUS.incomplete : STATUS.current;
  const state = changes.length > 0 ? STATUS.outdated : unchanged;
  return (
    <Card title={STATUS.packed} action={<StatusWord state={state} />}>
      <div className="body stack">
        <p>{summary}</p>
        <dl className="kv plan">
          <dt>{STATUS.folder}</dt>
          <dd className="mono s12 anywhere">{folder}</dd>
          <dt>{KIT.keptAt}</dt>
          <dd>{kept_at ?? KIT.notRecorded}</dd>
        </dl>
        {lacks_key_shares && (
          <div>
            <KeySharesButton hasKey={hasKey} />
          </div>
        )}
      </div>
    </Card>
  );
}

function ImportedCard({ imported }: { imported: NonNullable<KitStatus['imported']> }) {
  const { summary, systems, is_locked, opened_by } = imported;
  return (
    <Card title={STATUS.imported} action={is_locked ? <StatusWord state={STATUS.locked} /> : undefined}>
      <div className="body stack">
        <p>{summary}</p>
        <dl className="kv plan">
          <dt>{KIT.systems}</dt>
          <dd>{systems.map(systemName).join(', ') || KIT.notRecorded}</dd>
          {opened_by !== null && (
            <>
              <dt>{KIT.openedBy}</dt>
              <dd>{describeKitKey(opened_by)}</dd>
            </>
          )}
        </dl>
      </div>
    </Card>
  );
}

export function KitCards({ status: { packed, imported }, hasKey }: { status: KitStatus; hasKey: boolean }) {
  return (
    <div className="kit-cards">
      {packed === null && imported === null && <Notice tone="amber">{STATUS.noKit}</Notice>}
      {packed !== null && <PackedCard packed={packed} hasKey={hasKey} />}
      {imported !== null && <ImportedCard imported={imported} />}
    </div>
  );
}
