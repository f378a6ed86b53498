// Stands in for Expo's modules, which take too long to install for every test run. TestExpo uses the real ones.

export const getRandomValues = (bytes) => crypto.getRandomValues(bytes);
export const setStringAsync = async (text) => (globalThis.clipboard = text);
export const launchImageLibraryAsync = async () => ({ assets: [{ uri: "file:///IMG_1.HEIC", fileName: "IMG_1.HEIC", mimeType: "image/heic" }] });
export const launchCameraAsync = launchImageLibraryAsync;
export const requestCameraPermissionsAsync = async () => ({ granted: true });
export const SaveFormat = { JPEG: "jpeg", PNG: "png" };

async function saveAsync({ format }) {
  const canvas = Object.assign(document.createElement("canvas"), { width: 600, height: 300 });
  const context = canvas.getContext("2d");
  for (const [color, x, y, radius] of [["#bfe0f5", 0, 0, 900], ["#ffd66b", 470, 80, 40], ["#7fb069", 480, 560, 380], ["#4b8b5a", 110, 520, 370]]) {
    context.fillStyle = color;
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.fill();
  }
  return { uri: canvas.toDataURL(`image/${format}`), width: 600, height: 300 };
}

export const ImageManipulator = {
  manipulate: () => ({ resize() {}, release() {}, renderAsync: async () => ({ width: 600, height: 300, saveAsync, release() {} }) }),
};
