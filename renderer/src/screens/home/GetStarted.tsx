/** The ways from the first-launch page to a first system. */
import { DatabaseBackup, FilePen, FileText } from 'lucide-react';
import { DropZone } from '../prove/DropZone.tsx';
import { GET_STARTED } from './texts.ts';
import { Tile } from './Tile.tsx';

const ICON = { size: 20, strokeWidth: 1.5, 'aria-hidden': true };

export function GetStarted() {
  const { title, detail, backup, add, write, drop } = GET_STARTED;
  return (
    <div className="get-started">
      <section>
        <div className="section-head">
          <h2>{title}</h2>
          <p>{detail}</p>
        </div>
        <ul className="tiles">
          <Tile to={{ screen: 'prove' }} icon={<DatabaseBackup {...ICON} />} {...backup} />
          <Tile to={{ screen: 'runbooks' }} icon={<FileText {...ICON} />} {...add} />
          <Tile to={{ screen: 'new-runbook' }} icon={<FilePen {...ICON} />} {...write} />
        </ul>
      </section>
      <div>
        <div className="section-head">
          <h2>{drop.title}</h2>
          <p>{drop.detail}</p>
        </div>
        <DropZone />
      </div>
    </div>
  );
}
