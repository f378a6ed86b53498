// The paths of the icons that only calls use. See ui/icons.js.
const slash = "M3 3l14 14";
const microphone = "M10 12.5A2.5 2.5 0 0 0 12.5 10V5.5a2.5 2.5 0 0 0-5 0V10a2.5 2.5 0 0 0 2.5 2.5zM5 9.5a5 5 0 0 0 10 0M10 15v2.5";
const camera = "M4 5.5h7A1.5 1.5 0 0 1 12.5 7v6a1.5 1.5 0 0 1-1.5 1.5H4A1.5 1.5 0 0 1 2.5 13V7A1.5 1.5 0 0 1 4 5.5zM12.5 9l5-2.5v7l-5-2.5";

export const icons = {
  microphone,
  microphoneOff: microphone + slash,
  camera,
  cameraOff: camera + slash,
  screen: "M3 4h14v9.5H3zM7 16.5h6M10 11V6.5M8 8.5l2-2 2 2",
  devices: "M3.5 6.5h7M14.5 6.5h2M3.5 13.5h2M9.5 13.5h7M12.5 4.5a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM7.5 11.5a2 2 0 1 0 0 4 2 2 0 0 0 0-4z",
  fullScreen: "M3.5 7.5v-4h4M12.5 3.5h4v4M16.5 12.5v4h-4M7.5 16.5h-4v-4",
  collapse: "M5 12.5l5-5 5 5",
  expand: "M5 7.5l5 5 5-5",
  hangUp: "M2.5 10c4-4 11-4 15 0l-1.5 3-3-1v-2a9 9 0 0 0-6 0v2l-3 1z",
};
