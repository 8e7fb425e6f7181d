/** Lists production's data with the backup of each item, and finds more backups. */
import { useState } from 'react';
import {
  choiceOf,
  describeUnrestored,
  type FoundBackup,
  hasSearched,
  neededData,
  type ProposedData,
  uncoveredData,
} from '../../../../electron/contract/add-system.ts';
import { roundedDuration } from '../../../../electron/contract/outage-words.ts';
import type { BackupSource } from '../../../../electron/contract/prove.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import { BackupLocation, type BackupLocationState } from './BackupLocation.tsx';
import { ExcludeDialog, SelectBackupDialog, UnlockDialog } from './DataDialogs.tsx';
import type { FormProps } from './form-props.ts';
import { DATA } from './texts.ts';

type Open = { select: ProposedData } | { exclude: ProposedData } | { unlock: FoundBackup };

interface Props extends FormProps {
  /** The id of the data item whose backup dialog is open at first. */
  selecting: string | undefined;
  /** The page's primary button searches this location. */
  location: BackupLocationState;
  /** Null uses the backups that were tested before. */
  find(source: BackupSource | null): unknown;
  onStarted(): void;
}

export function DataCard({ selecting, location, find, onStarted, ...form }: Props) {
  const { proposal, settings } = form;
  const selected = proposal.data.find(({ id }) => id === selecting);
  const [open, setOpen] = useState<Open | null>(selected === undefined ? null : { select: selected });
  const data = neededData(proposal, settings);
  const uncovered = uncoveredData(proposal, settings);
  const isSearched = hasSearched(proposal);
  const dialog = { onStarted, onClose: () => setOpen(null) };
  return (
    <Card title={DATA.title}>
      {data.length === 0 ? (
        <p className="body t2">{DATA.none}</p>
      ) : (
        <Table columns={DATA.columns}>
          {data.map((item) => {
            const isOpen = uncovered.includes(item);
            const select = isOpen ? DATA.select : DATA.change;
            return (
              <tr key={item.id} className={isOpen && isSearched ? 'uncovered' : undefined}>
                <td className="med data-name">{item.name}</td>
                <td className="t2">{item.type}</td>
                <td>
                  <Cover {...form} item={item} isSearched={isSearched} />
                </td>
                <td className="num nw">{item.size !== null && formatBytes(item.size)}</td>
                <td className="num nw">
                  {item.restored_from === null && (
                    <Button
                      look="quiet"
                      label={DATA.actionFor(select, item.name)}
                      onPress={() => setOpen({ select: item })}
                    >
                      {select}
                    </Button>
                  )}
                  {isOpen && (
                    <Button
                      look="quiet"
                      label={DATA.excludeTitle(item.name)}
                      onPress={() => setOpen({ exclude: item })}
                    >
                      {DATA.exclude}
                    </Button>
                  )}
                </td>
              </tr>
            );
          })}
        </Table>
      )}
      {uncovered.length > 0 && (
        <div className="body stack below">
          {isSearched && <p className="s13 t2">{DATA.willFail}</p>}
          <BackupLocation location={location} autoFocus={!isSearched} onPick={(at) => find({ at })}>
            {!isSearched && proposal.known_backups.length > 0 && (
              <Button tall onPress={() => find(null)}>
                {DATA.takeKnown(proposal.known_backups.length)}
              </Button>
            )}
          </BackupLocation>
        </div>
      )}
      {proposal.backups
        .filter(({ problem }) => problem !== null)
        .map((backup) => (
          <div key={`${backup.source.at} ${backup.source.stanza ?? ''}`} className="body row below s13">
            <Glyph tone="amber" />
            <p className="grow anywhere">
              <b className="med">{DATA.unusable(backup.name)}</b> {backup.problem}
            </p>
            {backup.needs !== null && <Button onPress={() => setOpen({ unlock: backup })}>{DATA.unlock}</Button>}
          </div>
        ))}
      {describeUnrestored(proposal, settings).map((text) => (
        <div key={text} className="body row below s13">
          <Glyph tone="amber" />
          <p className="grow anywhere">{text}</p>
        </div>
      ))}
      {open !== null && 'select' in open && <SelectBackupDialog {...form} {...dialog} item={open.select} />}
      {open !== null && 'exclude' in open && <ExcludeDialog {...form} {...dialog} item={open.exclude} />}
      {open !== null && 'unlock' in open && <UnlockDialog {...dialog} backup={open.unlock} />}
    </Card>
  );
}

function Cover({ item, settings, isSearched }: FormProps & { item: ProposedData; isSearched: boolean }) {
  const now = useNow();
  const choice = choiceOf(item, settings);
  const reason = settings.exclude[item.id];
  if (item.restored_from !== null) return <Flag tone="green">{DATA.existing(item.restored_from)}</Flag>;
  if (reason !== undefined) return <span className="t2">{DATA.excluded(reason)}</span>;
  if (choice === undefined)
    return isSearched ? <Flag tone="red">{DATA.missing}</Flag> : <span className="t3">{DATA.notSelected}</span>;
  const age = roundedDuration(Math.max(0, now - Date.parse(choice.made_at)) / 1000);
  return (
    <div className="row">
      <Glyph tone={choice.is_match ? 'green' : 'amber'} />
      <div className="grow anywhere">
        {choice.title}
        <span className="block s12 t3">{DATA.evidence(age, choice.evidence)}</span>
      </div>
    </div>
  );
}
