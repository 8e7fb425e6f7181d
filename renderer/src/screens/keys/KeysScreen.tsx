/** The Keys screen, which shows whether the recovery keys decrypt the retained backups. */
import { useState } from 'react';
import { LoadingPage, Page } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { listShortcuts, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { RecoveryKeyView, KeysView, KeyVersionView } from '../../../../electron/contract/key-register.ts';
import { SNAPSHOT_ESCROW } from '../../../../electron/contract/snapshot.ts';
import { toSentence, formatBytes, capitalize } from '../../../../electron/contract/wording.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Card } from '../../components/Card.tsx';
import { useNow } from '../../use-now.ts';
import { Custodians } from './Custodians.tsx';
import { DueList, History } from './History.tsx';
import { CoverageMatrix } from './CoverageMatrix.tsx';
import { findPlainSheets, VerifySheetButton } from './sheet/VerifySheetButton.tsx';
import { useShareGuard } from './share-guard.ts';
import { RefusedShare } from './RefusedShare.tsx';
import { ESCROW, KEY_LABELS, KEY_SERVICE, REMEDIES } from './texts.ts';
import { useKeyRegister, type KeysQuery, openCeremony } from './use-key-register.ts';
import { KeysDialogs, type KeysDialog } from './KeysDialogs.tsx';
import { KeysHead } from './KeysHead.tsx';
import './keys.css';

export function KeysScreen({ route }: ScreenProps<'escrow'>) {
  const escrow = useKeyRegister();
  if (escrow.view === null) return <LoadingPage texts={ESCROW} error={escrow.error} />;
  return <Register escrow={escrow} view={escrow.view} route={route} />;
}

type RegisterProps = Pick<ScreenProps<'escrow'>, 'route'> & { escrow: KeysQuery; view: KeysView };

function Register({ escrow, view, route: { id: chosen, ceremonyFor } }: RegisterProps) {
  const { go } = useNavigation();
  const [keyId, setKeyId] = useState(chosen);
  const [versionNo, setVersionNo] = useState(ceremonyFor ?? null);
  const ceremony = openCeremony(view);
  const [open, setOpen] = useState<KeysDialog | null>(
    ceremonyFor === undefined || ceremony !== null ? null : { kind: 'start', version: ceremonyFor },
  );
  const guard = useShareGuard();
  const key = view.keys.find((one) => one.key === keyId) ?? view.keys[0] ?? null;
  const version =
    key?.versions.find((one) => one.version === versionNo) ??
    key?.versions.find(({ state }) => state === 'current') ??
    key?.versions[0] ??
    null;
  const showKey = (id: string | null): void => {
    setKeyId(id);
    setVersionNo(null);
  };
  const choose = (by: 1 | -1): void => {
    const at = view.keys.findIndex((one) => one === key);
    showKey(view.keys[(at + by + view.keys.length) % Math.max(1, view.keys.length)]?.key ?? null);
  };
  useShortcuts([
    ...listShortcuts('key', choose),
    {
      key: 'e',
      label: ESCROW.enrolKey,
      run: () => setOpen({ kind: 'enrol', as: 'new' }),
    },
    key !== null && {
      key: 'b',
      label: ESCROW.addBackupSet,
      run: () => setOpen({ kind: 'set', action: 'define', set: null }),
    },
  ]);
  const close = (): void => {
    guard.clear();
    setOpen(null);
  };
  return (
    <Page className="escrow">
      <KeysHead view={view} shown={key} version={version} onOpen={setOpen} />
      {view.keys.length > 1 && key !== null && <KeyChoice keys={view.keys} chosen={key.key} onChoose={showKey} />}
      {ceremony !== null && (
        <div className="gap">
          <Notice tone="amber">
            <b className="med">{ESCROW.ceremonyOpen}</b>{' '}
            {ESCROW.ceremonyKey(ceremony.title, ceremony.version, ceremony.next ?? '')}
          </Notice>
        </div>
      )}
      {key === null && <Empty />}
      {key !== null && version !== null && (
        <div className="stack loose">
          <Alarms view={key} />
          {hasMatrix(key) && (
            <CoverageMatrix
              view={key}
              chosen={version.version}
              onChoose={setVersionNo}
              onSet={(action, set) => setOpen({ kind: 'set', action, set })}
            />
          )}
          <KeyService version={version} />
          <Custodians version={version} onAction={(action, share) => setOpen({ kind: 'share', action, share })}>
            {version.state === 'current' && findPlainSheets(key) !== null && <VerifySheetButton keyId={key.key} />}
          </Custodians>
          <div className="pair-cards">
            <DueList due={key.due} />
            <History rows={view.history} view={key} onOpen={(id) => setOpen({ kind: 'report', id })} />
          </div>
        </div>
      )}
      {open !== null && (
        <KeysDialogs
          open={open}
          view={key}
          version={version}
          escrow={escrow}
          onClose={close}
          onKey={setKeyId}
          onStarted={() => go({ screen: 'ceremony' })}
        />
      )}
      {guard.refused !== null && <RefusedShare looksLike={guard.refused} onClose={guard.clear} />}
    </Page>
  );
}

/** The kit's key is tested on one sample, and a matrix with a single cell only repeats the headline. */
const hasMatrix = ({ key, versions, sets, alarms }: RecoveryKeyView): boolean =>
  key !== SNAPSHOT_ESCROW ||
  versions.length > 1 ||
  sets.length > 1 ||
  alarms.some(({ kind }) => kind === 'silent-rotation');

function Empty() {
  return (
    <section className="card">
      <div className="body stack loose">
        <p>{ESCROW.introduction}</p>
        <p className="t2">{ESCROW.formats}</p>
      </div>
    </section>
  );
}

/** Shows only the alarms that are not already visible in the header, the matrix or the due list. */
function Alarms({ view }: { view: RecoveryKeyView }) {
  const said = view.alarms.filter(
    ({ kind, words, remedy }) =>
      remedy !== undefined || (kind !== 'silent-rotation' && kind !== 'overdue' && words !== view.why),
  );
  if (said.length === 0) return null;
  return (
    <ul className="alarms" aria-label={ESCROW.problems}>
      {said.map((alarm) => (
        <li key={`${alarm.kind} ${alarm.words}`} className={`notice c-${alarm.severity === 'bad' ? 'red' : 'amber'}`}>
          <Glyph tone={alarm.severity === 'bad' ? 'red' : 'amber'} />
          <span className="grow">{toSentence(alarm.words)}</span>
          {alarm.remedy !== undefined && (
            <Button to={{ screen: 'make-escrow', key: view.key, as: alarm.remedy }}>{REMEDIES[alarm.remedy]}</Button>
          )}
        </li>
      ))}
    </ul>
  );
}

function KeyChoice({
  keys,
  chosen,
  onChoose,
}: {
  keys: readonly RecoveryKeyView[];
  chosen: string;
  onChoose(id: string): void;
}) {
  return (
    <div className="row gap">
      <nav className="keysel" aria-label={ESCROW.keys}>
        {keys.map((key) => {
          const state = KEY_LABELS[key.state];
          return (
            <button
              key={key.key}
              type="button"
              aria-current={key.key === chosen ? 'true' : undefined}
              title={state.word}
              onClick={() => onChoose(key.key)}
            >
              <Glyph shape={state.shape} tone={state.tone} size={12} />
              <span className="sr">{state.word}: </span>
              {key.title}
            </button>
          );
        })}
      </nav>
    </div>
  );
}

/** Shows the metadata of a KMS-wrapped key and explains that it cannot be verified offline. */
function KeyService({ version }: { version: KeyVersionView }) {
  const now = useNow();
  const { kms } = version;
  if (kms === null) return null;
  return (
    <Card title={KEY_SERVICE.title(version.version)} label={KEY_SERVICE.label(version.version)}>
      <div className="body stack">
        <Notice tone="amber" shape="unknown">
          <b className="med">{KEY_SERVICE.notTestable}</b> {KEY_SERVICE.testOnline(capitalize(kms.detail))}
        </Notice>
        <dl className="kv">
          <dt>{KEY_SERVICE.wrappingKey}</dt>
          <dd className="mono s12">{kms.arn}</dd>
          <dt>{KEY_SERVICE.keyVersion}</dt>
          <dd>{kms.key_version}</dd>
          <dt>{KEY_SERVICE.encryptedKey}</dt>
          <dd>
            <span className="mono s12">{kms.blob_sha256}</span>, {formatBytes(kms.blob_bytes)}
          </dd>
          <dt>{KEY_SERVICE.lastDecrypted}</dt>
          <dd>{KEY_SERVICE.decryptedOn(kms.last_unwrapped_at, now)}</dd>
        </dl>
      </div>
    </Card>
  );
}
