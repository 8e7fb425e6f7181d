/** Splits a program's output, which can exceed the size of a string. */
export async function splitOutput(
  output: AsyncIterable<Buffer>,
  separator: string,
  onPiece: (piece: string) => void,
): Promise<void> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const bytes of output) {
    const pieces = (rest + decoder.decode(bytes, { stream: true })).split(separator);
    rest = pieces.pop() ?? '';
    for (const piece of pieces) onPiece(piece);
  }
  if (rest !== '') onPiece(rest);
}
