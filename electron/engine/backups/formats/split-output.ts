/** Splits a program's output, which can exceed the size of a string. */

/** Each piece is decoded by itself. A substring of a decoded chunk would keep the whole chunk in memory. */
export async function splitOutput(
  output: AsyncIterable<Buffer>,
  separator: string,
  onPiece: (piece: string) => void,
): Promise<void> {
  const mark = Buffer.from(separator);
  let rest = Buffer.alloc(0);
  for await (const chunk of output) {
    const bytes = Buffer.concat([rest, chunk]);
    let start = 0;
    for (let end = bytes.indexOf(mark); end !== -1; end = bytes.indexOf(mark, start)) {
      onPiece(bytes.toString('utf8', start, end));
      start = end + mark.length;
    }
    rest = bytes.subarray(start);
  }
  if (rest.length > 0) onPiece(rest.toString());
}
