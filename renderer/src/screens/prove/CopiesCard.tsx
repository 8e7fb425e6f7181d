import type { RecognisedBackup } from '../../../../electron/contract/prove.ts';
import { Card } from '../../components/Card.tsx';
import { COPIES } from './texts.ts';

const MAX_BARS = 60;

/** Charts the backup sizes, so that a sudden drop is visible before any restore. */
export function CopiesCard({ backup }: { backup: RecognisedBackup }) {
  const shown = backup.copies.slice(0, MAX_BARS).reverse();
  const oldest = shown[0];
  const newest = shown.at(-1);
  if (oldest === undefined || newest === undefined) return null;
  const largest = Math.max(1, ...shown.map(({ size }) => size));
  return (
    <Card title={COPIES.count(backup.copies.length)}>
      <div className="body stack">
        {shown.length > 1 && (
          <>
            <div className="copy-sizes" aria-hidden="true">
              {shown.map(({ name, size }) => (
                <i key={name} style={{ height: `${(size / largest) * 100}%` }} />
              ))}
            </div>
            <p className="row s12 t3">
              <span className="grow">{COPIES.dayAndSize(oldest)}</span>
              {COPIES.dayAndSize(newest)}
            </p>
          </>
        )}
        <dl className="kv anywhere">
          <dt>{COPIES.newest}</dt>
          <dd>{newest.name}</dd>
          <dt>{COPIES.place}</dt>
          <dd>{backup.source.at}</dd>
          {backup.version !== null && (
            <>
              <dt>{COPIES.version}</dt>
              <dd>{backup.version}</dd>
            </>
          )}
        </dl>
      </div>
    </Card>
  );
}
