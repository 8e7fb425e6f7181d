/** The top bar of every screen, with the title, the clock and status indicators. */
import { Moon, Sun, WifiOff, type LucideIcon } from 'lucide-react';
import { type ReactNode, useSyncExternalStore } from 'react';
import { formatUtcTime } from '../../../electron/contract/wording.ts';
import { Glyph } from '../components/Glyph.tsx';
import { switchTheme, useTheme } from '../theme/theme.ts';
import { useNavigation } from './navigation.ts';
import type { Route } from './route.ts';
import { zoneUnlessUtc } from '../../../electron/contract/laptop-time.ts';
import { useNow } from '../use-now.ts';
import { formatLocalTime, formatLongDay } from '../wording.ts';
import { TOP_BAR } from './texts.ts';
import { ImageServerButton } from './ImageServerButton.tsx';

function useOnline(): boolean {
  return useSyncExternalStore(
    (listener) => {
      window.addEventListener('online', listener);
      window.addEventListener('offline', listener);
      return () => {
        window.removeEventListener('online', listener);
        window.removeEventListener('offline', listener);
      };
    },
    () => navigator.onLine,
  );
}

function UtcClock() {
  const now = useNow();
  const zone = zoneUnlessUtc(now);
  const local = zone === null ? null : formatLocalTime(now, zone);
  return (
    <span className="now">
      <time dateTime={new Date(now).toISOString()}>{TOP_BAR.clock(formatUtcTime(new Date(now).toISOString()))}</time>
      {local !== null && <small>{local}</small>}
    </span>
  );
}

export function ThemeSwitch() {
  const theme = useTheme();
  const Icon = theme === 'dark' ? Sun : Moon;
  const label = TOP_BAR.switchTheme(theme === 'dark');
  return (
    <button type="button" className="iconbtn" aria-label={label} title={label} onClick={switchTheme}>
      <Icon size={16} strokeWidth={1.75} aria-hidden="true" />
    </button>
  );
}

export function NetworkBadge() {
  const online = useOnline();
  return (
    <span className="offline">
      {!online && <WifiOff size={14} strokeWidth={1.75} aria-hidden="true" />}
      {TOP_BAR.network(online)}
    </span>
  );
}

export function Today() {
  const now = useNow();
  return <span className="t3">{formatLongDay(now)}</span>;
}

/** @param children The run's mode and title, or the app name, followed by any items to the left of the clock. */
export function TopBar({ children }: { children: ReactNode }) {
  return (
    <header className="bar">
      {children}
      <ImageServerButton />
      <span className="sep" />
      <UtcClock />
      <ThemeSwitch />
    </header>
  );
}

export function Brand({ onPress }: { onPress(): void }) {
  return (
    <button type="button" className="brand" onClick={onPress}>
      <Glyph shape="mark" />
      {TOP_BAR.brand}
    </button>
  );
}

/** A top bar link for screens that have no sidebar. */
export function BarLink({ to, icon: Icon, children }: { to: Route; icon: LucideIcon; children: ReactNode }) {
  const { go } = useNavigation();
  return (
    <button type="button" className="iconbtn wide" onClick={() => go(to)}>
      <Icon size={16} strokeWidth={1.75} aria-hidden="true" />
      {children}
    </button>
  );
}
