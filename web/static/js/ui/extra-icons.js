// The icons of the console and of the parts that are loaded at first use. lazy.js fetches them with the first part.
import { paths } from "./icons.js";

Object.assign(paths, {
  forward: "M12.5 5l4 4-4 4M16 9H9a5 5 0 0 0-5 5v1",
  trash: "M4 6h12M8 6V4h4v2M5.5 6l.7 10h7.6l.7-10M8.5 9v4M11.5 9v4",
  flag: "M5 17V4h10l-2.5 3.5L15 11H5",
  ban: "M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14zM5 5l10 10",
  key: "M8 12a3.5 3.5 0 1 0-3.5-3.5A3.5 3.5 0 0 0 8 12zM10.5 10.5 16 16M13.4 13.4l1.9-1.9",
  link: "M8.5 11.5a3 3 0 0 0 4.2 0l2.5-2.5A3 3 0 0 0 11 4.8l-1 1M11.5 8.5a3 3 0 0 0-4.2 0L4.8 11A3 3 0 0 0 9 15.2l1-1",
  sound: "M3.5 8v4h3l4 3.5v-11L6.5 8zM14 7a4 4 0 0 1 0 6",
  bell: "M4.5 13.5h11L14 11.5V9a4 4 0 1 0-8 0v2.5zM8.5 16h3",
  dot: "M10 10.8a.8.8 0 1 0 0-1.6.8.8 0 0 0 0 1.6zM10 12.4a2.4 2.4 0 1 0 0-4.8 2.4 2.4 0 0 0 0 4.8z",
  date: "M4 5h12v11H4zM4 8.5h12M7 3v3M13 3v3",
  laptop: "M5 5h10v7.5H5zM3 15.5h14",
  phone: "M7 3h6v14H7zM9.5 14.5h1",
  theme: "M10 3a7 7 0 1 0 0 14zM10 3a7 7 0 0 1 0 14",
  user: "M10 10a3 3 0 1 0 0-6 3 3 0 0 0 0 6zM4 17c.6-3 3-4.5 6-4.5s5.4 1.5 6 4.5",
  users:
    "M7.5 10a2.6 2.6 0 1 0 0-5.2 2.6 2.6 0 0 0 0 5.2zM2.5 16c.4-2.6 2.4-4 5-4s4.6 1.4 5 4M12.5 5a2.6 2.6 0 0 1 0 5M14.5 12.3c1.7.6 2.7 1.9 3 3.7",
  channel: "M4 8v4h2.5L13 15.5v-11L6.5 8zM15.5 8a3 3 0 0 1 0 4",
  keys: "M3 5.5h14v9H3zM6 8.5h.01M9 8.5h.01M12 8.5h.01M14.5 8.5h.01M7 11.5h6",
  exit: "M8 4H4.5v12H8M12 6.5 15.5 10 12 13.5M15 10H8",
  copy: "M7 7h9v9H7zM4 13V4h9",
  chart: "M3.5 16.5h13M5.5 13l3-4 3 2.5 4-6",
  nodes: "M4 4h12v4.5H4zM4 11.5h12V16H4zM7 6.2h.01M7 13.7h.01",
  grid: "M4 4h5v5H4zM11 4h5v5h-5zM4 11h5v5H4zM11 11h5v5h-5z",
  list: "M4 5.5h12M4 10h12M4 14.5h8",
  plus: "M10 4v12M4 10h12",
});
