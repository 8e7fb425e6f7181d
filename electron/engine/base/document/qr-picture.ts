/** Renders a QR code as an SVG path, which prints sharply and needs no image file. */
import type { Element } from 'hast';
import { s } from 'hastscript';
import encodeQR from 'qr';

/** Quiet zone in modules. The standard requires four, and the encoder already adds one. */
const QUIET = 3;

export function qrPicture(text: string, label: string, ecc: 'low' | 'medium' = 'low'): Element {
  const rows = encodeQR(text, 'raw', { border: 1, ecc });
  const size = rows.length + 2 * QUIET;
  const path = rows.flatMap((row, y) => row.flatMap((dark, x) => (dark ? [`M${x} ${y}h1v1h-1z`] : []))).join('');
  return s(
    'svg',
    {
      class: 'qr',
      viewBox: `${-QUIET} ${-QUIET} ${size} ${size}`,
      role: 'img',
      'aria-label': label,
      'shape-rendering': 'crispEdges',
    },
    [
      s('rect', { x: -QUIET, y: -QUIET, width: size, height: size, fill: '#fff' }),
      s('path', { d: path, fill: '#000' }),
    ],
  );
}
