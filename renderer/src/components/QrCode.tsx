/** Renders a QR code. It is dark on white in both themes and includes the quiet zone that scanners need. */
import encodeQR from 'qr';
import { useMemo } from 'react';

/** Width of the quiet zone in modules, as specified by ISO/IEC 18004. */
const QUIET = 4;

/** Builds one SVG path for all dark modules, merging adjacent modules in a row. */
function darkPath(rows: readonly (readonly boolean[])[]): string {
  let path = '';
  rows.forEach((row, y) => {
    for (let x = 0; x < row.length; x += 1) {
      if (row[x] !== true) continue;
      const from = x;
      while (row[x + 1] === true) x += 1;
      path += `M${from} ${y}h${x - from + 1}v1h-${x - from + 1}z`;
    }
  });
  return path;
}

export function QrCode({ text, label }: { text: string; label: string }) {
  const rows = useMemo(() => encodeQR(text, 'raw', { border: QUIET, ecc: 'medium' }), [text]);
  const side = rows.length;
  return (
    <svg className="qr" role="img" aria-label={label} viewBox={`0 0 ${side} ${side}`} shapeRendering="crispEdges">
      <rect width={side} height={side} fill="#fff" />
      <path d={darkPath(rows)} fill="#000" />
    </svg>
  );
}
