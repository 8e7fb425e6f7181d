/** What was packed for each system, and what the kit lacks. */
import { useState } from 'react';
import { isBackupAvailable, type KitGap } from '../../../../electron/contract/kit.ts';
import type { KitSystem } from '../../../../electron/contract/kit-view.ts';
import { systemName } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { Flag, Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { AddCredentialDialog } from '../laptop/AddCredentialDialog.tsx';
import { CONTENTS, STATES } from './texts.ts';

function Backups({
  system: { backups, state },
  isOnLaptop,
  now,
}: {
  system: KitSystem;
  isOnLaptop: boolean;
  now: number;
}) {
  if (backups === null) return <span className="t3">{state === 'absent' ? '–' : CONTENTS.unrecorded}</span>;
  if (backups.length === 0) return <span className="t3">{CONTENTS.noBackups}</span>;
  const groups = [...Map.groupBy(backups, (backup) => CONTENTS.backup(backup, now))];
  return groups.map(([text, same]) => (
    <div key={text}>
      <Flag tone={!isOnLaptop && same.every(isBackupAvailable) ? 'green' : 'amber'}>
        {groups.length === 1 ? text : `${same.map(({ backup }) => backup).join(', ')}: ${text}`}
      </Flag>
    </div>
  ));
}

interface ContentsProps {
  systems: readonly KitSystem[];
  isOnLaptop: boolean;
  now: number;
  onInclude(system: string): void;
}

export function DriveContents({ systems, isOnLaptop, now, onInclude }: ContentsProps) {
  return (
    <Card title={CONTENTS.title} className="kit-contents">
      <Table columns={CONTENTS.columns}>
        {systems.map((one) => (
          <tr key={one.system}>
            <td className="med">{systemName(one.system)}</td>
            <td>
              <StatusWord state={STATES[isOnLaptop && one.state === 'current' ? 'absent' : one.state]} />
            </td>
            <td>
              <Backups system={one} isOnLaptop={isOnLaptop} now={now} />
            </td>
            <td className="num">
              {one.offer !== null && one.backups?.some(({ copy, site }) => copy === null && site.kind !== 'kit') && (
                <Button onPress={() => onInclude(one.system)}>
                  {CONTENTS.include(one.offer.bytes)} <span className="sr">{systemName(one.system)}</span>
                </Button>
              )}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

/** The page has a button for these, so their commands are not shown. */
const FIXED_HERE: readonly KitGap['kind'][] = ['backup', 'key-shares'];

function Gap({ gap: { kind, text, command } }: { gap: KitGap }) {
  const [state, setState] = useState<'missing' | 'asking' | 'stored'>('missing');
  const [group, action, credential = ''] = command ?? [];
  const canStore = group === 'credentials' && action === 'set';
  const showsCommand = command !== null && !canStore && !FIXED_HERE.includes(kind);
  const store = <Button onPress={() => setState('asking')}>{CONTENTS.store}</Button>;
  return (
    <Notice tone="amber" action={canStore ? store : undefined}>
      {text} {showsCommand && <code>{CONTENTS.command(command)}</code>}
      {state === 'stored' && <b role="status">{CONTENTS.stored}</b>}
      {state === 'asking' && (
        <AddCredentialDialog wanted={credential} onClose={(isSaved) => setState(isSaved ? 'stored' : 'missing')} />
      )}
    </Notice>
  );
}

export function Gaps({ gaps }: { gaps: readonly KitGap[] }) {
  const { missing = [], notes = [] } = Object.groupBy(gaps, ({ is_note }) => (is_note === true ? 'notes' : 'missing'));
  return (
    <>
      {missing.length > 0 && (
        <section className="stack anywhere">
          <h2 className="s13 semi">{CONTENTS.gaps}</h2>
          {missing.map((gap) => (
            <Gap key={gap.text} gap={gap} />
          ))}
        </section>
      )}
      {notes.map(({ text }) => (
        <p key={text} className="s13 t2 anywhere">
          {text}
        </p>
      ))}
    </>
  );
}
