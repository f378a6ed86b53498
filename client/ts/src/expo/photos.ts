import { ImageManipulator, SaveFormat, type ImageRef } from "expo-image-manipulator";
import { launchCameraAsync, launchImageLibraryAsync, requestCameraPermissionsAsync, type ImagePickerAsset } from "expo-image-picker";
import type { FileSource } from "../blob.js";
import { ChatError } from "../errors.js";
import { photoScale, previewScale } from "../media/scale.js";

const selectionLimit = 10;
const photoQuality = 0.82;
const previewQuality = 0.6;

/** Lets the user choose photos, and returns scaled copies that every browser can display. Encoding them again drops their metadata. */
export async function pickPhotos(): Promise<FileSource[]> {
  return prepared((await launchImageLibraryAsync({ allowsMultipleSelection: true, selectionLimit })).assets);
}

/** Like {@link pickPhotos}, with the camera. */
export async function takePhoto(): Promise<FileSource[]> {
  if (!(await requestCameraPermissionsAsync()).granted) {
    throw Object.assign(new ChatError("forbidden", "the app may not use the camera"), { reason: "camera_blocked" });
  }
  return prepared((await launchCameraAsync()).assets);
}

async function prepared(assets: ImagePickerAsset[] | null): Promise<FileSource[]> {
  const photos: FileSource[] = [];
  // One at a time, because ten decoded photos do not fit in memory. The SDK removes the location from a file that cannot be decoded.
  for (const asset of assets ?? []) photos.push(asset.mimeType === "image/gif" ? original(asset) : await converted(asset).catch(() => original(asset)));
  return photos;
}

const original = ({ uri, fileName, mimeType, width, height }: ImagePickerAsset): FileSource =>
  ({ uri, name: fileName ?? undefined, type: mimeType, width, height });

async function converted(asset: ImagePickerAsset): Promise<FileSource> {
  const [format, extension] = asset.mimeType === "image/png" ? [SaveFormat.PNG, "png"] : [SaveFormat.JPEG, "jpg"];
  const image = await rendered(asset.uri); // its size reflects the photo's orientation
  const save = async (scale: number, compress: number, as = format) => {
    const scaled = await rendered(image, Math.max(1, Math.round(image.width * scale)));
    return scaled.saveAsync({ format: as, compress }).finally(() => scaled.release());
  };
  try {
    const { uri, width, height } = await save(photoScale(image), photoQuality);
    const preview = await save(previewScale(image), previewQuality, SaveFormat.JPEG);
    const name = `${(asset.fileName ?? "photo").replace(/\.\w+$/, "")}.${extension}`;
    return { uri, name, type: `image/${format}`, width, height, preview: { uri: preview.uri } };
  } finally {
    image.release();
  }
}

function rendered(source: string | ImageRef, width?: number): Promise<ImageRef> {
  const context = ImageManipulator.manipulate(source);
  if (width) context.resize({ width });
  return context.renderAsync().finally(() => context.release());
}
