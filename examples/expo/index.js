import { setRandomSource } from "@chatnode/client";
import NetInfo from "@react-native-community/netinfo";
import { registerRootComponent } from "expo";
import { getRandomValues } from "expo-crypto";
import { App } from "./src/App.js";

setRandomSource(getRandomValues);
NetInfo.configure({ reachabilityShouldRun: () => false }); // on iOS, NetInfo would poll a Google server
registerRootComponent(App);
