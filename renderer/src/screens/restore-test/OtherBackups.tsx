/**
 * Lists files in the same location that this test does not cover: other backups to test, and files that are not
 * backups.
 */
import {
  type BackupSource,
  countUncovered,
  describeSkippedFiles,
  type RecognisedBackup,
  storeSettingsOf,
} from '../../../../electron/contract/restore-test.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { CHOSEN } from './texts.ts';

/** A stored restore test has only the list of skipped files, so the other fields are optional. */
type BackupLocation = Pick<RecognisedBackup, 'source'> &
  Partial<Pick<RecognisedBackup, 'others' | 'other_folders' | 'other_stanzas' | 'passed_over'>>;

export function OtherBackups({ dropped = [], backup }: { dropped?: readonly string[]; backup: BackupLocation | null }) {
  const sources: BackupSource[] = [
    ...[...new Set([...dropped, ...(backup?.others ?? []), ...(backup?.other_folders ?? [])])].map((at) => ({
      at,
      ...storeSettingsOf(backup?.source ?? {}),
    })),
    ...(backup?.other_stanzas?.map((stanza) => ({ ...backup.source, stanza })) ?? []),
  ];
  const passedOver = backup && describeSkippedFiles(backup);
  const uncovered = backup === null ? 0 : countUncovered(backup);
  if (sources.length === 0 && passedOver === null) return null;
  return (
    <Card title={CHOSEN.others}>
      <div className="body stack s13 anywhere">
        {sources.length > 0 && <p className="t2">{CHOSEN.proveOthers}</p>}
        {sources.map((source) => (
          <ScreenLink
            key={source.stanza ?? source.at}
            className="link"
            title={source.at}
            to={{ screen: 'prove', at: [source.at], source }}
          >
            {source.stanza ?? source.at.replace(/^.*[/\\](?=.)/u, '')}
          </ScreenLink>
        ))}
        {uncovered > 0 && <p className="tx c-amber">{CHOSEN.uncovered(uncovered)}</p>}
        {passedOver !== null && <p className="t2">{passedOver}</p>}
      </div>
    </Card>
  );
}
