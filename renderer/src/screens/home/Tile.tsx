import type { ReactNode } from 'react';
import type { Route } from '../../app/route.ts';
import { ScreenLink } from '../../components/Buttons.tsx';

interface TileProps {
  to: Route;
  title: string;
  detail: string;
  icon?: ReactNode;
}

/** A card that opens a screen. The title is the only control, and the style sheet stretches it over the card. */
export function Tile({ to, title, detail, icon }: TileProps) {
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
