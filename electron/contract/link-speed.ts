/** The speed of the link from this laptop to a target, in bits per second. */

/** Ethernet, TCP and SSH add about 5% to the payload. */
export const bitsOnLink = (bytes: number): number => bytes * 8 * 1.05;

const SPEED = /^(\d+(?:\.\d+)?) ?(k|kilo|m|mega|g|giga?)(i?)(bits?|bytes?|be|b|)(?:ps| ?\/ ?s(?:ec)?)?$/iu;

export const LINK_SPEED_HINT = 'Use a value such as 100 Mbit/s, 12 MB/s or 1G.';

/** Returns null without a unit. Only "byte" and a capital B mean bytes, so a doubtful unit is read as the slower one. */
export function parseLinkSpeed(typed: string): number | null {
  const text = typed
    .trim()
    .replace(/\s+/gu, ' ')
    .replace(/,(?=\d\d?\D)/u, '.');
  const [, number, prefix = '', binary, unit = ''] = SPEED.exec(text) ?? [];
  if (number === undefined) return null;
  const factor = (binary === '' ? 1000 : 1024) ** (1 + 'kmg'.indexOf(prefix.charAt(0).toLowerCase()));
  const isBytes = (unit === 'B' && !text.endsWith('BPS')) || /^byte/iu.test(unit);
  const speed = Math.round(Number(number) * factor * (isBytes ? 8 : 1));
  return speed >= 1e3 && speed <= 1e12 ? speed : null;
}

export function formatLinkSpeed(speed: number): string {
  const rounded = Number(speed.toPrecision(3));
  if (rounded >= 1e9) return `${rounded / 1e9} Gbit/s`;
  return rounded >= 1e6 ? `${rounded / 1e6} Mbit/s` : `${rounded / 1e3} kbit/s`;
}

/** Rounds up to two digits, so that a link with the stated speed is enough. Returns null if no time is left. */
export function speedToSend(bytes: number, seconds: number): number | null {
  if (seconds <= 0) return null;
  const exact = Math.max(1e3, bitsOnLink(bytes) / seconds);
  const step = 10 ** (Math.floor(Math.log10(exact)) - 1);
  return Math.ceil(exact / step) * step;
}
