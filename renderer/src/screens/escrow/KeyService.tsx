/** Shows the metadata of a KMS-wrapped key and explains that it cannot be verified offline. */
import type { KeyVersionView } from '../../../../electron/contract/escrow-register.ts';
import { formatBytes, capitalize } from '../../../../electron/contract/wording.ts';
import { Card } from '../../components/Card.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { KEY_SERVICE } from './texts.ts';

export function KeyService({ version }: { version: KeyVersionView }) {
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
