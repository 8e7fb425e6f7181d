/** Decodes QR codes from images. Pixel buffers are wiped afterwards because they may contain a key share. */
import { decodeQR, decodeQRBatch } from 'qr/decode.js';
import { EngineError } from '../../electron/contract/errors.ts';

/** Larger images are scaled down, because decoding needs only a few pixels per module. */
const MAX_SIDE = 2_000;
/** Sizes to try for a full page. Small codes need a high resolution, while downscaling reduces noise and blur. */
const SIDES_OF_A_PAGE = [3_200, 2_000, 1_300];

/** @throws EngineError with code `bad` if the blob is not an image or contains no readable QR code. */
export async function readQrCode(picture: Blob): Promise<string> {
  const pixels = await pixelsOf(picture, MAX_SIDE);
  try {
    return decodeQR(pixels, { timeLimit: 4_000, effort: 8 });
  } catch (cause) {
    throw noCodeFound(cause);
  } finally {
    pixels.data.fill(0);
  }
}

/** Returns the distinct texts of all QR codes on a page. Throws the same errors as `readQrCode`. */
export async function readQrCodes(picture: Blob): Promise<string[]> {
  const texts = new Set<string>();
  for (const side of SIDES_OF_A_PAGE) {
    const pixels = await pixelsOf(picture, side);
    const maxSize = { width: pixels.width, height: pixels.height };
    const [results = []] = await decodeQRBatch([pixels], { timeLimit: 2_000, effort: 8, maxSize }).finally(() =>
      pixels.data.fill(0),
    );
    for (const result of results) if (typeof result === 'string') texts.add(result);
  }
  if (texts.size === 0) throw noCodeFound(undefined);
  return [...texts];
}

function noCodeFound(cause: unknown): EngineError {
  return new EngineError('bad', 'No readable QR code was found in this image.', {
    hint: 'Retake the photo from directly above, in good light, and include the entire code and its white border. Or enter the text manually.',
    cause: cause instanceof Error ? cause.name : undefined,
  });
}

async function pixelsOf(picture: Blob, longestSide: number): Promise<ImageData> {
  const image = await createImageBitmap(picture).catch(() => null);
  if (image === null)
    throw new EngineError('bad', 'The image could not be opened.', { hint: 'Save it as PNG or JPEG.' });
  const scale = Math.min(1, longestSide / Math.max(image.width, image.height));
  const [width, height] = [image.width, image.height].map((side) => Math.max(1, Math.round(side * scale)));
  const canvas = new OffscreenCanvas(width ?? 1, height ?? 1);
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (context === null) throw new EngineError('internal', 'Image decoding is not available.');
  context.fillStyle = '#fff';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  image.close();
  const pixels = context.getImageData(0, 0, canvas.width, canvas.height);
  context.clearRect(0, 0, canvas.width, canvas.height);
  return pixels;
}
