/** The ways from the first-launch page to a first system. */
import { ArchiveRestore, Box, FileText, ListChecks, Server } from 'lucide-react';
import { ScreenLink } from '../../components/Buttons.tsx';
import { DropZone } from '../prove/DropZone.tsx';
import { GET_STARTED } from './texts.ts';
import type { ReactNode } from 'react';
import type { Route } from '../../app/route.ts';

const ICON = { size: 20, strokeWidth: 1.5, 'aria-hidden': true };

export function GetStarted() {
  const { title, detail, plan, server, cluster, file, lost, add, drop } = GET_STARTED;
  return (
    <div className="get-started">
      <section>
        <div className="section-head">
          <h2>{title}</h2>
          <p className="grow">{detail}</p>
          <ScreenLink className="link" to={{ screen: 'add-system', runbooks: [] }} title={add.detail}>
            {add.title}
          </ScreenLink>
        </div>
        <ul className="tiles">
          <Tile to={{ screen: 'editor' }} icon={<ListChecks {...ICON} />} {...plan} />
          <Tile to={{ screen: 'add-system', source: 'ssh' }} icon={<Server {...ICON} />} {...server} />
          <Tile to={{ screen: 'add-system', source: 'kubernetes' }} icon={<Box {...ICON} />} {...cluster} />
          <Tile to={{ screen: 'add-system', source: 'file' }} icon={<FileText {...ICON} />} {...file} />
          <Tile to={{ screen: 'add-system', source: 'backup' }} icon={<ArchiveRestore {...ICON} />} {...lost} />
        </ul>
      </section>
      <div>
        <div className="section-head">
          <h2>{drop.title}</h2>
          <p className="grow">{drop.detail}</p>
          <ScreenLink className="link" to={{ screen: 'prove' }}>
            {drop.typed}
          </ScreenLink>
        </div>
        <DropZone />
      </div>
    </div>
  );
}

interface TileProps {
  to: Route;
  title: string;
  detail: string;
  icon?: ReactNode;
}

/** A card that opens a screen. The title is the only control, and the style sheet stretches it over the card. */
function Tile({ to, title, detail, icon }: TileProps) {
  return (
    <li className="card tile">
      {icon}
      <h3>
        <ScreenLink to={to}>{title}</ScreenLink>
      </h3>
      <p className="s13 t2">{detail}</p>
    </li>
  );
}
