// Runs a bundle that Metro has built in a JavaScript context of its own, which has only the globals of Hermes and React Native.
// All JavaScript of React Native, Expo and the app is real. The native modules are replaced.
import { randomFillSync } from "node:crypto";
import { createContext, runInContext } from "node:vm";
import { Emitter } from "./emitter.mjs";
import { Network } from "./network.mjs";
import { NotificationCenter } from "./notifications.mjs";
import { Screen } from "./screen.mjs";

/** Completes a native module with methods that do nothing. */
function inert(module = {}) {
  const probes = ["then", "__esModule"];
  return new Proxy({ getConstants: () => ({}), ...module }, { get: (known, name) => (name in known || probes.includes(name) ? known[name] : () => {}) });
}

// Optional modules that this phone lacks.
const absent = /^(PlatformLocalStorage|RNC_AsyncSQLiteDBStorage|NativeUnimoduleProxy|UIManager|EXDevLauncher|ExpoGo|ExpoUpdates)$/;
const replacedByExpo = ["fetch", "URL", "URLSearchParams"];

export class Phone {
  online = true;
  /** @type {Map<string, Buffer>} The files on the phone, by URI. */
  files = new Map();
  /** @type {Map<string, string>} */
  asyncStorage = new Map();
  /** @type {Map<string, string>} */
  secureStore = new Map();
  /** @type {string[]} What the app has thrown or logged as an error. */
  errors = [];
  /** The photo that the user chooses in the picker. */
  photo = { uri: "", fileName: "", mimeType: "" };
  notifications = new NotificationCenter();
  clipboard = "";

  /**
   * @param {{ os: "android" | "ios", bundle: string, server: string, bare: boolean }} options With `bare`, the app gets React Native's own
   * fetch and URL, as it would without Expo.
   */
  constructor({ os, bundle, server, bare }) {
    Object.assign(this, { os, bundle, server, bare });
  }

  /** Starts the app in a new process. */
  launch() {
    const timers = new Set();
    let running = true;
    const timer = (start) => (work, ms, ...args) => {
      const id = running ? Number(start(work, ms, ...args)) : 0;
      timers.add(id);
      return id;
    };
    const later = timer(setTimeout);
    this.emit = (event, body) => void later(() => this.global.__rctDeviceEventEmitter.emit(event, body), 0);
    const network = (this.network = new Network(this, this.emit));
    this.kill = () => {
      running = false;
      timers.forEach((id) => clearTimeout(id));
      network.cut();
    };
    this.screen = new Screen();
    const modules = { ...network.modules(), ...this.reactModules(later) };
    const module = (name) => (absent.test(name) ? null : inert(modules[name]));
    const context = createContext({
      setTimeout: later, setInterval: timer(setInterval), clearTimeout, clearInterval, TextEncoder, atob, btoa,
      requestAnimationFrame: (work) => later(work, 16),
      cancelAnimationFrame: clearTimeout,
      nativePerformanceNow: () => performance.now(),
      nativeLoggingHook: (text, level) => (level > 2 || text.includes("chatnode")) && this.errors.push(text),
      HermesInternal: { hasPromise: () => true },
      RN$Bridgeless: true,
      RN$registerCallableModule() {},
      __nativeComponentRegistry__hasComponent: () => true,
      __turboModuleProxy: module,
      nativeModuleProxy: new Proxy({}, { get: (_, name) => module(name) }),
      nativeFabricUIManager: this.screen.manager,
      expo: this.expo(),
    });
    this.global = runInContext("globalThis", context);
    for (const name of ["DisplayNames", "ListFormat", "Locale", "PluralRules", "RelativeTimeFormat", "Segmenter"]) delete this.global.Intl[name];
    delete this.global.Array.prototype.toSorted;
    this.run(context);
    this.global.RN$AppRegistry.runApplication("main", { rootTag: 1, initialProps: {}, fabric: true });
  }

  /** The bundle ends by running three modules: React Native's setup, Expo's setup, and the app. */
  run(/** @type {object} */ context) {
    const [definitions, reactSetup, ...rest] = this.bundle.split(/^(?=__r\(\d+\);)/m);
    const app = rest.pop();
    runInContext(definitions + reactSetup, context, "bundle.js");
    const own = Object.fromEntries(replacedByExpo.map((name) => [name, this.global[name]]));
    runInContext(rest.join(""), context);
    if (this.bare) Object.assign(this.global, own);
    runInContext(app, context);
  }

  /** Returns the exports of the module in the bundle that has all these names. */
  moduleWith(/** @type {string[]} */ ...names) {
    const source = this.bundle.split(/^(?=__d\()/m).find((module) => names.every((name) => module.includes(`Object.defineProperty(exports, "${name}"`)));
    return this.global.__r(Number(/^\},(\d+),/m.exec(source)[1]));
  }

  /** @param {"active" | "inactive" | "background"} state */
  setAppState(state) {
    this.emit("appStateDidChange", { app_state: state });
  }

  setOnline(/** @type {boolean} */ online) {
    this.online = online;
    if (!online) this.network.cut();
    this.emit("netInfo.networkStatusDidChange", this.netInfo());
  }

  netInfo() {
    return { type: this.online ? "wifi" : "none", isConnected: this.online, details: {} };
  }

  reactModules(/** @type {typeof setTimeout} */ later) {
    const constants = (values) => ({ getConstants: () => values });
    const window = { width: 390, height: 844, scale: 3, fontScale: 1 };
    const safeArea = { frame: { x: 0, y: 0, ...window }, insets: { top: 47, right: 0, bottom: 34, left: 0 } };
    const rows = this.asyncStorage;
    const call = (work) => (...args) => later(() => args.at(-1)(null, work(args[0])), 0);
    return {
      DeviceInfo: constants({ Dimensions: { window, screen: window } }),
      PlatformConstants: constants({ reactNativeVersion: { major: 0, minor: 88, patch: 2 }, Version: 36, osVersion: "26.0" }),
      SourceCode: constants({ scriptURL: "file:///bundle.js" }),
      AppState: constants({ initialAppState: "active" }),
      RNCSafeAreaContext: constants({ initialWindowMetrics: safeArea }),
      NativeMicrotasksCxx: { queueMicrotask },
      NativePerformanceCxx: { now: () => performance.now(), timeOrigin: () => performance.timeOrigin },
      ExceptionsManager: { reportException: ({ message }) => this.errors.push(message) },
      RNCNetInfo: { getCurrentState: async () => this.netInfo() },
      RNCAsyncStorage: {
        multiGet: call((keys) => keys.map((key) => [key, rows.get(key) ?? null])),
        multiSet: call((pairs) => pairs.forEach(([key, value]) => rows.set(key, value))),
        multiRemove: call((keys) => keys.forEach((key) => rows.delete(key))),
        getAllKeys: call(() => [...rows.keys()]),
      },
    };
  }

  /** Decodes every file as a photo of 12 megapixels, and saves only the header of a JPEG file with the resulting size. */
  manipulate(/** @type {string | object} */ source) {
    let width = 4032;
    const renderAsync = async () => {
      if (typeof source === "string" && !this.files.has(source)) throw new Error("no such file");
      const size = { width, height: Math.round(width * 0.75) };
      const saveAsync = async ({ format }) => {
        const uri = `file:///cache/${this.files.size}.${format}`;
        const dimensions = [size.height, width].map((side) => side.toString(16).padStart(4, "0")).join("");
        this.files.set(uri, Buffer.from(`ffd8ffc0000b08${dimensions}01011100ffda0008010100003f00ffd9`, "hex"));
        return { uri, ...size };
      };
      return { ...size, saveAsync, release() {} };
    };
    return { resize: (size) => (width = size.width), renderAsync, release() {} };
  }

  /** Returns the object that expo-modules-core expects as `globalThis.expo`. */
  expo() {
    const modules = {
      ExponentConstants: { manifest: null, executionEnvironment: "bare" },
      ExpoFetchModule: this.network.expoFetch(Emitter),
      ExpoCrypto: { getRandomValues: randomFillSync },
      ExpoCryptoAES: { EncryptionKey: class {}, SealedData: class {} },
      ExpoSecureStore: {
        getValueWithKeyAsync: async (key) => this.secureStore.get(key) ?? null,
        setValueWithKeyAsync: async (value, key) => void this.secureStore.set(key, value),
        deleteValueWithKeyAsync: async (key) => void this.secureStore.delete(key),
      },
      ExponentImagePicker: {
        launchImageLibraryAsync: async () => ({ canceled: false, assets: [this.photo] }),
        launchCameraAsync: async () => ({ canceled: false, assets: [this.photo] }),
        requestCameraPermissionsAsync: async () => ({ granted: !!this.allowsCamera }),
      },
      ExpoImageManipulator: { manipulate: (source) => this.manipulate(source) },
      ExpoClipboard: { setStringAsync: async (text) => !!(this.clipboard = text) },
      ...this.notifications.modules(),
    };
    const classes = { EventEmitter: Emitter, NativeModule: Emitter, SharedObject: Emitter, SharedRef: Emitter };
    return { ...classes, modules: new Proxy(modules, { get: (known, name) => (absent.test(name) ? null : (known[name] ?? inert())) }) };
  }
}
